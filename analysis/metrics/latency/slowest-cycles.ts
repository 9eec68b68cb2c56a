/**
 * Keeps the slowest probe cycles of a run as they stream in. A cycle without a direct ack is always slower than one with,
 * so such cycles are limited to a share of the list.
 */
import type { ProbeCycle } from '../../records/probe-table.ts'
import type { SlowCycle } from '../../records/run-record.ts'
import { blameOf, type Usual } from './why-slow.ts'

const CYCLES_MAX = 10
/** The limit on cycles that timed out or needed a relay. */
const WITHOUT_RTT_MAX = 5

type Slow = {
  readonly number: number
  readonly cycle: ProbeCycle
  /** From the ping to the answer; infinite without one. */
  readonly waitS: number
  /** The durations of its segments, once they are known. */
  durationsS: readonly number[] | undefined
}

export class SlowestCycles {
  /** Both lists are sorted slowest first. */
  readonly #direct: Slow[] = []
  readonly #others: Slow[] = []

  /** `number` identifies the cycle in a later call to `takeSplit`. */
  take(number: number, cycle: ProbeCycle): void {
    const waitS = Number.isNaN(cycle.answerS) ? Number.POSITIVE_INFINITY : cycle.answerS
    const isDirect = cycle.outcome === 'acked'
    const kept = isDirect ? this.#direct : this.#others
    const most = isDirect ? CYCLES_MAX : WITHOUT_RTT_MAX
    const last = kept[most - 1]
    // In a tie, the earlier cycle is kept.
    if (last !== undefined && last.waitS >= waitS) return
    const at = kept.findIndex((other) => other.waitS < waitS)
    kept.splice(at === -1 ? kept.length : at, 0, { number, cycle, waitS, durationsS: undefined })
    if (kept.length > most) kept.pop()
  }

  takeSplit(number: number, durationsS: readonly number[]): void {
    for (const slow of this.#direct) if (slow.number === number) slow.durationsS = durationsS
  }

  /** The cycles, slowest first and without spans. Those that could be split show which segments caused their delay. */
  list(usual: Usual): SlowCycle[] {
    return [...this.#others, ...this.#direct].slice(0, CYCLES_MAX).map(({ cycle, durationsS }) => {
      const { agent, target, intendedAtS, sentAtS, answerS, outcome } = cycle
      return {
        agent,
        target,
        atS: intendedAtS,
        answerS: Number.isNaN(answerS) ? null : answerS,
        outcome,
        traceId: null,
        spans: [],
        blame: blameOf(sentAtS - intendedAtS, durationsS, usual),
      }
    })
  }
}
