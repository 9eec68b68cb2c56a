/** Checks a commit out into a folder of its own, builds it there with a recipe, and caches the result. */

import { realpath } from 'node:fs/promises'
import { basename, delimiter, dirname, join } from 'node:path'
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
import { onAbort } from '../../machine/wait.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import type { ExperimentObserver } from '../experiment/progress.ts'
import {
  type BuildFolders,
  type BuildMark,
  cacheFolder,
  foldersOfBuild,
  listBuilds,
  lockCache,
  readMark,
  writeMark,
} from './build-cache.ts'
import { changedInput, inputsOf, readInputs, writeInputs } from './build-inputs.ts'
import {
  type Accesses,
  canTrace,
  mayBeHindered,
  noAccesses,
  takeTrace,
  tracingArgs,
} from './build-trace.ts'
import { checkOut, describeMissing } from './check-out.ts'
import { failureLines } from './failure-lines.ts'
import { describeRevision, type Revision } from './revision.ts'

export type BuildOptions = {
  readonly signal: AbortSignal
  readonly observer: Pick<ExperimentObserver, 'note' | 'busy'>
  readonly cache?: string
}

export type Recipe = {
  /** Distinguishes this recipe's builds from other builds of the same commit; empty for our agent. */
  readonly id: string
  /** Whose Node builds it. That must be the one that its members run on, because of native packages. */
  readonly node: 'harness' | 'user'
  /** The build may use anything on the machine, so it is traced, and reused only while its inputs are unchanged. */
  readonly recordsInputs?: boolean
  /** Whether the build outputs exist in `tree`. */
  isWhole(tree: string): boolean
  /** `name` describes the commit. Returns a digest of the packages that npm installed, if any. */
  make(steps: BuildSteps, tree: string, name: string, cache: string): Promise<string>
}

export type BuiltCheckout = BuildFolders &
  Pick<BuildMark, 'checkout' | 'repository' | 'inputs'> &
  NonNullable<BuildMark['times']>

type Made = Pick<BuildMark, 'inputs'> & NonNullable<BuildMark['times']>

/** Precedes the part of a folder's name that tells builds with different inputs apart. */
const AGAIN = '-again-'
const TRACE_FILE = 'trace'
/** File times come from a coarse clock, which lags by up to this much. */
const FILE_CLOCK_LAG_MS = 12

/** Throws `UnmeasurableError` if that commit cannot be built. */
export async function buildCheckout(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  { signal, observer, cache = cacheFolder() }: BuildOptions,
): Promise<BuiltCheckout> {
  const { checkout } = revision
  const onWaiting = () =>
    observer.note('Another swimbench is building this project; waiting for it.')
  try {
    // The builds of a repository may write to a common place, and two clones may build the same commit.
    await using _repositoryLock = await lockCache(cache, signal, onWaiting, repository)
    await using _commitLock = await lockCache(cache, signal, onWaiting, checkout)
    const name = `${checkout}${recipe.id}`
    const folders = recipe.recordsInputs
      ? await foldersForToday(await realpath(cache), name, revision, observer)
      : foldersOfBuild(await realpath(cache), name)
    // What could not be fetched last time may be reachable now.
    if ((await readMark(folders.folder))?.missing?.length) await removeUnlessUsed(folders.folder)
    await useEntry(folders.folder)
    const cachedMark = await readMark(folders.folder)
    // Native packages that were compiled for another Node may not run on this one.
    if (
      cachedMark?.times &&
      cachedMark.node === (await nodeVersion(recipe, repository)) &&
      recipe.isWhole(folders.tree)
    ) {
      for (const text of cachedMark.missing ?? []) observer.note(text)
      await writeMark(folders.folder, { ...cachedMark, usedAt: new Date().toISOString() })
      return { ...folders, ...cachedMark.times, inputs: cachedMark.inputs, checkout, repository }
    }
    const made = await make(repository, revision, recipe, folders, { signal, observer, cache })
    return { ...folders, ...made, checkout, repository }
  } catch (error) {
    if (signal.aborted)
      throw interrupted('interrupted while building, before anything was measured', error)
    throw error
  }
}

/**
 * The build of this name whose inputs are unchanged, or else a new folder. An outdated build is not replaced: another process
 * may be measuring it, and Go's own cache, which does not see a changed C header, would restore it at the same path.
 */
