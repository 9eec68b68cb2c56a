/** The parts of a sample run that only the FFI transport reports: RTT segments, baseline RTT and runtime pauses. */
import type { CycleFigures } from '../../analysis/metrics/latency/cycle-figures.ts'
import { summarizeLatency } from '../../analysis/metrics/latency/summarize-latency.ts'
import type { ProbeTable } from '../../analysis/records/probe-table.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'

/** Each segment's share of a typical RTT, in the order of `SEGMENT_NAMES`. Thread wake-ups dominate. */
const USUAL_SHARES = [0.12, 0.31, 0.06, 0.11, 0.34, 0.06] as const
/** The segment that causes a slow cycle is drawn from this list, so repeated entries are more likely. */
const SLOW_SEGMENTS = [1, 1, 1, 4, 4, 4, 2, 3, 0] as const
const SLOWER_THAN_MEDIAN = 2
/** The fraction of cycles for which the target's timestamps are missing. */
const UNSPLIT_SHARE = 0.004

/** Adds to `figures`, which must be computed from `probes`, segments that sum to each cycle's RTT. */
export function sampleSplit(probes: ProbeTable, figures: CycleFigures, random: () => number): void {
  const medianS = figures.rtt.p50
  for (let row = 0; row < probes.length; row += 1) {
    const rttS = probes.answerS[row] as number
    if (Number.isNaN(rttS) || random() < UNSPLIT_SHARE) continue
    const usualS = Math.min(rttS, SLOWER_THAN_MEDIAN * (medianS ?? rttS))
    const weights = USUAL_SHARES.map((share) => share * (0.6 + 0.8 * random()))
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    const slow = SLOW_SEGMENTS[Math.floor(random() * SLOW_SEGMENTS.length)]
    const durationsS = weights.map((weight, segment) => {
      return (usualS * weight) / total + (segment === slow ? rttS - usualS : 0)
    })
    figures.takeSplit(row, probes.addresses[probes.agent[row] as number] ?? '', durationsS)
  }
}

/** A baseline RTT that is slightly lower than the sample agents' RTT. */
export function sampleBareRtt(random: () => number): NonNullable<RunRecord['bareRtt']> {
  const side = () =>
    summarizeLatency([
      Float64Array.from(
        { length: 30 },
        () => 0.000_088 * Math.exp(0.2 * (random() + random() - 1)),
      ),
    ])
  return { gapS: 0.05, before: side(), after: side() }
}

export function sampleRuntime(durationS: number, agents: number): RunRecord['runtime'] {
  const seconds = durationS * agents
  const pauses = (perS: number, meanS: number, maxS: number) => ({
    count: Math.round(seconds * perS),
    totalS: Math.round(seconds * perS) * meanS,
    maxS,
    measuredMaxS: maxS,
  })
  return {
    telemetryDelay: { ...pauses(1, 0.000_21, 0.034), measuredMaxS: null },
    gc: { protocol: pauses(0.02, 0.000_42, 0.0013), telemetry: pauses(0.1, 0.0011, 0.0072) },
  }
}
