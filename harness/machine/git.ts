/** The only file that runs git. It runs without hooks, and a command that reads a repository leaves its index alone. */
import { existsSync, statSync } from 'node:fs'
import { isAbsolute, join, resolve } from 'node:path'
import { runCommand } from './command.ts'
import { interrupted, UserError } from './errors.ts'
import { checkoutAround, isWithin } from './files/read.ts'
import { refuse } from './option.ts'
import { sudoUser } from './sudo/sudo-user.ts'

/** A git directory and its working tree, as absolute paths. */
export type GitFolders = { readonly gitDir: string; readonly tree: string }

/** A folder from which git finds the repository, or the repository's exact folders. Commands that write take the latter. */
export type GitLocation = string | GitFolders

export type Variables = Readonly<Record<string, string>>

export type GitResult = { readonly ok: boolean; readonly text: string; readonly problem: string }

const TIMEOUT_MS = 120_000
/** A fetch or a checkout may have to download large files. */
export const FETCH_TIMEOUT_MS: number = 20 * 60_000
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024
const INSTALL = 'Install git: sudo apt-get install git'
/** The events that our commands cause. Recent versions of git also take hooks from the configuration, whatever `core.hooksPath` is. */
const HOOK_EVENTS = ['post-index-change', 'reference-transaction', 'post-checkout', 'pre-auto-gc']
const WITHOUT_HOOKS = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=',
  ...HOOK_EVENTS.map((event) => `hook.${event}.enabled=false`),
].flatMap((setting) => ['-c', setting])
/** Without the first of these, `git status` rewrites the index. */
const UNATTENDED = { GIT_OPTIONAL_LOCKS: '0', GIT_TERMINAL_PROMPT: '0' }

/** Starts every git process. Tests inject a cheaper way to do so. */
export const gitRunner = { run: runCommand }

/** Runs git, and returns its output even if it fails. `environment` is added to ours. */
export async function askGit(
  location: GitLocation,
  args: readonly string[],
  environment: Variables = {},
  timeoutMs = TIMEOUT_MS,
): Promise<GitResult> {
  const { stdout, stderr, exit, cutShort } = await gitRunner.run(
    'git',
    [...locationFlags(location), ...WITHOUT_HOOKS, ...args],
    {
      timeoutMs,
      outputBytesMax: OUTPUT_BYTES_MAX,
      environment: { ...UNATTENDED, ...environment },
      install: INSTALL,
      runsAs: involvesRootsCheckout(location) ? 'root' : 'user',
    },
  )
  // The terminal sends Ctrl-C to git too. Its silence must not be read as an answer.
  if (exit.signal === 'SIGINT') throw interrupted('interrupted while git was running')
  const problem = cutShort ? `git ${args[0]} took longer than ${timeoutMs / 1000} s` : stderr.trim()
  return { ok: exit.code === 0 && !cutShort, text: stdout.replace(/\n+$/, ''), problem }
}

/** Runs a git command that works in every healthy repository; a failure is an error. */
export async function git(
  location: GitLocation,
  args: readonly string[],
  environment?: Variables,
): Promise<string> {
  const { ok, text, problem } = await askGit(location, args, environment)
  if (ok) return text
  refuseDistrusted(problem)
  throw new UserError(`git ${args.slice(0, 2).join(' ')} failed: ${problem}`)
}

/** Under sudo, git trusts root's repositories only if it runs as root. */
function involvesRootsCheckout(location: GitLocation): boolean {
  if (sudoUser() === undefined) return false
  // Our own repositories borrow the objects of the one in which the command was typed.
  return ['.', typeof location === 'string' ? location : location.tree].some((folder) => {
    const checkout = checkoutAround(folder)
    return checkout !== undefined && statSync(checkout).uid === 0
  })
}

function locationFlags(location: GitLocation): string[] {
  const flagsOf = ({ gitDir, tree }: GitFolders) => [`--git-dir=${gitDir}`, `--work-tree=${tree}`]
  if (typeof location !== 'string') return ['-C', location.tree, ...flagsOf(location)]
  const inherited = inheritedFolders(location)
  return ['-C', location, ...(inherited === undefined ? [] : flagsOf(inherited))]
}

/**
 * After `git --git-dir=… --work-tree=…`, only the environment connects a working tree with its repository. In every other
 * case the nearest `.git` is the better guide, because a hook may have changed to a subfolder or to another repository.
 */
function inheritedFolders(folder: string): GitFolders | undefined {
  const { GIT_DIR, GIT_WORK_TREE } = process.env
  if (!GIT_DIR || !existsSync(GIT_DIR)) return undefined
  const inherited = { gitDir: resolve(GIT_DIR), tree: resolve(GIT_WORK_TREE ?? '.') }
  if (!isWithin(inherited.tree, folder)) return undefined
  const nearest = checkoutAround(folder)
  if (nearest === undefined) return inherited
  const isInsideAnotherRepository =
    GIT_WORK_TREE !== undefined &&
    !isWithin(inherited.tree, nearest) &&
    join(nearest, '.git') !== inherited.gitDir
  return isInsideAnotherRepository ? inherited : undefined
}

