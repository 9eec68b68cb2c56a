/** Finds the commits that take a change back, from their diffs. A message need not say so, and other lines may differ. */
import { askGit, type GitLocation } from '../machine/git.ts'

/** The most reverts that are reported, because each costs a step of the bisection. */
const REVERTS_MAX = 3
/** A change to more files is matched against the whole of each later diff. */
const PATHS_MAX = 100
/** The user's configuration must not change the format, or run a program. */
const PLAIN_DIFF = ['--no-ext-diff', '--no-textconv', '--no-color', '--no-renames', '--no-relative']
const PATCHES = ['log', '--no-show-signature', '--format=%x00%H', '-m', '-p', '-U0', ...PLAIN_DIFF]

type Patch = { readonly sha: string; readonly added: Set<string>; readonly removed: Set<string> }

/** The commits up to `tip` that remove most lines that `sha` added, or restore those that it removed. Empty if git fails. */
export async function findReverts(
  repository: GitLocation,
  sha: string,
  tip: string,
): Promise<string[]> {
  const ask = async (args: string[]): Promise<string> => {
    const { ok, text } = await askGit(repository, args)
    return ok ? text : ''
  }
  const [change] = parsePatches(await ask([...PATCHES, '-1', sha, '--']))
  if (change === undefined) return []
  const names = await ask(['diff', '--name-only', '-z', ...PLAIN_DIFF, `${sha}^`, sha, '--'])
  const paths = names.split('\0').flatMap((path) => (path === '' ? [] : `:(top,literal)${path}`))
  const range = ['--ancestry-path', '--full-history', `${sha}..${tip}`]
  const later = await ask([...PATCHES, ...range, '--', ...(paths.length > PATHS_MAX ? [] : paths)])
  const ranked = parsePatches(later)
    .map(({ sha, added, removed }) => ({
      sha,
      lines: countShared(removed, change.added) + countShared(added, change.removed),
    }))
    .filter(({ lines }) => lines > 0)
    .sort((a, b) => b.lines - a.lines)
  // A merge has a patch for each parent.
  return [...new Set(ranked.map((patch) => patch.sha))].slice(0, REVERTS_MAX)
}

/** Lines without a word, and those that were only moved or indented, say nothing about a change. */
function parsePatches(log: string): Patch[] {
  return log
    .split('\0')
    .slice(1)
    .map((entry) => {
      const [sha = '', ...lines] = entry.split('\n')
      const marked = (sign: string): string[] =>
        lines
          .filter((line) => line.startsWith(sign) && !line.startsWith(`${sign.repeat(3)} `))
          .map((line) => line.slice(1).trim())
          .filter((line) => /\w/.test(line))
      const [added, removed] = [new Set(marked('+')), new Set(marked('-'))]
      const only = (one: Set<string>, other: Set<string>) =>
        new Set([...one].filter((line) => !other.has(line)))
      return { sha, added: only(added, removed), removed: only(removed, added) }
    })
}

function countShared(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  return [...one].filter((line) => other.has(line)).length
}
