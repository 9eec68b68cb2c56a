/** Runs several clusters at once, each in its own virtual network, and repeats runs that were short of CPU. */
import { cpuShortage } from '../../../analysis/figures/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { freeName } from '../../records/store/run-id.ts'
import { recordRun } from '../run.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import { RunMonitor } from './run-monitor.ts'
import { RunQueue } from './run-queue.ts'

/** The most clusters at once; `auto` is as many as CPU and memory allow. */
export type Jobs = number | 'auto'

export interface PoolObserver extends RunObserver {
  /** The run was short of CPU and is queued again. */
  repeating?(reason: string): void
}

const ATTEMPTS_MAX = 3
/** One event loop reads the output of all clusters. */
const AUTO_CLUSTERS_MAX = 32
/** Baselines and spans only serve RTT metrics, and drawing a report would block the other runs. */
const IN_PARALLEL = { network: 'virtual', bareRtt: false, spans: false, report: false } as const

/** A pool of one job runs serially, so its records keep their RTT and CPU metrics. */
export class RunPool implements AsyncDisposable {
  readonly clustersMax: number
  readonly #record: typeof recordRun
  readonly #queue = new RunQueue()
  readonly #closed = new AbortController()
  readonly #unfinished = new Set<Promise<unknown>>()

  constructor(jobs: Jobs, record = recordRun) {
    this.clustersMax = jobs === 'auto' ? AUTO_CLUSTERS_MAX : jobs
    this.#record = record
  }

  /** How many clusters are running now. */
  get running(): number {
    return this.#queue.running
  }

  /**
   * Like `recordRun`, once there is room. Every attempt stays on disk, and a repeat gets a new id. The result is the
   * last attempt, which may still be short of CPU: see `cpuShortage`.
   */
  run(options: RunOptions, observer: PoolObserver, attemptsMax = ATTEMPTS_MAX): Promise<RunRecord> {
    const signal = AbortSignal.any([options.signal, this.#closed.signal])
    const run = this.#repeat(
      { ...options, ...(this.clustersMax > 1 && IN_PARALLEL), signal },
      observer,
      attemptsMax,
    )
    const forget = () => this.#unfinished.delete(run)
    this.#unfinished.add(run)
    run.then(forget, forget)
    return run
  }

  /** Interrupts unfinished runs, and waits until their processes are gone. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort()
    await Promise.allSettled(this.#unfinished)
    this.#queue[Symbol.dispose]()
  }

  async #repeat(
    options: RunOptions,
    observer: PoolObserver,
    attemptsMax: number,
  ): Promise<RunRecord> {
    let { name } = options
    let { clustersMax } = this
    for (let attempt = 1; ; attempt++) {
      using monitor = new RunMonitor(options, this.clustersMax > 1)
      using _place = await this.#queue.enter({
        options,
        monitor,
        clustersMax,
        isRepeat: attempt > 1,
      })
      const result = await this.#record({ ...options, name }, observer, monitor).catch(userError)
      const shortage = cpuShortage(monitor)
      if (shortage === undefined || attempt >= attemptsMax || options.signal.aborted) {
        if (result instanceof UserError) throw result
        return result
      }
      observer.repeating?.(shortage)
      clustersMax = Math.max(1, Math.floor(monitor.clusters / 2))
      name = options.name && freeName(options.name, [options.resultsDir, options.tracesDir])
    }
  }
}

/** A cluster that did not form may have been short of CPU too. */
function userError(error: unknown): UserError {
  if (error instanceof UserError) return error
  throw error
}
