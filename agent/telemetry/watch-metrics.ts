/** The metrics of `watch`, for Prometheus and the `OTEL_*` exporters. No label grows with the cluster. */
import type { Meter } from '@opentelemetry/api'
import {
  defaultResource,
  detectResources,
  envDetector,
  resourceFromAttributes,
} from '@opentelemetry/resources'
import { MeterProvider } from '@opentelemetry/sdk-metrics'
import { ATTRIBUTES, METRIC_NAMES, WATCHER_NAME } from './attributes.ts'
import type { Environment } from './environment.ts'
import { metricReaders } from './metric-readers.ts'
import { PrometheusServer } from './prometheus-server.ts'

/** Where a probe or suspicion belongs: a member on this host is its source (`made`), its target (`got`), or neither. */
export type Side = 'made' | 'got' | 'elsewhere'

/** A snapshot of the watched cluster. `understood` and `unread` count the datagrams that were and were not decoded. */
export type Standing = {
  readonly byState: Readonly<Record<string, number>>
  readonly understood: number
  readonly unread: number
  /** Probes so far, by side and outcome. */
  readonly probes?: Readonly<Record<Side, Readonly<Record<string, number>>>>
  /** Ongoing problems by cause. */
  readonly findings?: Readonly<Record<string, number>>
}

export interface WatchMetrics {
  /** A probe cycle that is over. */
  cycle(side: Side, outcome: string, seconds: number): void
  accusation(side: Side, state: 'suspect' | 'dead'): void
  shutdown(): Promise<void>
}

export type WatchMetricsOptions = {
  /** The address on which to serve Prometheus scrapes. */
  readonly prometheus: { readonly host: string; readonly port: number } | undefined
  readonly environment: Environment
  readonly onProblem?: (message: string) => void
  readonly version: string
  readonly standing: () => Standing
}

const SIDES: readonly Side[] = ['made', 'got', 'elsewhere']
const CAUSE = 'swim.cause'
const SHUTDOWN_MS_MAX = 1000
/** In seconds: round trips within a rack, between continents, and timeouts. */
const BUCKETS = [
  ...[0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01],
  ...[0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
]

export async function startWatchMetrics(options: WatchMetricsOptions): Promise<WatchMetrics> {
  const { prometheus, environment, version, standing, onProblem = () => {} } = options
  const resource = defaultResource()
    .merge(
      resourceFromAttributes({
        [ATTRIBUTES.serviceName]: WATCHER_NAME,
        [ATTRIBUTES.serviceVersion]: version,
      }),
    )
    .merge(detectResources({ detectors: [envDetector] }))
  const server = prometheus && new PrometheusServer({ ...prometheus, withoutScopeInfo: true })
  await server?.startServer()
  const readers = [...(server ? [server] : []), ...metricReaders(environment, onProblem)]
  const provider = new MeterProvider({ resource, readers })
  const meter = provider.getMeter(WATCHER_NAME, version)
  observeStanding(meter, standing)
  const duration = meter.createHistogram(METRIC_NAMES.probeDuration, {
    unit: 's',
    description: 'Time from a ping to its first ack, or to the next ping if there was none',
    advice: { explicitBucketBoundaries: BUCKETS },
  })
  const accusations = meter.createCounter(METRIC_NAMES.accusations, {
    unit: '{accusation}',
    description: 'Suspicions raised and deaths declared',
  })
  const count = (side: Side, state: string, amount: number) =>
    accusations.add(amount, { [ATTRIBUTES.side]: side, [ATTRIBUTES.memberState]: state })
  // PromQL's increase() misses the first event of a series that starts at 1.
  for (const side of SIDES) for (const state of ['suspect', 'dead']) count(side, state, 0)
  return {
    cycle: (side, outcome, seconds) =>
      duration.record(seconds, { [ATTRIBUTES.side]: side, [ATTRIBUTES.outcome]: outcome }),
    accusation: (side, state) => count(side, state, 1),
    async shutdown() {
      // An unreachable collector is retried for seconds; do not wait for that.
      const { promise: timeout, resolve } = Promise.withResolvers<void>()
      const timer = setTimeout(resolve, SHUTDOWN_MS_MAX)
      await Promise.race([Promise.allSettled([provider.shutdown()]), timeout])
      clearTimeout(timer)
    },
  }
}

function observeStanding(meter: Meter, standing: () => Standing): void {
  const members = meter.createObservableGauge(METRIC_NAMES.members, {
    unit: '{member}',
    description: 'Members by their last gossiped state',
  })
  const packets = meter.createObservableCounter(METRIC_NAMES.packets, {
    unit: '{packet}',
    description: 'Datagrams, by whether they could be decoded',
  })
  const probes = meter.createObservableCounter('swim.probes', {
    unit: '{probe}',
    description: 'Probes by outcome',
  })
  const problems = meter.createObservableGauge('swim.findings', {
    unit: '{finding}',
    description: 'Ongoing problems by diagnosed cause',
  })
  meter.addBatchObservableCallback(
    (result) => {
      const snapshot = standing()
      for (const [state, count] of Object.entries(snapshot.byState)) {
        result.observe(members, count, { [ATTRIBUTES.memberState]: state })
      }
      for (const [cause, count] of Object.entries(snapshot.findings ?? {})) {
        result.observe(problems, count, { [CAUSE]: cause })
      }
      for (const side of SIDES) {
        for (const [outcome, count] of Object.entries(snapshot.probes?.[side] ?? {})) {
          result.observe(probes, count, { [ATTRIBUTES.side]: side, [ATTRIBUTES.outcome]: outcome })
        }
      }
      result.observe(packets, snapshot.understood, { [ATTRIBUTES.isRead]: true })
      result.observe(packets, snapshot.unread, { [ATTRIBUTES.isRead]: false })
    },
    [members, packets, probes, problems],
  )
}
