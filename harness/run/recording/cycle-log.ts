/**
 * The probe cycles of the measured part. Only those count whose intended time falls into it: told in time they
 * are acked or timed out, else in flight. Each is folded into the figures when it is told, so a long run takes no
 * more memory than a short one.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { CycleFigures } from '../../../analysis/figures/latency/cycle-figures.ts'
import { ProbeSample } from '../../../analysis/figures/latency/probe-sample.ts'
import { samplesNeeded } from '../../../analysis/figures/latency/quantile-interval.ts'
import { histogramOf } from '../../../analysis/figures/latency/rtt-histogram.ts'
import type { ProbeCycle, ProbeTable } from '../../../analysis/records/probe-table.ts'
import type { AgentLife } from './agent-life.ts'
import { SegmentJoin } from './segment-join.ts'

type ProbesEvent = Extract<AgentEvent, { event: 'probes' }>
type AnswersEvent = Extract<AgentEvent, { event: 'answers' }>
export type Outcomes = Record<'acked' | 'ackedIndirect' | 'timedOut' | 'inFlight', number>

/** The measured part, as far as it is known. */
export type MeasuredPart = {
  readonly beganAtNs: number | undefined
  readonly endedAtNs: number | undefined
  /** Everybody's counters have come in; what ends from now on was open when the measured part ended. */
  readonly isFrozen: boolean
}

const COUNT_OF = {
  acked: 'acked',
  'acked-indirect': 'ackedIndirect',
  'timed-out': 'timedOut',
} as const

export class CycleLog {
  readonly figures = new CycleFigures()
  /** Round trips in nanoseconds. */
  readonly rtts = histogramOf([])
  readonly #sample = new ProbeSample()
  /** Hears every cycle as well, for those who watch. */
  watcher: ((cycle: ProbeCycle) => void) | undefined
  readonly #ends = new SegmentJoin((cycle, agent, durationsS) =>
    this.figures.takeSplit(cycle, agent, durationsS),
  )
  readonly #outcomes = new Map<string, Outcomes>()
  #isTold = false

  /** Whether any agent tells of its cycles. */
  get isTold(): boolean {
    return this.#isTold
  }

  /** For live display; undefined while there are too few samples, as in a report. */
  liveRttMs(percentile: number): number | undefined {
    if (this.rtts.totalCount < samplesNeeded(percentile / 100)) return undefined
    return this.rtts.getValueAtPercentile(percentile) / 1e6
  }

  outcomesOf(agent: string): Outcomes {
    let outcomes = this.#outcomes.get(agent)
    if (outcomes === undefined) {
      outcomes = { acked: 0, ackedIndirect: 0, timedOut: 0, inFlight: 0 }
      this.#outcomes.set(agent, outcomes)
    }
    return outcomes
  }

  take(life: AgentLife, event: ProbesEvent, { beganAtNs, endedAtNs, isFrozen }: MeasuredPart) {
    this.#isTold = true
    const outcomes = this.outcomesOf(event.agent)
    for (const [index, row] of event.rows.entries()) {
      const [, targetIndex, intendedNs, sentNs, ackNs, outcome] = row
      life.takeRow(sentNs)
      if (beganAtNs === undefined || intendedNs < beganAtNs) continue
      if (endedAtNs !== undefined) {
        if (intendedNs >= endedAtNs) continue
        const wasOpen = ackNs === null ? isFrozen : ackNs > endedAtNs
        if (wasOpen) {
          outcomes.inFlight += 1
          continue
        }
      }
      outcomes[COUNT_OF[outcome]] += 1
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
      const arrival = event.arrivals?.[index]
      if (!arrival) continue
      this.#ends.takeAck({
        number,
        prober: cycle.agent,
        target: cycle.target,
        sentNs,
        ackNs,
        arrival,
      })
    }
  }

  /** Only answers that `isWanted` by the time they were sent. */
  takeAnswers(event: AnswersEvent, isWanted: (sentNs: number) => boolean): void {
    this.#ends.takeAnswers(event, isWanted)
  }

  /** Finds out where the round trips went of which both ends have been told by now. */
  join(): void {
    this.#ends.join()
  }

  /** When no more cycles come. */
  get table(): ProbeTable {
    return this.#sample.build()
  }
}
