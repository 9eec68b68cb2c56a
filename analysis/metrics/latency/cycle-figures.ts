/**
 * Accumulates the latency metrics of a run's probe cycles as a stream, so that memory does not grow with the run's length.
 * They are exact up to `WHOLE_CYCLES_MAX` cycles. In longer runs, percentiles are within 0.07 % of a real sample.
 */
import { cycleAt, type ProbeCycle, type ProbeTable } from '../../records/probe-table.ts'
import type { Distribution, Segments, SlowCycle } from '../../records/run-record.ts'
import type { RttTail } from '../../records/tail.ts'
import type { Period } from './cause-observations.ts'
import { rank } from './ranked.ts'
import { Samples } from './samples.ts'
import { SEGMENT_NAMES } from './segments.ts'
import { SlowestCycles } from './slowest-cycles.ts'
import { summarizeSamples } from './summarize-latency.ts'
import { medianBin, tailBinsOf } from './tail-bins.ts'

/** Up to this many cycles, every sample is stored individually. */
export const WHOLE_CYCLES_MAX = 2 ** 18
/** Maximum number of agents with individual statistics. Others count only towards cluster totals. */
export const AGENTS_MAX = 1000

type AgentSamples = {
  /** The time from ping to ack, for cycles that were answered directly. */
  readonly rtt: Samples
  /** The time from ping to ack, for cycles that were answered through a relay. */
  readonly relayed: Samples
  /** The time from the intended to the actual send of every cycle, which is the prober's own delay. */
  readonly lag: Samples
  /** In the order of `SEGMENT_NAMES`. */
  readonly segments: readonly Samples[]
}

export class CycleFigures {
  /** Cycles so far. */
  count = 0
  /** The agents beyond `AGENTS_MAX` share the key null. */
  readonly #byAgent = new Map<string | null, AgentSamples>()
  readonly #byTarget = new Map<string, number>()
  readonly #slowest = new SlowestCycles()

  /** Adds a cycle with weight `times`. Returns the cycle's number, to be passed to `takeSplit`. */
  take(cycle: ProbeCycle, times = 1): number {
    const { agent, target, intendedAtS, sentAtS, answerS, outcome } = cycle
    const { rtt, relayed, lag } = this.#samplesOf(agent)
    lag.take(sentAtS - intendedAtS, times)
    if (!Number.isNaN(answerS)) (outcome === 'acked' ? rtt : relayed).take(answerS, times)
    if (this.#byTarget.size < AGENTS_MAX || this.#byTarget.has(target))
      this.#byTarget.set(target, (this.#byTarget.get(target) ?? 0) + times)
    const number = this.count
    this.count += times
    this.#slowest.take(number, cycle)
    if (number <= WHOLE_CYCLES_MAX && this.count > WHOLE_CYCLES_MAX) this.#byAgent.forEach(coarsen)
    return number
  }

  /** Adds the RTT segments of a cycle, in seconds and in the order of `SEGMENT_NAMES`. */
  takeSplit(number: number, agent: string, durationsS: readonly number[]): void {
    const { segments } = this.#samplesOf(agent)
    durationsS.forEach((durationS, index) => {
      segments[index]?.take(durationS)
    })
    this.#slowest.takeSplit(number, durationsS)
  }

  takeTurnaround(number: number, turnaround: Period): void {
    this.#slowest.takeTurnaround(number, turnaround)
  }

  get rtt(): Distribution {
    return this.#summary((of) => of.rtt)
  }

  get relayed(): Distribution {
    return this.#summary((of) => of.relayed)
  }

  get lag(): Distribution {
    return this.#summary((of) => of.lag)
  }

  /** Null if no cycle's RTT could be split into segments. */
  get segments(): Segments | null {
    const all = [...this.#byAgent.values()]
    const countOf = (samples: (of: AgentSamples) => Samples | undefined) =>
      all.reduce((sum, of) => sum + (samples(of)?.count ?? 0), 0)
    const cycles = countOf(({ segments }) => segments[0])
    if (cycles === 0) return null
    const parts = SEGMENT_NAMES.map((name, index) => {
      return [name, this.#summary(({ segments }) => segments[index] as Samples)]
    })
    return {
      cycles,
      unsplit: countOf(({ rtt }) => rtt) - cycles,
      parts: Object.fromEntries(parts) as Segments['parts'],
    }
  }

  get tail(): RttTail {
    const all = [...this.#byAgent.values()]
    const bins = tailBinsOf(rank(all.map(({ rtt }) => rtt)))
    if (all.every(({ segments }) => segments[0]?.count === 0)) return { bins }
    const parts = SEGMENT_NAMES.map((name, index) => {
      const durations = rank(all.flatMap(({ segments }) => segments[index] ?? []))
      return [name, tailBinsOf(durations, medianBin(bins))]
    })
    return { bins, segments: Object.fromEntries(parts) }
  }

  get slowest(): SlowCycle[] {
    return this.#slowest.list({ segments: this.segments, lag: this.lag })
  }

  /** What is known about each of `slowest`. */
  get slowestEntries(): SlowestCycles['entries'] {
    return this.#slowest.entries
  }

  /** The cycles that had this member as their target. Undefined if none was counted. */
  timesProbed(member: string): number | undefined {
    return this.#byTarget.get(member)
  }

  ofAgent(agent: string): { readonly rtt: Distribution; readonly lag: Distribution } {
    const agentSamples = this.#byAgent.get(agent)
    const summary = (samples: Samples | undefined) => summarizeSamples(samples ? [samples] : [])
    return { rtt: summary(agentSamples?.rtt), lag: summary(agentSamples?.lag) }
  }

  #summary(samples: (of: AgentSamples) => Samples): Distribution {
    return summarizeSamples([...this.#byAgent.values()].map(samples))
  }

  #samplesOf(agent: string | null): AgentSamples {
    const existing = this.#byAgent.get(agent)
    if (existing !== undefined) return existing
    if (agent !== null && this.#byAgent.size >= AGENTS_MAX) return this.#samplesOf(null)
    const segments = SEGMENT_NAMES.map(() => new Samples())
    const samples = { rtt: new Samples(), relayed: new Samples(), lag: new Samples(), segments }
    if (this.count > WHOLE_CYCLES_MAX) coarsen(samples)
    this.#byAgent.set(agent, samples)
    return samples
  }
}

function coarsen({ rtt, relayed, lag, segments }: AgentSamples): void {
  for (const samples of [rtt, relayed, lag, ...segments]) samples.coarsen()
}

export function figuresOf(table: ProbeTable): CycleFigures {
  const figures = new CycleFigures()
  for (let row = 0; row < table.length; row += 1) {
    figures.take(cycleAt(table, row), table.cycles[row])
  }
  return figures
}
