/** Exports the probes, suspicions, members and problems of a live capture as metrics. */
import { implementation } from '../../agent/runtime/implementation.ts'
import { openWatchMetrics } from '../../agent/telemetry/open-watch-metrics.ts'
import type { Side, Standing, WatchMetrics } from '../../agent/telemetry/watch-metrics.ts'
import type { LiveCapture } from '../../analysis/explain/captures/live-capture.ts'
import { diagnose } from '../../analysis/explain/diagnose.ts'
import { CAUSES } from '../../analysis/explain/model/problem.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { cycleOutcome, type Ping } from '../../analysis/packets/ping.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import { systemCode, UserError } from '../machine/errors.ts'
import { LocalHosts, type Subnet } from './local-hosts.ts'
import type { Watcher } from './watcher.ts'

export type MetricsOptions = {
  /** Where to serve `/metrics`. */
  readonly prometheus: { readonly host: string; readonly port: number } | undefined
  /** The subnets of this host's pods. If empty, they are read from the routing table. */
  readonly local: readonly Subnet[]
  readonly note: (text: string) => void
}

/** Problems are diagnosed from this much recent traffic. */
const WINDOW_S = 600
/** How often the routing table is read again, because routes change as pods start and stop. */
const ROUTE_REFRESH_TICKS = 10
const OUTCOMES = ['acked', 'indirect', 'tcp-only', 'no-direct-ack', 'failed']

export class MetricsExport implements Watcher, AsyncDisposable {
  readonly #capture: LiveCapture
  readonly #subnets: readonly Subnet[]
  readonly #recentObservations = new ObservationStore({ windowS: WINDOW_S })
  readonly #probes = { made: tally(OUTCOMES), got: tally(OUTCOMES), elsewhere: tally(OUTCOMES) }
  #hosts: LocalHosts
  #metrics: WatchMetrics | undefined
  /** Cached until the next tick, so that frequent scrapes cannot starve the capture. */
  #problems: Record<string, number> | undefined
  #ticks = 0

  private constructor(capture: LiveCapture, subnets: readonly Subnet[]) {
    this.#capture = capture
    this.#subnets = subnets
    this.#hosts = LocalHosts.discover(subnets)
  }

  /** Undefined if neither Prometheus nor an `OTEL_*` variable asks for metrics. */
  static async open(
    capture: LiveCapture,
    { prometheus, local, note }: MetricsOptions,
  ): Promise<MetricsExport | undefined> {
    const metricsExport = new MetricsExport(capture, local)
    let lastProblem = ''
    metricsExport.#metrics = await openWatchMetrics({
      prometheus,
      environment: process.env,
      version: implementation().version,
      standing: () => metricsExport.#currentValues(),
      onProblem(problem) {
        if (problem !== lastProblem) note(problem)
        lastProblem = problem
      },
    }).catch((cause: unknown) => {
      if (systemCode(cause) === undefined) throw cause
      const message = `--prometheus: port ${prometheus?.port} cannot be used (${systemCode(cause)})`
      throw new UserError(message, { suggestion: 'Choose a free port.', cause })
    })
    return metricsExport.#metrics && metricsExport
  }

  onObservation(observation: Observation): void {
    this.#recentObservations.add(observation)
    if (observation.kind === 'probe' && !observation.isRelayed) {
      const counts = this.#probes[this.#sideOf(observation)]
      counts[observation.outcome] = (counts[observation.outcome] ?? 0) + 1
    } else if (observation.kind === 'suspicion' && !observation.isConfirmation) {
      this.#metrics?.accusation(this.#sideOf(observation), 'suspect')
    } else if (observation.kind === 'membership' && observation.state === 'dead') {
      const isFirstReport =
        this.#capture.pipeline.observer.members.reporterCount(observation.subject) === 1
      if (isFirstReport) this.#metrics?.accusation(this.#sideOf(observation), 'dead')
    }
  }

  onCycle(ping: Ping, closedNs: number): void {
    const seconds = ((ping.answer?.atNs ?? closedNs) - ping.transit.sentNs) / 1e9
    this.#metrics?.cycle(this.#hosts.sideOf(ping.prober, ping.target), cycleOutcome(ping), seconds)
  }

  onTick(): void {
    this.#problems = undefined
    if (++this.#ticks % ROUTE_REFRESH_TICKS === 0) this.#hosts = LocalHosts.discover(this.#subnets)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#metrics?.shutdown()
  }

  #sideOf({ observer, subject }: Observation): Side {
    const { members } = this.#capture.pipeline.observer
    return this.#hosts.sideOf(members.addressOf(observer), members.addressOf(subject))
  }

  #currentValues(): Standing {
    if (this.#problems === undefined) {
      const { findings: problems } = diagnose(this.#recentObservations, [this.#capture.coverage()])
      const ongoing = problems.filter(({ isOngoing }) => isOngoing)
      this.#problems = tally(
        CAUSES,
        ongoing.map(({ cause }) => cause),
      )
    }
    const byState = tally(['alive', 'suspect', 'dead', 'left'], this.#capture.members().values())
    return { ...this.#capture.datagrams, byState, probes: this.#probes, findings: this.#problems }
  }
}

/** Counts the values by key. Every key starts at zero, so that its metric series exists before its first event. */
function tally(keys: readonly string[], values: Iterable<string> = []): Record<string, number> {
  const counts = Object.fromEntries(keys.map((key) => [key, 0]))
  for (const value of values) counts[value] = (counts[value] ?? 0) + 1
  return counts
}
