/**
 * Decides whether two commits need no measuring, because their members can load nothing that differs. Equal files at a
 * member's start do not show that: it may load others later, and a build may have skipped the changed source.
 */
import { existsSync, statSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { relatePrograms } from '../../../analysis/metrics/program-relation.ts'
import { readText } from '../../machine/files/read.ts'
import { treeEntries } from '../../machine/git.ts'
import { hashFiles } from '../../subjects/fingerprint.ts'
import type { BuiltCheckout } from './build-checkout.ts'
import { COMPILED, SOURCES_READ_FILE, TEST } from './executed-files.ts'
import type { Build } from './side.ts'
import { snapshotRepository } from './snapshot.ts'

type Sides<T> = readonly [T, T]
/** The id of each file's content, by its path in the checkout. */
type Contents = ReadonlyMap<string, string>

/** Files that are no part of any member: prose, the settings of git and CI, and tests that only a test runner compiles. */
const INERT = [
  /\.(?:md|markdown|rst|adoc)$/i,
  /(?:^|\/)(?:README|LICEN[CS]E|COPYING|NOTICE|CHANGELOG|AUTHORS|CODEOWNERS)(?:\.txt)?$/,
  /^\.(?:github|circleci)\/|^\.(?:gitignore|gitlab-ci\.yml|golangci\.ya?ml|editorconfig)$/,
  /_test\.go$|^tests\/[^/]+\.rs$/,
]
/** Build outputs that only a compiler or a linker reads. */
const INTERMEDIATE = /\.(?:[oad]|rlib|rmeta)$/
/** Comparing more build outputs than this would take longer than the answer should. */
const OUTPUTS_MAX = 2000

/** False if that cannot be shown. The sides are then measured. */
export async function areIdentical({
  base,
  candidate,
}: Readonly<Record<'base' | 'candidate', Build>>): Promise<boolean> {
  const relation = relatePrograms(base.executed, candidate.executed)
  const areSameFiles = relation.programs === 'identical' && !relation.adaptersDiffer
  const [one, other] = [base.source, candidate.source]
  // The files of our agent's build are all known, and have all been compared.
  if (one === undefined || other === undefined) return areSameFiles && base.subject === undefined
  const committed = [await committedIn(base), await committedIn(candidate)] as const
  const changed = differingPaths(committed).filter((path) => !INERT.some((one) => one.test(path)))
  // A built-in library's member embeds the path of its checkout, so only its source can be compared.
  if (one.built === undefined || other.built === undefined) return changed.length === 0
  if (!areSameFiles || !one.hasStarted || !other.hasStarted) return false
  // A member that starts without any file of the tests or the documentation does not load one later.
  const usesTests = candidate.executed?.files.some(({ path }) => TEST.test(path))
  const sources = changed.filter((path) => usesTests || !TEST.test(path))
  if (changed.length === 0) return true
  const built = [one.built, other.built] as const
  return (await wereCompiled(sources, built)) && (await haveSameOutputs(built, committed))
}

async function committedIn({ source, revision: { checkout } }: Build): Promise<Contents> {
  const entries = await treeEntries(
    snapshotRepository(checkout) ?? source?.repository ?? '',
    checkout,
  )
  return new Map(entries.map(({ path, id }) => [path, id]))
}

function differingPaths([one, other]: Sides<Contents>): string[] {
  const paths = new Set([...one.keys(), ...other.keys()])
  return [...paths].filter((path) => one.get(path) !== other.get(path))
}

/** Whether these are all source files of a compiled language, and each build has read those that it has. */
async function wereCompiled(
  paths: readonly string[],
  builds: Sides<BuiltCheckout>,
): Promise<boolean> {
  if (!paths.every((path) => COMPILED.test(path))) return false
  for (const { folder, tree } of builds) {
    const list = await readText(join(folder, SOURCES_READ_FILE)).catch(() => '')
    const read = new Set(list.split('\n'))
    if (paths.some((path) => existsSync(join(tree, path)) && !read.has(path))) return false
  }
  return true
}

/** The changed source may have gone into a plug-in or a helper, which the member had not loaded at its start. */
async function haveSameOutputs(
  builds: Sides<BuiltCheckout>,
  committed: Sides<Contents>,
): Promise<boolean> {
  const one = await outputsOf(builds[0], committed[0])
  const other = one && (await outputsOf(builds[1], committed[1]))
  return one !== undefined && other !== undefined && differingPaths([one, other]).length === 0
}

/** The files that a build has added to its checkout or has rewritten. Undefined if there are too many. */
async function outputsOf(built: BuiltCheckout, committed: Contents): Promise<Contents | undefined> {
  const { tree, beganAtMs, endedAtMs } = built
  const outputs = new Map<string, string>()
  for (const entry of await readdir(tree, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    const name = relative(tree, path)
    if (!entry.isFile() || INTERMEDIATE.test(name) || /(?:^|\/)\.git(?:\/|$)/.test(name)) continue
    const { mtimeMs } = statSync(path)
    // What members have written since is not part of their program.
    if (mtimeMs > endedAtMs || (committed.has(name) && mtimeMs <= beganAtMs)) continue
    if (outputs.size === OUTPUTS_MAX) return undefined
    outputs.set(name, await hashFiles([path]))
  }
  return outputs
}
