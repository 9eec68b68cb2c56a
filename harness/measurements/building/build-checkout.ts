/** Checks a commit out into a folder of its own, and builds it there with a recipe. */

import { randomBytes } from 'node:crypto'
import { realpath } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { formatBytes, formatDurationShort } from '../../../analysis/formatting/format.ts'
import { runCommand, startCommand } from '../../machine/command.ts'
import { maskOutput } from '../../machine/credentials.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { cacheBytesMax, trimCache } from '../../machine/files/cache-limit.ts'
import { removeUnlessUsed, useEntry } from '../../machine/files/cache-use.ts'
import { holdsMovedRepository } from '../../machine/files/ownership.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { removeFolder, writeWhole } from '../../machine/files/write.ts'
import { namesIn } from '../../machine/process-info.ts'
import { withRootIfNeeded } from '../../machine/sudo/root-if-needed.ts'
import { onAbort } from '../../machine/wait.ts'
import type { ExperimentObserver } from '../experiment/progress.ts'
import {
  type BuildFolders,
  type BuildMark,
  cacheFolder,
  foldersOfBuild,
  lockCache,
  readMark,
  writeMark,
} from './build-cache.ts'
import { checkOut, describeMissing } from './check-out.ts'
import { failureLines } from './failure-lines.ts'
import { describeRevision, type Revision } from './revision.ts'

export type BuildOptions = {
  readonly signal: AbortSignal
  readonly observer: Pick<ExperimentObserver, 'note' | 'busy'>
  readonly cache?: string
  /** The caller holds the lock of `lockRepository`. */
  readonly isLocked?: boolean
}

export type Recipe = {
  /** Distinguishes this recipe's builds from other builds of the same commit; empty for our agent. */
  readonly id: string
  /** Whose Node builds it. That must be the one that its members run on, because of native packages. */
  readonly node: 'harness' | 'user'
  /** For a build whose inputs we know, and which is therefore cached: whether its outputs exist in `tree`. */
  isWhole?(tree: string): boolean
  /** `name` describes the commit. Returns a digest of the packages that npm installed, if any. */
  make(steps: BuildSteps, tree: string, name: string, cache: string): Promise<string>
}

type Times = NonNullable<BuildMark['times']>

export type BuiltCheckout = BuildFolders & Pick<BuildMark, 'checkout' | 'repository'> & Times

/** File times come from a coarse clock, which lags by up to this much. */
const FILE_CLOCK_LAG_MS = 12
const INTERRUPTION = 'interrupted while building, before anything was measured'

/** Throws `UnmeasurableError` if that commit cannot be built. */
export async function buildCheckout(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  options: BuildOptions,
): Promise<BuiltCheckout> {
  const { signal, cache = cacheFolder(), isLocked } = options
  try {
    await using _lock = isLocked ? undefined : await lockRepository(repository, options)
    const build = recipe.isWhole ? cachedBuild : newBuild
    const built = await build(repository, revision, recipe, { ...options, cache })
    return { ...built, checkout: revision.checkout, repository }
  } catch (error) {
    if (signal.aborted) throw interrupted(INTERRUPTION, error)
    throw error
  }
}

/** The builds of a repository may write to a common place, so other processes wait. `key` may also be a commit. */
export async function lockRepository(
  key: string,
  { signal, observer, cache = cacheFolder() }: BuildOptions,
): Promise<AsyncDisposable> {
  const onWaiting = () =>
    observer.note('Another swimbench is building this project; waiting for it.')
  return await lockCache(cache, signal, onWaiting, key).catch((error: unknown) => {
    throw signal.aborted ? interrupted(INTERRUPTION, error) : error
  })
}

type InCache = BuildOptions & { readonly cache: string }

