/**
 * Checks a commit out with its submodules. The checkout is a repository of its own, so git commands in a build work and
 * cannot change the user's repository, and deleting the checkout is all the cleanup that is needed.
 */
import { existsSync, lstatSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { maskOutput } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { makeFolder, writeNew } from '../../machine/files/write.ts'
import {
  askGit,
  FETCH_TIMEOUT_MS,
  fetchFrom,
  type GitFolders,
  type GitLocation,
  git,
  hasCommit,
  listFiles,
  type Variables,
} from '../../machine/git.ts'
import { settingVariables } from '../../machine/git-variables.ts'
import { borrowRepository } from './borrowed-repository.ts'
import { snapshotRepository } from './snapshot.ts'
import { submodulesOf, type UserRepository } from './submodules.ts'

/** A submodule or Git LFS file that could not be fetched, and that the user lacks too. */
export type MissingPart = { readonly path: string; readonly reason: string }

export type Borrowing = {
  /** Gives the path at which the checkout will find a file of the user's repository. */
  readonly reach?: (path: string) => string
  /** A submodule that the user could have initialized, and has not, stays empty. */
  readonly skipsUnused?: boolean
}

const LFS_POINTER = 'version https://git-lfs.github.com/spec/'
const LFS_POINTER_BYTES_MAX = 1024

/** Creates the folders `tree` and `tree.git`. */
export async function checkOut(
  repository: string,
  commit: string,
  tree: string,
  borrowing: Borrowing = {},
): Promise<MissingPart[]> {
  const target = { tree: resolve(tree), gitDir: `${resolve(tree)}.git` }
  await makeFolder(target.tree)
  await writeNew(join(target.tree, '.git'), `gitdir: ${target.gitDir}\n`)
  return await fill(target, repository, commit, borrowing)
}

/** `name` describes the commit. */
export function describeMissing({ path, reason }: MissingPart, name: string): string {
  return `${path} could not be fetched, so ${name} lacks it: ${maskOutput(reason)}`
}

async function fill(
  target: GitFolders,
  source: GitLocation,
  commit: string,
  borrowing: Borrowing,
): Promise<MissingPart[]> {
  const gitDir = await borrowRepository(source, target.gitDir, commit, borrowing.reach)
  await copySnapshot(commit, target.gitDir)
  return await writeCommit(target, { location: source, gitDir }, commit, borrowing)
}

async function writeCommit(
  target: GitFolders,
  source: UserRepository,
  commit: string,
  borrowing: Borrowing,
): Promise<MissingPart[]> {
  await writeFiles(target, commit)
  const missing = await lfsPointers(target)
  for (const { path, id, copies } of await submodulesOf(target, commit, source)) {
    // Git leaves an empty folder for it. One that HEAD no longer has can only be fetched.
    const isInHead = typeof source.location !== 'string' || existsSync(join(source.location, path))
    const isUnused = copies.length === 0 && isInHead
    if (borrowing.skipsUnused && isUnused) continue
    const parts = await fillSubmodule(target, path, id, copies, borrowing)
    const own = parts.find((part) => part.path === path)
    // A build may fall back on other code without a word.
    if (own && !isUnused)
      throw new UserError(describeMissing(own, commit.slice(0, 8)), {
        suggestion: `Fetch commit ${id.slice(0, 8)} into that submodule.`,
      })
    missing.push(...parts)
  }
  return missing
}

/** A cached checkout outlives the temporary repository of a snapshot, so it needs its own copy of the new objects. */
async function copySnapshot(commit: string, gitDir: string): Promise<void> {
  const snapshot = snapshotRepository(commit)
  if (snapshot === undefined) return
  const { glob } = await import('tinyglobby')
  const files = await glob(['objects/{??,pack}/*', 'lfs/objects/**'], { cwd: snapshot.gitDir })
  await copyFiles(snapshot.gitDir, gitDir, files)
}

async function writeFiles(target: GitFolders, commit: string): Promise<void> {
  const args = ['read-tree', '--reset', '-u', '--no-recurse-submodules', commit]
  const { ok, problem } = await askGit(target, args, { GIT_LFS_SKIP_SMUDGE: '0' }, FETCH_TIMEOUT_MS)
  // Some versions of git print an error for a file that they cannot read, and still exit with 0.
  if (ok && (problem === '' || (await listFiles(target, ['--deleted'])).length === 0)) return
  throw new UserError(`git could not check out ${commit.slice(0, 8)}: ${maskOutput(problem)}`, {
    suggestion: 'A partial clone and Git LFS download files on demand. Check that git fetch works.',
  })
}

/** Without its filter, git writes the pointer of a Git LFS file instead of its content, and reports nothing. */
async function lfsPointers(target: GitFolders): Promise<MissingPart[]> {
  const paths = await listFiles(target, ['--', ':(attr:filter=lfs)'])
  const [path, ...others] = paths.filter((one) => isLfsPointer(join(target.tree, one)))
  if (path === undefined) return []
  const files = others.length === 0 ? 'this file' : `this file and ${others.length} more`
  return [{ path, reason: `Git LFS did not download ${files}. Run git lfs install.` }]
}

function isLfsPointer(path: string): boolean {
  const info = lstatSync(path)
  if (!info.isFile() || info.size > LFS_POINTER_BYTES_MAX) return false
  return readFileSync(path, 'utf8').startsWith(LFS_POINTER)
}

/**
 * Takes the commit from one of the user's `copies` of the submodule, which also have unpushed work. Otherwise it is
 * fetched into a repository of ours: from the remote of a copy, whose credentials are known to work, or from its URL.
 */
async function fillSubmodule(
  parent: GitFolders,
  path: string,
  commit: string,
  copies: readonly GitLocation[],
  borrowing: Borrowing,
): Promise<MissingPart[]> {
  const tree = join(parent.tree, path)
  const inParent = (missing: readonly MissingPart[]): MissingPart[] =>
    missing.map((part) => ({ ...part, path: join(path, part.path) }))
  for (const copy of copies) {
    if (snapshotRepository(commit) || (await hasCommit(copy, commit)))
      return inParent(await fill({ tree, gitDir: join(tree, '.git') }, copy, commit, borrowing))
  }
  const [copy] = copies
  if (copy !== undefined) {
    // Git clones only into an empty folder, so this repository stays outside it.
    const target = { tree, gitDir: join(parent.gitDir, 'fetched', path) }
    const sourceDir = await borrowRepository(copy, target.gitDir, undefined, borrowing.reach)
    if ((await fetchFrom(target, 1, [commit])).ok) {
      await git(target, ['update-ref', '--no-deref', 'HEAD', commit])
      await writeNew(join(tree, '.git'), `gitdir: ${target.gitDir}\n`)
      return inParent(
        await writeCommit(target, { location: copy, gitDir: sourceDir }, commit, borrowing),
      )
    }
  }
  const update = ['submodule', '--quiet', 'update', '--init', '--checkout', '--recursive', '--']
  const access = await accessOf(parent)
  const { ok, problem } = await askGit(parent, [...update, path], access, FETCH_TIMEOUT_MS)
  return ok ? [] : [{ path, reason: [...new Set(problem.split('\n'))].join('\n') }]
}

/**
 * A new clone does not read the settings of its parent, so it is given those that apply to one URL. Git would also store
 * the credentials in the parent's URL as a part of the submodule's, so they become a rule that rewrites the URL.
 */
async function accessOf(parent: GitFolders): Promise<Variables> {
  const wanted = '^((http|credential)\\..+\\..+|remote\\.origin\\.url)$'
  const { text } = await askGit(parent, [
    'config',
    '-z',
    '--local',
    '--includes',
    '--get-regexp',
    wanted,
  ])
  const settings = [...text.matchAll(/([^\n\0]+)\n([^\0]*)\0/g)].flatMap(
    ([, key = '', value = '']): [string, string][] => {
      if (key !== 'remote.origin.url') return [[key, value]]
      const [, scheme, user, host, rest] = /^(https?:\/\/)([^/]+@)([^/@]+\/)(.*)$/.exec(value) ?? []
      if (user === undefined) return []
      return [
        [key, `${scheme}${host}${rest}`],
        [`url.${scheme}${user}${host}.insteadOf`, `${scheme}${host}`],
      ]
    },
  )
  return settingVariables(settings)
}
