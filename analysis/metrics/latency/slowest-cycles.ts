/**
 * Keeps the slowest probe cycles of a run as they stream in. Cycles without a direct ack are always the slowest and
 * would fill the list, so their number is limited.
 */
import type { ProbeCycle } from '../../records/probe-table.ts'
import type { SlowCycle } from '../../records/run-record.ts'
import type { Period } from './cause-observations.ts'
import { blameOf, type Usual } from './why-slow.ts'

const CYCLES_MAX = 10
/** The limit on cycles that timed out or needed a relay. */
const WITHOUT_RTT_MAX = 5

export type SlowEntry = {
  readonly number: number
  readonly cycle: ProbeCycle
  /** From the ping to the answer; infinite without one. */
  readonly waitS: number
  /** The durations of its segments, once they are known. */
  durationsS?: readonly number[]
  /** When packets show it: from the ping's arrival at the target until its ack left. */
  turnaround?: Period
}

export class SlowestCycles {
  /** Both lists are sorted slowest first. */
  readonly #direct: SlowEntry[] = []
  readonly #withoutRtt: SlowEntry[] = []

  /** `number` identifies the cycle in a later call to `takeSplit`. */
  take(number: number, cycle: ProbeCycle): void {
    const waitS = Number.isNaN(cycle.answerS) ? Number.POSITIVE_INFINITY : cycle.answerS
    const isDirect = cycle.outcome === 'acked'
    const entries = isDirect ? this.#direct : this.#withoutRtt
    const limit = isDirect ? CYCLES_MAX : WITHOUT_RTT_MAX
    const last = entries[limit - 1]
    // In a tie, the earlier cycle is kept.
    if (last !== undefined && last.waitS >= waitS) return
    const at = entries.findIndex((other) => other.waitS < waitS)
    entries.splice(at === -1 ? entries.length : at, 0, { number, cycle, waitS })
    if (entries.length > limit) entries.pop()
  }

  takeSplit(number: number, durationsS: readonly number[]): void {
    for (const entry of this.#direct) if (entry.number === number) entry.durationsS = durationsS
  }

  takeTurnaround(number: number, turnaround: Period): void {
    for (const entry of this.#direct) if (entry.number === number) entry.turnaround = turnaround
  }

  /** In the order of `list`. */
  get entries(): readonly Readonly<SlowEntry>[] {
    return [...this.#withoutRtt, ...this.#direct].slice(0, CYCLES_MAX)
  }

  /** The cycles, slowest first and without spans. Those that could be split show which segments caused their delay. */
  list(usual: Usual): SlowCycle[] {
    return this.entries.map(({ cycle, durationsS }) => {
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
