/**
 * Tests whether two sample counts differ by more than chance. It considers only sampling error. The variation between
 * runs of the same program is not included, because estimating it would take more captures.
 */
import { errorFunction } from 'simple-statistics'

/** The divisor that makes counts comparable: a side's total number of samples, or its duration in seconds. */
export type Exposure = {
  readonly per: 'share' | 'second'
  readonly before: number
  readonly after: number
}
export type Counts = { readonly before: number; readonly after: number }

/** The minimum number of samples, over both sides together, for the normal approximation to hold. */
const SAMPLES_MIN = 10
/** The family-wise error rate: the probability that any difference reported as significant is due to chance. */
export const ERROR_RATE = 0.05

/** For each difference, whether it is significant after Holm's adjustment for multiple testing. */
export function beyondChance(counts: readonly Counts[], exposure: Exposure): boolean[] {
  const tested = counts
    .map((count, index) => ({ ...count, index, p: chanceOf(count, exposure) }))
    .filter(({ before, after }) => before + after >= SAMPLES_MIN)
    .sort((a, b) => a.p - b.p)
  const firstByChance = tested.findIndex(({ p }, rank) => p > ERROR_RATE / (tested.length - rank))
  const significant = new Set(
    tested.slice(0, firstByChance < 0 ? tested.length : firstByChance).map(({ index }) => index),
  )
  return counts.map((_, index) => significant.has(index))
}

/** The two-sided p-value: the probability of a difference at least this large if nothing changed. */
export function chanceOf({ before, after }: Counts, exposure: Exposure): number {
  if (!(exposure.before > 0) || !(exposure.after > 0)) return 1
  const share = (before + after) / (exposure.before + exposure.after)
  const spread = exposure.per === 'share' ? share * (1 - share) : share
  const error = Math.sqrt(spread * (1 / exposure.before + 1 / exposure.after))
  const difference = Math.abs(after / exposure.after - before / exposure.before)
  if (!(error > 0)) return difference > 0 && exposure.per === 'share' && share < 1 ? 0 : 1
  return Math.max(0, 1 - errorFunction(difference / error / Math.SQRT2))
}
