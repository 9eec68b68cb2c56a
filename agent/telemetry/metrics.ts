/**
 * The agent's metrics, in seconds and bytes. Histograms are filled event by event; counters are read from the
 * agents' totals whenever metrics are collected.
 */
import type { Meter } from '@opentelemetry/api'
import type { TelemetryTotals } from '../contract.ts'
import type { ProbeCycleEvent } from '../protocol/event.ts'
import type { Address } from '../protocol/message.ts'
import type { HostTotals } from '../runtime/agent-host.ts'
import { nanoseconds } from '../runtime/clock.ts'
import type { GcPause, ThreadName } from '../runtime/pauses.ts'
import { ATTRIBUTES, METRIC_NAMES } from './attributes.ts'

/**
 * For exporters without exponential histograms, such as Prometheus's: six buckets per decade, from 10 µs to 10 s. The
 * SDK's default buckets are meant for milliseconds, and would put every value into the first.
 */
const BUCKETS_S = [
  ...[-5, -4, -3, -2, -1, 0].flatMap((exponent) =>
    [1, 1.5, 2, 3, 5, 7].map((step) => Number(`${step}e${exponent}`)),
  ),
  10,
]

export class Metrics {
  readonly #duration
  readonly #lag
  readonly #delay
  readonly #gc
  readonly #totals = new Map<Address, HostTotals>()

  constructor(meter: Meter, telemetryTotals: () => TelemetryTotals) {
    const seconds = (name: string, description: string) =>
      meter.createHistogram(name, {
        unit: 's',
        description,
        advice: { explicitBucketBoundaries: BUCKETS_S },
      })
    const { probeDuration, probeLag, telemetryDelay, gcDuration } = METRIC_NAMES
    this.#duration = seconds(probeDuration, 'Time from sending a ping to its first ack or timeout')
    this.#lag = seconds(probeLag, 'Delay between the scheduled and actual send time of a ping')
    this.#delay = seconds(telemetryDelay, 'How long events waited for the telemetry thread')
    this.#gc = seconds(gcDuration, 'Garbage collection duration')
    const messages = meter.createObservableCounter(METRIC_NAMES.messages, {
      unit: '{message}',
      description: 'Messages sent and received, by kind',
    })
    const io = meter.createObservableCounter(METRIC_NAMES.io, {
      unit: 'By',
      description: 'Bytes of the messages sent and received, by kind',
    })
    const members = meter.createObservableGauge(METRIC_NAMES.members, {
      unit: '{member}',
      description: 'Members that the agent knows, by state',
    })
    const health = meter.createObservableGauge(METRIC_NAMES.localHealth, {
      // With the unit `1`, a collector would append `_ratio` to the name for Prometheus.
      unit: '{score}',
      description:
        "Lifeguard's local health score: 0 is healthy, and higher values slow the probes",
    })
    const queue = meter.createObservableGauge(METRIC_NAMES.disseminationQueue, {
      unit: '{update}',
      description: 'Membership updates that are still to be gossiped',
    })
    const dropped = meter.createObservableCounter(METRIC_NAMES.telemetryDropped, {
      unit: '{item}',
      description: 'Spans and events that were dropped instead of exported',
    })
    meter.addBatchObservableCallback(
      (result) => {
        for (const [agent, totals] of this.#totals) {
          const base = { [ATTRIBUTES.agent]: agent }
          for (const direction of ['sent', 'received'] as const) {
            for (const [kind, { count, bytes }] of Object.entries(totals.messages[direction])) {
              const attributes = {
                ...base,
                [ATTRIBUTES.messageKind]: kind,
                [ATTRIBUTES.messageDirection]: direction,
              }
              result.observe(messages, count, attributes)
              result.observe(io, bytes, attributes)
            }
          }
          for (const [state, count] of Object.entries(totals.members)) {
            result.observe(members, count, { ...base, [ATTRIBUTES.memberState]: state })
          }
          result.observe(health, totals.localHealth, base)
          result.observe(queue, totals.newsQueued, base)
        }
        const { spansDropped, eventsDropped } = telemetryTotals()
        result.observe(dropped, spansDropped, { [ATTRIBUTES.dropped]: 'spans' })
        result.observe(dropped, eventsDropped, { [ATTRIBUTES.dropped]: 'events' })
      },
      [messages, io, members, health, queue, dropped],
    )
  }

  probeCycle(agent: Address, event: ProbeCycleEvent): void {
    const sentNs = nanoseconds(event.sentMs)
    const base = { [ATTRIBUTES.agent]: agent, [ATTRIBUTES.outcome]: event.outcome }
    const isTimedOut = event.ackMs === undefined
    this.#duration.record(
      (nanoseconds(event.ackMs ?? event.endedMs) - sentNs) / 1e9,
      isTimedOut ? { ...base, [ATTRIBUTES.errorType]: 'timeout' } : base,
    )
    const lagS = (sentNs - nanoseconds(event.intendedMs)) / 1e9
    this.#lag.record(Math.max(0, lagS), { [ATTRIBUTES.agent]: agent })
  }

  /** How long a batch of events waited for the telemetry thread. */
  delayed(durationMs: number): void {
    this.#delay.record(durationMs / 1000)
  }

  paused(thread: ThreadName, [type, durationMs]: GcPause): void {
    this.#gc.record(durationMs / 1000, { [ATTRIBUTES.thread]: thread, [ATTRIBUTES.gcType]: type })
  }

  /** The totals of an agent, for the next collection. */
  observe(agent: Address, totals: HostTotals): void {
    this.#totals.set(agent, totals)
  }
}