async function cachedBuild(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  options: InCache,
): Promise<BuildFolders & Times> {
  // Two clones may build the same commit.
  await using _lock = await lockRepository(revision.checkout, options)
  const folders = foldersOfBuild(await realpath(options.cache), revision.checkout + recipe.id)
  // What could not be fetched last time may be reachable now.
  if ((await readMark(folders.folder))?.missing?.length) await removeUnlessUsed(folders.folder)
  await useEntry(folders.folder)
  const mark = await readMark(folders.folder)
  // Native packages that were compiled for another Node may not run on this one.
  const isUsable = mark?.node === (await nodeVersion(recipe, repository))
  if (!isUsable || !mark.times || !recipe.isWhole?.(folders.tree))
    return { ...folders, ...(await make(repository, revision, recipe, folders, options)) }
  for (const text of mark.missing ?? []) options.observer.note(text)
  await writeMark(folders.folder, { ...mark, usedAt: new Date().toISOString() })
  return { ...folders, ...mark.times }
}

/**
 * Each build gets a path that none has had. Go's own cache does not see a changed C header, and would restore old output at an old
 * path. The earlier builds of the commit are removed afterwards, because they may be donors.
 */
async function newBuild(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  options: InCache,
): Promise<BuildFolders & Times> {
  const cache = await realpath(options.cache)
  const prefix = `${revision.checkout}${recipe.id}-`
  const earlier = namesIn(cache).filter((name) => name.startsWith(prefix))
  const folders = foldersOfBuild(cache, prefix + randomBytes(6).toString('hex'))
  await useEntry(folders.folder)
  const times = await make(repository, revision, recipe, folders, options)
  for (const name of earlier) await removeUnlessUsed(join(cache, name)).catch(() => false)
  return { ...folders, ...times }
}

async function make(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  folders: BuildFolders,
  { signal, observer, cache }: InCache,
): Promise<Times> {
  const name = describeRevision(revision)
  const { folder, tree } = folders
  const bytesMax = cacheBytesMax()
  if (holdsMovedRepository(folder)) {
    throw new UserError(
      `${tree}.git is a submodule's git directory, moved there by an earlier release`,
      {
        suggestion:
          'Move it out of the cache. "Recovering from the git fault" in CHANGELOG.md says how to restore it.',
      },
    )
  }
  // Removes what an earlier attempt left.
  await removeFolder(folder)
  observer.note(`Building ${name}${revision.commit?.dirty ? '.' : `: ${revision.subject}`}`)
  const checkedOutAtMs = Date.now() - FILE_CLOCK_LAG_MS
  const missing = await checkOut(repository, revision.checkout, tree)
  const missingNotes = missing.map((part) => describeMissing(part, name))
  for (const text of missingNotes) observer.note(text)
  const beganAtMs = Date.now()
  await sleep(FILE_CLOCK_LAG_MS)
  const steps = new BuildSteps(folders, searchPath(recipe), { signal, observer })
  try {
    const installed = await recipe.make(steps, tree, name, cache)
    const times = { checkedOutAtMs, beganAtMs, endedAtMs: Date.now() + 1 }
    await writeWhole(folder, 'build.log', steps.log)
    const usedAt = new Date().toISOString()
    const node = await nodeVersion(recipe, repository)
    const buildInfo = { checkout: revision.checkout, repository, installed, node }
    await writeMark(folder, { ...buildInfo, usedAt, times, missing: missingNotes })
    const durationText = formatDurationShort((Date.now() - checkedOutAtMs) / 1000)
    const usage = `${formatBytes(await trimCache(bytesMax))} of its ${formatBytes(bytesMax)}`
    observer.note(`Built ${name} in ${durationText}. The cache in ${userCache()} uses ${usage}.`)
    return times
  } catch (error) {
    // Only the log is kept.
    await removeFolder(folder)
    await writeWhole(folder, 'build.log', steps.log)
    if (missing.length === 0 || !(error instanceof UnmeasurableError)) throw error
    throw new UnmeasurableError([error.message, ...missingNotes].join('\n'), {
      suggestion: error.suggestion,
      cause: error,
    })
  }
}

/** A user's project gets the harness's Node only if the user has none, as with the standalone executable. */
function searchPath({ node }: Recipe): string {
  const [harness, user] = [dirname(process.execPath), process.env['PATH'] ?? []]
  return (node === 'harness' ? [harness, user] : [user, harness]).flat().join(delimiter)
}

