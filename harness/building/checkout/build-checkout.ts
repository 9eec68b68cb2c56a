/** Checks a commit out into a folder of its own, and builds it there with a recipe. */

import { delimiter, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { formatBytes, formatDurationShort } from '../../../analysis/formatting/format.ts'
import { startCommand } from '../../machine/command.ts'
import { denialIn } from '../../machine/confinement/denied-write.ts'
import { maskOutput } from '../../machine/credentials.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { cacheBytesMax, trimCache } from '../../machine/files/cache-limit.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { removeFolder, writeWhole } from '../../machine/files/write.ts'
import { adviseRootIfRefused } from '../../machine/rights/root-advice.ts'
import { onAbort } from '../../machine/wait.ts'
import {
  type BuildFolders,
  type BuildMark,
  cacheFolder,
  lockCache,
  writeMark,
} from './build-cache.ts'
import { type Borrowing, checkOut, describeMissing } from './check-out.ts'
import { failureLines } from './failure-lines.ts'
import { orderFileTimes } from './file-times.ts'
import { describeRevision, type Revision } from './revision.ts'

export type BuildOptions = {
  readonly signal: AbortSignal
  readonly observer: { note(text: string): void; busy?(text: string | undefined): void }
  readonly cache?: string
}

export type Recipe = {
  readonly folders: BuildFolders
  /** Whose Node builds it. That must be the one that its members run on, because of native packages. */
  readonly node: 'harness' | 'user'
  /** The files that differ from this commit are written last. Default: HEAD, for a working tree. */
  readonly other?: Revision | undefined
  readonly borrowing?: Borrowing
  /** Returns a digest of the packages that npm installed, if any. */
  make(steps: BuildSteps): Promise<string>
}

export type BuiltCheckout = BuildFolders &
  Pick<BuildMark, 'checkout' | 'repository'> &
  NonNullable<BuildMark['times']>

/** File times come from a coarse clock, which lags by up to this much. */
const FILE_CLOCK_LAG_MS = 12

export function interruptedBuild(cause: unknown): UserError {
  return interrupted('interrupted while building, before anything was measured', cause)
}

/** Other processes wait with the builds of `key`. That is a repository, whose builds may write to a common place, or a commit. */
export async function whileLocked<T>(
  key: string,
  { signal, observer, cache = cacheFolder() }: BuildOptions,
  build: () => Promise<T>,
): Promise<T> {
  const onWaiting = () =>
    observer.note('Another swimbench is building this project; waiting for it.')
  try {
    await using _lock = await lockCache(cache, signal, onWaiting, key)
    return await build()
  } catch (error) {
    throw signal.aborted ? interruptedBuild(error) : error
  }
}

/** The folders must not exist yet. Throws `UnmeasurableError` if that commit cannot be built. */
export async function buildCheckout(
  repository: string,
  revision: Revision,
  recipe: Recipe,
  { signal, observer }: BuildOptions,
): Promise<BuiltCheckout> {
  const name = describeRevision(revision)
  const { folder, tree } = recipe.folders
  const bytesMax = cacheBytesMax()
  observer.note(`Building ${name}${revision.commit?.dirty ? '.' : `: ${revision.subject}`}`)
  const checkedOutAtMs = Date.now() - FILE_CLOCK_LAG_MS
  const missing = await checkOut(repository, revision.checkout, tree, recipe.borrowing)
  await orderFileTimes(repository, [revision, recipe.other], tree, checkedOutAtMs)
  const missingNotes = missing.map((part) => describeMissing(part, name))
  for (const text of missingNotes) observer.note(text)
  const beganAtMs = Date.now()
  await sleep(FILE_CLOCK_LAG_MS)
  const steps = new BuildSteps(recipe, name, { signal, observer })
  try {
    const installed = await recipe.make(steps)
    const times = { checkedOutAtMs, beganAtMs, endedAtMs: Date.now() + 1 }
    await writeWhole(folder, 'build.log', steps.log)
    const mark = { checkout: revision.checkout, repository, installed, node: process.version }
    await writeMark(folder, { ...mark, times, missing: missingNotes })
    const durationText = formatDurationShort((Date.now() - checkedOutAtMs) / 1000)
    const usage = `${formatBytes(await trimCache(bytesMax))} of its ${formatBytes(bytesMax)}`
    observer.note(`Built ${name} in ${durationText}. The cache in ${userCache()} uses ${usage}.`)
    return { folder, tree, checkout: revision.checkout, repository, ...times }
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

const LOG_CHARS_MAX = 1024 * 1024
const STOP_GRACE_MS = 5000
const TICK_MS = 200

/** A commit cannot be built or measured, through no fault of the machine. A bisection skips it. */
export class UnmeasurableError extends UserError {
  override readonly name: string = 'UnmeasurableError'
}

export function buildFailure(
  summary: string,
  output: string,
  { folder }: BuildFolders,
  remedy = '',
): Error {
  return new UnmeasurableError(`${summary}\n${failureLines(maskOutput(output))}`, {
    suggestion: `${remedy}\nThe full build log is in ${join(folder, 'build.log')}`.trim(),
  })
}

/** `doing` is the status while the program runs, and `failure` starts the error message. */
type Step = {
  readonly doing: string
  readonly failure?: string
  readonly variables?: Readonly<Record<string, string>> | undefined
}

export class BuildSteps {
  /** The end of the output of all steps. */
  log = ''
  /** Describes the commit. */
  readonly name: string
  readonly #recipe: Recipe
  readonly #options: BuildOptions

  constructor(recipe: Recipe, name: string, options: BuildOptions) {
    this.name = name
    this.#recipe = recipe
    this.#options = options
  }

  async run(
    { doing, failure = `${this.name} does not build`, variables }: Step,
    file: string,
    args: readonly string[],
    cwd = this.#recipe.folders.tree,
  ): Promise<void> {
    const { signal, observer } = this.#options
    signal.throwIfAborted()
    this.#write(`$ ${file} ${args.join(' ')}\n`)
    using _status = showStatus(doing, observer)
    const { exit, output } = await this.#attempt(file, args, cwd, variables)
    if (exit.code === 0) return
    adviseRootIfRefused(output)
    const exitText = exit.signal === undefined ? `exit code ${exit.code}` : exit.signal
    const denial = denialIn(output, cwd)
    const summary = denial ? `${failure}, because ${denial.reason}` : `${failure} (${exitText})`
    throw buildFailure(summary, output, this.#recipe.folders, denial?.remedy)
  }

  async #attempt(file: string, args: readonly string[], cwd: string, variables: Step['variables']) {
    const { signal } = this.#options
    await using step = await startCommand(file, args, {
      cwd,
      environment: { ...variables, PATH: searchPath(this.#recipe) },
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
    return { exit, output }
  }

  #write(text: string): void {
    this.log = (this.log + maskOutput(text)).slice(-LOG_CHARS_MAX)
  }
}

function showStatus(doing: string, observer: BuildOptions['observer']): Disposable {
  const beganAtMs = performance.now()
  const ticking = setInterval(() => {
    observer.busy?.(`Still ${doing} (${Math.floor((performance.now() - beganAtMs) / 1000)} s)`)
  }, TICK_MS)
  return {
    [Symbol.dispose]() {
      clearInterval(ticking)
      observer.busy?.(undefined)
    },
  }
}
