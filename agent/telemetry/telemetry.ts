/**
 * The queue in front of OpenTelemetry. Events wait here until the SDK has loaded, and while the SDK's own queue is
 * full. This queue is bounded too, and overflow is counted. Recording never waits for a collector.
 */
import type { TelemetryTotals } from '../contract.ts'
import type { ProtocolEvent } from '../protocol/event.ts'
import type { Address } from '../protocol/message.ts'
import { afterWaiting } from '../runtime/after-waiting.ts'
import type { HostTotals } from '../runtime/agent-host.ts'
import type { GcPause, ThreadName } from '../runtime/pauses.ts'
import type { Metrics } from './metrics.ts'
import type { RunningSdk, SdkOptions } from './sdk.ts'

/** About a minute of one agent that probes every millisecond. */
const EVENTS_MAX = 65_536
/** The limit on delay and pause measurements kept while the SDK loads. Far fewer occur in practice. */
const EARLY_MEASUREMENTS_MAX = 4096

export type TelemetryOptions = Omit<SdkOptions, 'totals' | 'settled'>

/** The totals when telemetry is disabled. */
export const NO_TELEMETRY = { spansStarted: 0, spansExported: 0, spansDropped: 0, eventsDropped: 0 }

/** Loads the SDK while the protocol thread starts, so that the first probes do not compete with that for a CPU. */
export function preloadSdk(): void {
  // `Telemetry` reports a failure.
  import('./sdk.ts').catch(() => {})
}

/** Accepts events at once, and loads the SDK in the background. */
export class Telemetry {
  readonly #queue: [Address, ProtocolEvent][] = []
  /** Events before this index have been processed. */
  #head = 0
  #eventsDropped = 0
  #sdk: RunningSdk | undefined
  #closed = false
  #onDrained: (() => void) | undefined
  readonly #loading: Promise<void>
  /** Totals and measurements that came before the SDK was loaded. */
  readonly #earlyTotals = new Map<Address, HostTotals>()
  readonly #earlyMeasurements: ((metrics: Metrics) => void)[] = []

  constructor(options: TelemetryOptions) {
    this.#loading = this.#load(options)
  }

  record(agent: Address, event: ProtocolEvent): void {
    if (this.#head === this.#queue.length && this.#sdk?.hasRoom() && !this.#closed) {
      this.#sdk.record(agent, event)
    } else if (this.#closed || this.#queue.length - this.#head >= EVENTS_MAX) {
      this.#eventsDropped++
    } else {
      this.#queue.push([agent, event])
    }
  }

  /** An agent's counters, for the metrics. */
  observe(agent: Address, totals: HostTotals): void {
    if (this.#sdk === undefined) this.#earlyTotals.set(agent, totals)
    else this.#sdk.metrics.observe(agent, totals)
  }

  /** How long a batch of events waited for the telemetry thread. */
  delayed(durationMs: number): void {
    this.#measure((metrics) => metrics.delayed(durationMs))
  }

  /** A garbage collection stopped a thread. */
  paused(thread: ThreadName, pause: GcPause): void {
    this.#measure((metrics) => metrics.paused(thread, pause))
  }

  /** Adds events that were dropped by the protocol thread. */
  droppedElsewhere(events: number): void {
    this.#eventsDropped += events
  }

  totals(): TelemetryTotals {
    const ledger = this.#sdk?.ledger
    return {
      spansStarted: ledger?.started ?? 0,
      spansExported: ledger?.exported ?? 0,
      spansDropped: ledger?.dropped ?? 0,
      eventsDropped: this.#eventsDropped,
    }
  }

  /**
   * Exports everything within `timeoutMs`, of which it waits at most `waitMs` for the collector. Spans and events that
   * remain after that time count as dropped.
   */
  async shutdown(timeoutMs: number, waitMs = timeoutMs): Promise<void> {
    const { promise: expired, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, timeoutMs)
    const waiting = afterWaiting(waitMs, resolve)
    await Promise.race([this.#flush(), expired])
    clearTimeout(timer)
    clearInterval(waiting)
    this.#closed = true
    this.#eventsDropped += this.#queue.length - this.#head
    this.#head = this.#queue.length
    this.#sdk?.close()
  }

  async #flush(): Promise<void> {
    await this.#loading
    if (this.#head < this.#queue.length) {
      await new Promise<void>((resolve) => {
        this.#onDrained = resolve
      })
    }
    await this.#sdk?.shutdown()
  }

  async #load(options: TelemetryOptions): Promise<void> {
    try {
      const { startSdk } = await import('./sdk.ts')
      this.#sdk = startSdk({
        ...options,
        totals: () => this.totals(),
        settled: () => this.#drainQueue(),
      })
    } catch (error) {
      this.#closed = true
      this.#eventsDropped += this.#queue.length
      this.#queue.length = 0
      options.problem(`telemetry could not be started: ${(error as Error).message}`)
      return
    }
    const { metrics } = this.#sdk
    for (const [agent, totals] of this.#earlyTotals) metrics.observe(agent, totals)
    this.#earlyTotals.clear()
    for (const record of this.#earlyMeasurements.splice(0)) record(metrics)
    this.#drainQueue()
  }

  #measure(record: (metrics: Metrics) => void): void {
    if (this.#sdk !== undefined) record(this.#sdk.metrics)
    else if (!this.#closed && this.#earlyMeasurements.length < EARLY_MEASUREMENTS_MAX)
      this.#earlyMeasurements.push(record)
  }

  #drainQueue(): void {
    const sdk = this.#sdk
    if (sdk === undefined || this.#closed) return
    for (; this.#head < this.#queue.length && sdk.hasRoom(); this.#head++) {
      const [agent, event] = this.#queue[this.#head] as [Address, ProtocolEvent]
      sdk.record(agent, event)
    }
    if (this.#head < this.#queue.length && this.#head < this.#queue.length / 2) return
    this.#queue.splice(0, this.#head)
    this.#head = 0
    if (this.#queue.length === 0) this.#onDrained?.()
  }
}