/** Node is asked, because a version manager's `node` is the same file for every version. */
export async function nodeVersion({ node }: Pick<Recipe, 'node'>, cwd: string): Promise<string> {
  if (node === 'harness') return process.version
  const result = await runCommand('node', ['--version'], { cwd, runsAs: 'build' }).catch(
    () => undefined,
  )
  return result?.stdout.trim() || process.version
}

const LOG_CHARS_MAX = 1024 * 1024
const STOP_GRACE_MS = 5000
const TICK_MS = 200

/** A commit cannot be built or measured, through no fault of the machine. A bisection skips it. */
export class UnmeasurableError extends UserError {
  override readonly name: string = 'UnmeasurableError'
}

export function buildFailure(summary: string, output: string, { folder }: BuildFolders): Error {
  return new UnmeasurableError(`${summary}\n${failureLines(maskOutput(output))}`, {
    suggestion: `The full build log is in ${join(folder, 'build.log')}`,
  })
}

export class BuildSteps {
  /** The end of the output of all steps. */
  log = ''
  readonly #folders: BuildFolders
  readonly #searchPath: string
  readonly #options: BuildOptions

  constructor(folders: BuildFolders, searchPath: string, options: BuildOptions) {
    this.#folders = folders
    this.#searchPath = searchPath
    this.#options = options
  }

  /** `doing` is the status while the program runs, and `failure` starts the error message. */
  async run(
    { doing, failure }: { readonly doing: string; readonly failure: string },
    file: string,
    args: readonly string[],
    cwd = this.#folders.tree,
  ): Promise<void> {
    const { signal, observer } = this.#options
    signal.throwIfAborted()
    this.#write(`$ ${file} ${args.join(' ')}\n`)
    using _status = showStatus(doing, observer)
    const { exit, output } = await withRootIfNeeded('build', () => this.#attempt(file, args, cwd))
    if (exit.code === 0) return
    const exitText = exit.signal === undefined ? `exit code ${exit.code}` : exit.signal
    throw buildFailure(`${failure} (${exitText})`, output, this.#folders)
  }

  async #attempt(file: string, args: readonly string[], cwd: string) {
    const { signal } = this.#options
    await using step = await startCommand(file, args, {
      cwd,
      environment: { PATH: this.#searchPath },
      runsAs: 'build',
      ...(file === 'npm' && { install: 'Building commits requires npm, which comes with Node.' }),
    })
    using _abort = onAbort(signal, () => step.stop(STOP_GRACE_MS))
    let output = ''
    step.stdout.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-LOG_CHARS_MAX)
    })
    // Waits only for the program itself, not for processes that it leaves running.
    const exit = await step.exited
    const stderr = await step.lastWords()
    output += stderr
    this.#write(output)
    signal.throwIfAborted()
    return { exit, output, failure: exit.code === 0 ? undefined : output }
  }

  #write(text: string): void {
    this.log = (this.log + maskOutput(text)).slice(-LOG_CHARS_MAX)
  }
}

type RunningStep = { readonly doing: string; readonly beganAtMs: number }

const runningSteps = new Set<RunningStep & Pick<BuildOptions, 'observer'>>()

/** The steps that run at the same time share one status line. */
function showStatus(doing: string, observer: BuildOptions['observer']): Disposable {
  const step = { doing, observer, beganAtMs: performance.now() }
  const running = (): RunningStep[] => [...runningSteps].filter((one) => one.observer === observer)
  runningSteps.add(step)
  const ticking = setInterval(() => {
    const steps = running()
    if (steps[0] !== step) return
    const seconds = Math.floor((performance.now() - step.beganAtMs) / 1000)
    observer.busy?.(`Still ${steps.map((one) => one.doing).join(' and ')} (${seconds} s)`)
  }, TICK_MS)
  return {
    [Symbol.dispose]() {
      clearInterval(ticking)
      runningSteps.delete(step)
      if (running().length === 0) observer.busy?.(undefined)
    },
  }
}
