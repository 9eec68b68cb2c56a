/**
 * Checks a commit out into a git worktree of its own, has it built there as a recipe says, and keeps that: a commit is
 * built once.
 */
import { join } from 'node:path'
import { formatDurationShort } from '../../../analysis/figures/format.ts'
import { interrupted } from '../../machine/errors.ts'
import { writeWhole } from '../../machine/files/write.ts'
import {
  type BuildFolders,
  cacheFolder,
  describeCache,
  evictBuilds,
  foldersOfBuild,
  lockCache,
  readMark,
  removeBuild,
  writeMark,
} from './build-cache.ts'
import { type BuildObserver, BuildSteps } from './build-steps.ts'
import { git } from './git.ts'
import { describeRevision, type Revision } from './revision.ts'

export type BuildOptions = {
  readonly signal: AbortSignal
  readonly observer: BuildObserver
  readonly cache?: string
}

/** How a checkout becomes something that can be started. */
export type Recipe = {
  /** Tells its builds from others of the same commit; empty for the usual one. */
  readonly id: string
  /** Whether everything is there that it has made. */
  isWhole(tree: string): boolean
  /** `name`: of what is built. Returns a digest of the packages that npm installed, or nothing. */
  make(steps: BuildSteps, tree: string, name: string, cache: string): Promise<string>
}

/** Returns the folder of the build. `UnmeasurableError` when that commit cannot be built. */
export async function buildCheckout(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  { signal, observer, cache = cacheFolder() }: BuildOptions,
): Promise<string> {
  try {
    await using _lock = await lockCache(cache, signal, () =>
      observer.note('Another swimbench is building; waiting for it.'),
    )
    const folders = foldersOfBuild(cache, `${revision.checkout}${recipe.id}`)
    const found = await readMark(folders.folder)
    // Native packages that were compiled for another Node may not run on this one.
    if (found?.node === process.version && recipe.isWhole(folders.tree)) {
      await writeMark(folders.folder, { ...found, usedAt: new Date().toISOString() })
    } else {
      await make(repository, revision, recipe, folders, { signal, observer, cache })
    }
    await evictBuilds(cache, new Date())
    return folders.tree
  } catch (error) {
    if (signal.aborted)
      throw interrupted('interrupted while building, before anything was measured', error)
    throw error
  }
}

async function make(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  folders: BuildFolders,
  { signal, observer, cache }: Required<BuildOptions>,
): Promise<void> {
  const name = describeRevision(revision)
  const { folder, tree } = folders
  // Whatever an earlier attempt left behind.
  await removeBuild(folders, repository)
  observer.note(`Building ${name}: ${revision.subject}`)
  const beganAtMs = performance.now()
  const checkingOut = ['worktree', 'add', '--detach', '--force', tree, revision.checkout]
  await git(repository, checkingOut)
  const steps = new BuildSteps(tree, join(folder, 'build.log'), signal, observer)
  try {
    const installed = await recipe.make(steps, tree, name, cache)
    await writeWhole(folder, 'build.log', steps.log)
    const usedAt = new Date().toISOString()
    const made = { checkout: revision.checkout, repository, installed, node: process.version }
    await writeMark(folder, { ...made, usedAt })
  } catch (error) {
    // Only the log is of use to anybody.
    await removeBuild(folders, repository)
    await writeWhole(folder, 'build.log', steps.log)
    throw error
  }
  const took = formatDurationShort((performance.now() - beganAtMs) / 1000)
  observer.note(`Built ${name} in ${took}. ${await describeCache(cache)}`)
}