async function foldersForToday(
  cache: string,
  name: string,
  revision: Revision,
  observer: BuildOptions['observer'],
): Promise<BuildFolders> {
  const earlier = (await listBuilds(cache)).filter(
    ({ folder }) => basename(folder).split(AGAIN)[0] === name,
  )
  const changes: string[] = []
  for (const { folder, tree, mark } of earlier) {
    const inputs = await readInputs(folder)
    const isOfThisProcess = (mark.times?.beganAtMs ?? 0) >= performance.timeOrigin
    const isFullyKnown = inputs?.isTraced && !inputs.usesServer
    if (inputs === undefined || !(isFullyKnown || isOfThisProcess)) continue
    const change = changedInput(inputs)
    if (change === undefined) return { folder, tree }
    changes.push(change)
  }
  if (changes.length > 0)
    observer.note(`${changes[0]} has changed since ${describeRevision(revision)} was built.`)
  const suffix = AGAIN + digestOf(earlier.map(({ mark }) => mark.times))
  return foldersOfBuild(cache, earlier.length === 0 ? name : name + suffix)
}

async function make(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  folders: BuildFolders,
  { signal, observer, cache }: Required<BuildOptions>,
  mayTrace = recipe.recordsInputs === true,
): Promise<Made> {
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
  const steps = new BuildSteps(folders, searchPath(recipe), { signal, observer }, mayTrace)
  try {
    const installed = await recipe.make(steps, tree, name, cache)
    const times = { checkedOutAtMs, beganAtMs, endedAtMs: Date.now() + 1 }
    await writeWhole(folder, 'build.log', steps.log)
    const usedAt = new Date().toISOString()
    const node = await nodeVersion(recipe, repository)
    const used = recipe.recordsInputs && inputsOf(steps.accesses, folders, beganAtMs)
    if (used) await writeInputs(folder, used)
    const inputs = used ? digestOf([used.files, used.programs]) : undefined
    const buildInfo = { checkout: revision.checkout, repository, installed, node, inputs }
    await writeMark(folder, { ...buildInfo, usedAt, times, missing: missingNotes })
    const durationText = formatDurationShort((Date.now() - checkedOutAtMs) / 1000)
    const usage = `${formatBytes(await trimCache(bytesMax))} of its ${formatBytes(bytesMax)}`
    observer.note(`Built ${name} in ${durationText}. The cache in ${userCache()} uses ${usage}.`)
    return { ...times, inputs }
  } catch (error) {
    if (mayTrace && error instanceof UnmeasurableError && mayBeHindered(steps.accesses, steps.log))
      return await make(repository, revision, recipe, folders, { signal, observer, cache }, false)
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
  const result = await runCommand('node', ['--version'], { cwd }).catch(() => undefined)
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
  /** The paths that the steps have accessed. A step that reuses another build's output adds that build's inputs. */
  readonly accesses: Accesses = noAccesses()
  readonly #folders: BuildFolders
  readonly #searchPath: string
  readonly #options: BuildOptions
  /** Undefined until the first step has tried it. */
  #canTrace: boolean | undefined

  constructor(folders: BuildFolders, searchPath: string, options: BuildOptions, mayTrace = false) {
    this.#canTrace = mayTrace ? undefined : false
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
    const trace = join(this.#folders.folder, TRACE_FILE)
    this.#canTrace ??= await canTrace(trace)
    if (!this.#canTrace) this.accesses.isTraced = false
    const [program, allArgs] = this.#canTrace
      ? ['strace', tracingArgs(trace, [file, ...args])]
      : [file, args]
    await using step = await startCommand(program, allArgs, {
      cwd,
      environment: { PATH: this.#searchPath },
      ...(file === 'npm' && { install: 'Building commits requires npm, which comes with Node.' }),
    })
    using _abort = onAbort(signal, () => step.stop(STOP_GRACE_MS))
    const beganAtMs = performance.now()
    const tick = () => {
      const seconds = Math.floor((performance.now() - beganAtMs) / 1000)
      observer.busy?.(`Still ${doing} (${seconds} s)`)
    }
    using _ticking = setInterval(tick, TICK_MS)
    try {
      let output = ''
      step.stdout.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-LOG_CHARS_MAX)
      })
      // Waits only for the program itself, not for processes that it leaves running.
      const exit = await step.exited
      const stderr = await step.lastWords()
      output += stderr
      this.#write(output)
      if (this.#canTrace) await takeTrace(trace, this.accesses)
      signal.throwIfAborted()
      if (exit.code === 0) return
      const exitText = exit.signal === undefined ? `exit code ${exit.code}` : exit.signal
      throw buildFailure(`${failure} (${exitText})`, output, this.#folders)
    } finally {
      observer.busy?.(undefined)
    }
  }

  #write(text: string): void {
    this.log = (this.log + maskOutput(text)).slice(-LOG_CHARS_MAX)
  }
}
