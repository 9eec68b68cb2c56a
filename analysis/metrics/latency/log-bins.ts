/** Samples counted into bins of equal width on a logarithmic axis: the histogram that charts draw. */
import type { Ranked } from './ranked.ts'

const BINS_MIN = 8
const BINS_MAX = 120

export type LogBin = {
  readonly fromS: number
  readonly toS: number
  readonly count: number
}

/** Chooses the bin width by Freedman & Diaconis (1981) on the logarithms. `samples` must be positive and non-empty. */
export function logBins(samples: Ranked): LogBin[] {
  const low = Math.log10(samples.quantile(0))
  const high = Math.log10(samples.quantile(1))
  if (high - low < 1e-9)
    return [{ fromS: 10 ** (low - 0.01), toS: 10 ** (low + 0.01), count: samples.count }]
  const quartiles = Math.log10(samples.quantile(0.75)) - Math.log10(samples.quantile(0.25))
  const ideal = (2 * quartiles) / Math.cbrt(samples.count)
  const bins = Math.round(
    Math.min(BINS_MAX, Math.max(BINS_MIN, ideal > 0 ? (high - low) / ideal : BINS_MIN)),
  )
  const width = (high - low) / bins
  const counts = new Float64Array(bins)
  for (const [sampleS, times] of samples) {
    const index = Math.min(bins - 1, Math.floor((Math.log10(sampleS) - low) / width))
    counts[index] = (counts[index] as number) + times
  }
  return Array.from(counts, (count, index) => ({
    fromS: 10 ** (low + index * width),
    toS: 10 ** (low + (index + 1) * width),
    count,
  }))
}
