/** Summarizes latency samples as a `Distribution`. A percentile with too few samples for an interval is null. */
import type { Distribution } from '../../records/run-record.ts'
import { quantileInterval, samplesNeeded } from './quantile-interval.ts'
import { type Ranked, rank } from './ranked.ts'
import { type Samples, samplesOf } from './samples.ts'

export const PERCENTILES = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999 } as const

export type PercentileName = keyof typeof PERCENTILES

export const PERCENTILE_NAMES = Object.keys(PERCENTILES) as readonly PercentileName[]

/** Display names of the percentiles. */
export const PERCENTILE_LABELS: Readonly<Record<PercentileName, string>> = {
  p50: 'p50',
  p90: 'p90',
  p95: 'p95',
  p99: 'p99',
  p999: 'p99.9',
}

/** Takes one sequence of samples per agent, in seconds and in time order. All samples must be finite. */
export function summarizeLatency(sequences: readonly Float64Array[]): Distribution {
  return summarizeSamples(sequences.map(samplesOf))
}

/** Summarizes all agents together. Successive differences are computed within each agent. */
export function summarizeSamples(perAgent: readonly Samples[]): Distribution {
  const nonEmpty = perAgent.filter(({ count }) => count > 0)
  const ranked = rank(nonEmpty)
  const { count } = ranked
  const sum = (of: (samples: Samples) => number) =>
    nonEmpty.reduce((total, one) => total + of(one), 0)
  const [minS, maxS] = [ranked.at(1), ranked.at(count)]
  const meanS = sum((samples) => samples.meanS * (samples.count / count))
  const squares = sum((one) => one.squares + one.count * (one.meanS - meanS) ** 2)
  const steps = sum((samples) => samples.steps)
  return {
    count,
    min: minS ?? null,
    // Rounding errors can put the mean of equal samples slightly outside their range.
    mean: count === 0 ? null : Math.min(maxS, Math.max(minS, meanS)),
    ...byPercentile((q) => (count < samplesNeeded(q) ? null : ranked.quantile(q))),
    max: maxS ?? null,
    // The sample standard deviation (n − 1), which needs at least two samples.
    jitter: count < 2 ? null : Math.sqrt(squares / (count - 1)),
    meanSuccessiveDifference: steps === 0 ? null : sum(({ stepsS }) => stepsS) / steps,
    intervals: byPercentile((q) => intervalOf(ranked, q)),
  }
}

function byPercentile<T>(of: (q: number) => T): Record<PercentileName, T> {
  const entries = PERCENTILE_NAMES.map((name) => [name, of(PERCENTILES[name])])
  return Object.fromEntries(entries)
}

function intervalOf(ranked: Ranked, q: number): [number, number] | null {
  const ranks = quantileInterval(ranked.count, q)
  return ranks === undefined ? null : [ranked.at(ranks.lower), ranked.at(ranks.upper)]
}
