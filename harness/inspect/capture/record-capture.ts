/**
 * The way that every capture goes: folders are made, a tool watches a process for a while, and what it saw
 * ends up in a record. If anything fails on the way, the folders are removed again, except for the raw data
 * of a tool that has watched.
 */
import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import { CYCLE_SOURCE_WORDS } from '../../../analysis/records/probe-cycles.ts'
import { attachInstrument, type Watch } from '../../cluster/attach-instrument.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { readCommit } from '../../machine/commit.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { interrupted } from '../../machine/errors.ts'
import { removeFolder } from '../../machine/files/write.ts'
import {
  abandonRun,
  createCapture,
  type RunFolders,
  writeCapture,
} from '../../records/store/store.ts'
import type { Target } from '../target/target.ts'
import { captureCost } from './capture-cost.ts'
import { type CaptureObserver, letPass, type Passed, whileShown } from './let-pass.ts'
import { type Moment, WatchedMoment } from './watched-moment.ts'

export type CaptureOptions = {
  readonly durationMs: number
  readonly resultsDir: string
  readonly tracesDir: string
  /** Aborted by Ctrl-C: what was seen until then is kept. */
  readonly signal: AbortSignal
}

export type Captured<R extends CaptureRecord = CaptureRecord> = {
  readonly record: R
  readonly folders: RunFolders
}

const WARM_UP_MS = 2000

/** What the record of every capture begins with. */
type Head = Pick<CaptureRecord, 'schemaVersion' | 'id' | 'startedAt' | 'commit' | 'environment'>

/**
 * `make` finds a process, has a tool watch it, writes the pages, and returns the record, which is written
 * last.
 */
export async function recordCapture<R extends CaptureRecord>(
  kind: R['kind'],
  options: CaptureOptions,
  observer: CaptureObserver,
  make: (capture: Capturing) => Promise<R>,
): Promise<Captured<R>> {
  const startedAt = new Date()
  // Read before the folders are made, so that there is nothing to remove if this fails.
  const [commit, environment] = await Promise.all([readCommit(), readEnvironment()])
  const folders = await createCapture(kind, options, startedAt)
  const { id } = folders
  const facts = { id, startedAt: startedAt.toISOString(), commit, environment }
  const capturing = new Capturing(folders, { schemaVersion: 1, ...facts }, options, observer)
  try {
    observer.progress({
      phase: 'finding or starting the process',
      elapsedMs: 0,
      plannedMs: undefined,
    })
    const record = await make(capturing)
    await writeCapture(folders, record)
    return { record, folders }
  } catch (error) {
    // `swimbench report` takes a folder without a record for a run that has not ended.
    await removeFolder(folders.results)
    if (capturing.hasAttached) await abandonRun(folders)
    else await removeFolder(folders.traces)
    // After Ctrl-C such an error is only a symptom: an agent was killed while it started, a tool while it
    // attached.
    const isCutShort = options.signal.aborted && !capturing.hasAttached
    throw isCutShort ? interrupted('interrupted before the capture started', error) : error
  }
}

/** What every record says about the watching, and what this tool has seen. */
export type Watched<Seen> = Pick<CaptureRecord, 'durationS' | 'outcome' | 'target' | 'cost'> & {
  readonly seen: Seen
}

/** Extends a capture beyond its planned duration until `isEnough`, up to `msMax` in total. */
export type Overtime = { readonly msMax: number; isEnough(): boolean }

/** A capture that is being made, with what a tool's own file needs for it. */
export class Capturing {
  readonly folders: RunFolders
  readonly head: Head
  /** Whether a tool has come to watch: what it writes from then on is worth keeping. */
  hasAttached = false
  /** From when the tool had attached until it was told to stop. */
  window: TimeWindow = { fromNs: 0, toNs: 0 }
  readonly #options: CaptureOptions
  readonly #observer: CaptureObserver