/** The root of the repository that contains `folder`. */
export async function repositoryAt(folder: string): Promise<string> {
  const { ok, text, problem } = await askGit(folder, ['rev-parse', '--show-toplevel'])
  if (ok && isAbsolute(text)) return text
  refuseDistrusted(problem)
  refuse(
    `${folder} is not in a git working tree: ${problem || 'there is none'}`,
    'Run this command in a checkout of the project that you want to measure.',
  )
}

/**
 * Git's reason and remedy, if `problem` is its refusal of a repository that another user owns. Such a repository's settings
 * can run programs, so only the user may decide to trust it. The setting's name is the same in every language.
 */
export function distrustIn(problem: string): { reason: string; remedy: string } | undefined {
  const command = /git config .*safe\.directory .*/.exec(problem)?.[0]
  if (command === undefined) return undefined
  const [firstLine = ''] = problem.replace(/^fatal: /, '').split('\n')
  return {
    reason: `git refuses a repository that another user owns (${firstLine})`,
    remedy: `If you trust it, run:\n${command}`,
  }
}

/** Git refuses to read the repository at all. */
export class DistrustedError extends UserError {}

function refuseDistrusted(problem: string): void {
  const distrust = distrustIn(problem)
  if (distrust)
    throw new DistrustedError(distrust.reason, { suggestion: distrust.remedy, exitCode: 2 })
}

/** The path of a folder relative to the root of its working tree; empty for the root itself. */
export function placeInTree(folder: string): Promise<string> {
  return git(folder, ['rev-parse', '--show-prefix'])
}

/** Whether the commit is there. Unlike `shaOf`, it does not make a partial clone download it. */
export async function hasCommit(repository: GitLocation, commit: string): Promise<boolean> {
  const query = ['rev-list', '--missing=allow-any', '--no-walk', '--end-of-options', commit, '--']
  const { ok, text } = await askGit(repository, query)
  return ok && text !== ''
}

/** Fetches from `origin`. A complete clone stays complete, and a shallow one gets `depth` commits. */
export async function fetchFrom(
  repository: GitLocation,
  depth: number,
  sources: readonly string[],
  environment: Variables = {},
): Promise<GitResult> {
  const { text } = await askGit(repository, ['rev-parse', '--is-shallow-repository'])
  const limit = text === 'true' ? [`--depth=${depth}`] : []
  const flags = ['--quiet', '--no-tags', '--no-recurse-submodules', ...limit]
  const args = ['fetch', ...flags, '--', 'origin', ...sources]
  return await askGit(repository, args, environment, FETCH_TIMEOUT_MS)
}

export async function shaOf(repository: GitLocation, ref: string): Promise<string | undefined> {
  const query = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${ref}^{commit}`]
  const { ok, text, problem } = await askGit(repository, query)
  if (!ok) refuseDistrusted(problem)
  return ok ? text : undefined
}

/** The files and submodules of a commit or tree. `id` is that of a blob, or of a submodule's commit. */
export async function treeEntries(
  repository: GitLocation,
  commit: string,
): Promise<
  {
    readonly path: string
    readonly mode: string
    readonly id: string
    readonly isSubmodule: boolean
  }[]
> {
  const text = await git(repository, ['ls-tree', '-r', '-z', '--full-tree', commit])
  const entries = [...text.matchAll(/(\d+) (\w+) (\w+)\t([^\0]+)/g)]
  return entries.map(([, mode = '', type, id = '', path = '']) => {
    return { path, mode, id, isSubmodule: type === 'commit' }
  })
}

/** The texts of a commit's files that have one of these names, by their paths. One process reads them all. */
export async function textsNamed(
  repository: GitLocation,
  commit: string,
  names: readonly string[],
): Promise<Map<string, string>> {
  const format = ['-z', '-a', '-H', '--full-name', '--no-color', '--no-line-number', '--no-column']
  const search = ['grep', ...format, '--no-recurse-submodules', '-e', '', commit, '--']
  const { text } = await askGit(repository, [
    ...search,
    ...names.map((name) => `:(top,glob)**/${name}`),
  ])
  const texts = new Map<string, string>()
  for (const [, path = '', line] of text.matchAll(/\w+:([^\0]+)\0([^\n]*)\n?/g))
    texts.set(path, `${texts.get(path) ?? ''}${line}\n`)
  return texts
}

/** The lines that `git ls-files` prints for these arguments. */
export async function listFiles(
  repository: GitLocation,
  args: readonly string[],
): Promise<string[]> {
  return (await git(repository, ['ls-files', '-z', ...args])).split('\0').filter(Boolean)
}
