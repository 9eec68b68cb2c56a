/**
 * The probe cycles that were scheduled within the measurement window. Those that finish in it are acked or timed out,
 * the others in flight. Cycles are aggregated as they arrive, so memory does not grow with the run.
 */
import { CycleFigures } from '../../../analysis/metrics/latency/cycle-figures.ts'
import { ProbeSample } from '../../../analysis/metrics/latency/probe-sample.ts'
import { samplesNeeded } from '../../../analysis/metrics/latency/quantile-interval.ts'
import { histogramOf } from '../../../analysis/metrics/latency/rtt-histogram.ts'
import {
  PERCENTILE_NAMES,
  PERCENTILES,
} from '../../../analysis/metrics/latency/summarize-latency.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { cycleAt, type ProbeCycle, type ProbeTable } from '../../../analysis/records/probe-table.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { ReceivedProbes } from '../../cluster/members/member-rows.ts'
import type { AnsweredProbe } from '../run-options.ts'
import { SegmentJoin } from './segment-join.ts'

export type Outcomes = Record<'acked' | 'ackedIndirect' | 'timedOut' | 'inFlight', number>

/** The measurement window, as far as it is known. */
export type MeasuredPart = {
  readonly beganAtNs: number | undefined
  readonly endedAtNs: number | undefined
  /** The final counters have arrived: cycles that finish later were in flight at the end. */
  readonly isFrozen: boolean
}

const COUNTER_BY_OUTCOME = {
  acked: 'acked',
  'acked-indirect': 'ackedIndirect',
  'timed-out': 'timedOut',
} as const

export class CycleLog {
  figures = new CycleFigures()
  /** Round trips in nanoseconds. */
  rtts = histogramOf([])
  #sample = new ProbeSample()
  /** Receives every cycle, for the live page. */
  watcher: ((cycle: ProbeCycle) => void) | undefined
  readonly segmentJoin = new SegmentJoin((cycle, agent, durationsS) =>
    this.figures.takeSplit(cycle, agent, durationsS),
  )
  readonly #outcomes = new Map<string, Outcomes>()
  /** Undefined until there is a cycle. */
  source: RttSource | undefined
  /** The source does not show probes that got no answer. */
  isAnsweredOnly = false

  /** Forgets all cycles, because their source proved unreliable or a better one has appeared. */
  clear(): void {
    this.figures = new CycleFigures()
    this.rtts = histogramOf([])
    this.#sample = new ProbeSample()
    this.#outcomes.clear()
    this.source = undefined
    this.isAnsweredOnly = false
  }

  /** For live display; undefined while there are too few samples, as in a report. */
  liveRttMs(percentile: number): number | undefined {
    if (this.rtts.totalCount < samplesNeeded(percentile / 100)) return undefined
    return this.rtts.getValueAtPercentile(percentile) / 1e6
  }

  /** The observed values of the percentiles that have too few samples for an interval. */
  roughPercentiles(): Pick<NonNullable<RunRecord['rtt']>, 'rough'> {
    const { rtt } = this.figures
    const names = PERCENTILE_NAMES.filter((name) => rtt[name] === null)
    if (rtt.count === 0 || names.length === 0) return {}
    // The histogram rounds values up, so cap them at the observed maximum.
    const valueS = (q: number): number =>
      Math.min(rtt.max ?? 0, this.rtts.getValueAtPercentile(100 * q) / 1e9)
    return { rough: Object.fromEntries(names.map((name) => [name, valueS(PERCENTILES[name])])) }
  }

  outcomesOf(agent: string): Outcomes {
    const none = () => ({ acked: 0, ackedIndirect: 0, timedOut: 0, inFlight: 0 })
    return getOrInsert(this.#outcomes, agent, none)
  }

  take(event: ReceivedProbes, { beganAtNs, endedAtNs, isFrozen }: MeasuredPart): void {
    const { source = 'events', isAnsweredOnly = false } = event
    if (event.replacesEarlier || source !== (this.source ?? source)) this.clear()
    this.source = source
    const outcomes = this.outcomesOf(event.agent)
    for (const [index, row] of event.rows.entries()) {
      const [, targetIndex, intendedNs, sentNs, ackNs, outcome] = row
      if (beganAtNs === undefined || intendedNs < beganAtNs) continue
      if (endedAtNs !== undefined) {
        if (intendedNs >= endedAtNs) continue
        const wasOpen = ackNs === null ? isFrozen : ackNs > endedAtNs
        if (wasOpen) {
          outcomes.inFlight += 1
          continue
        }
      }
      this.isAnsweredOnly ||= isAnsweredOnly
      outcomes[COUNTER_BY_OUTCOME[outcome]] += 1
      const cycle: ProbeCycle = {
        agent: event.agent,
        target: event.targets[targetIndex] ?? '',
        intendedAtS: (intendedNs - beganAtNs) / 1e9,
        sentAtS: (sentNs - beganAtNs) / 1e9,
        answerS: ackNs === null ? Number.NaN : (ackNs - sentNs) / 1e9,
        outcome,
      }
      const number = this.figures.take(cycle)
      this.#sample.append(cycle)
      this.watcher?.(cycle)
      if (ackNs === null || outcome !== 'acked') continue
      this.rtts.recordValue(Math.max(1, ackNs - sentNs))
      const turnaround = event.turnarounds?.[index]
      if (turnaround) this.figures.takeTurnaround(number, turnaround)
      const arrival = event.arrivals?.[index]
      if (!arrival) continue
      this.segmentJoin.takeAck({
        number,
        prober: cycle.agent,
        target: cycle.target,
        sentNs,
        ackNs,
        arrival,
      })
    }
  }

  /** The sampled probes that were answered directly, with their times on the clock of `beganAtNs`. */
  answeredSince(beganAtNs: number): AnsweredProbe[] {
    const { table } = this
    return Array.from({ length: table.length }, (_, row) => cycleAt(table, row))
      .filter(({ outcome }) => outcome === 'acked')
      .map(({ sentAtS, answerS }) => ({ sentS: beganAtNs / 1e9 + sentAtS, rttS: answerS }))
  }

  /** The sampled cycles. Read it only after the last cycle has been added. */
  get table(): ProbeTable {
    return this.#sample.build()
  }
}