  constructor(folders: RunFolders, head: Head, options: CaptureOptions, observer: CaptureObserver) {
    this.folders = folders
    this.head = head
    this.#options = options
    this.#observer = observer
  }

  /** Waits until the time is up, Ctrl-C is pressed or the process ends. */
  pass(phase: string, plannedMs: number, target: Target): Promise<Passed> {
    const { signal } = this.#options
    const isOver = () => !target.isAlive()
    return letPass({ phase, plannedMs, signal, isOver, observer: this.#observer })
  }

  /** Keeps the start-up work of a new member out of the measurement. */
  async warmUp(target: Target): Promise<void> {
    if (!target.isOurs) return
    const neededMs = Math.max(WARM_UP_MS, target.warmupMs ?? 0)
    await this.pass('warming up', Math.min(neededMs, this.#options.durationMs), target)
    if (target.probes !== undefined) target.probes.isWarm = true
  }

  /** Measures the process without the tool, for as long as it will be watched, but at most for `msMax`. */
  async leaveAlone(target: Target, msMax = Number.POSITIVE_INFINITY): Promise<Moment> {
    using moment = await WatchedMoment.begin(target)
    await this.pass('measuring the baseline', Math.min(this.#options.durationMs, msMax), target)
    return moment.end()
  }

  /**
   * Has a tool watch the process until the time is up, Ctrl-C is pressed or the process ends. `control`:
   * the same process without the tool.
   */
  async watch<Seen>(
    phase: string,
    target: Target,
    attach: () => Promise<Watch<Seen>>,
    control: Moment | undefined,
    more?: Overtime,
  ): Promise<Watched<Seen>> {
    const { durationMs: plannedMs, signal } = this.#options
    const observer = this.#observer
    signal.throwIfAborted()
    if (target.probes !== undefined) target.probes.isWarm = true
    await using attached = await whileShown('attaching', observer, () =>
      attachInstrument(target, attach),
    )
    const { watch } = attached
    this.hasAttached = true
    // A process that was started under the tool never ran without it, so nobody can tell what the tool
    // costs.
    using moment = watch.childPid === undefined ? await WatchedMoment.begin(target) : undefined
    const isGone = () => watch.ended === 'target' || !target.isAlive()
    const isOver = () => watch.ended !== undefined || isGone()
    let { durationS, end } = await letPass({ phase, plannedMs, signal, isOver, observer })
    if (end === 'planned' && more !== undefined && more.msMax > plannedMs && !more.isEnough()) {
      const extra = await letPass({
        phase: `${phase} longer, for more samples`,
        signal,
        observer,
        plannedMs: more.msMax - plannedMs,
        isOver: () => isOver() || more.isEnough(),
      })
      durationS += extra.durationS
      end = extra.end
    }
    const ending = end === 'interrupted' ? 'interrupted' : 'complete'
    const outcome = isGone() ? 'target-ended' : ending
    moment?.close()
    // Stopped first, so that the tool does not see the member answer the request for its probe cycles.
    const { seen, window } = await whileShown('processing the capture', observer, attached.detach)
    this.window = window
    const during = await moment?.end()
    const { pid, address = null, command, isOurs, cluster } = target
    const { source: origin = null } = target.probes?.count(this.window, target.address) ?? {}
    const source =
      origin === null || origin === 'events'
        ? `reported by the agent on ${address ?? 'its address'}`
        : CYCLE_SOURCE_WORDS[origin]
    return {
      durationS,
      outcome,
      target: {
        pid: watch.childPid ?? pid,
        address,
        command,
        startedByUs: isOurs,
        ...(cluster && { cluster }),
      },
      cost: during === undefined ? null : captureCost(control, during, source),
      seen,
    }
  }

  /** Names of all files with raw data. */
  files(): string[] {
    const { traces } = this.folders
    return readdirSync(traces, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(traces, join(parentPath, name)))
      .sort()
  }
}
