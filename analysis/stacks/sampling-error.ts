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
type Sides = { readonly before: number; readonly after: number }
/**
 * Weights in units of `effectiveSamples`. `squares` are the sums of the squared weights behind them, which exceed the
 * counts where a few samples are heavy.
 */
export type Counts = Sides & { readonly squares?: Sides }

/** The minimum number of samples, over both sides together, for the normal approximation to hold. */
const SAMPLES_MIN = 10
/** The family-wise error rate: the probability that any difference reported as significant is due to chance. */
export const ERROR_RATE = 0.05

/** For each difference, whether it is significant after Holm's adjustment for multiple testing. */
export function beyondChance(
  counts: readonly Counts[],
  exposure: Exposure,
  level = ERROR_RATE,
): boolean[] {
  const tested = counts
    .map((count, index) => ({ ...count, index, p: chanceOf(count, exposure) }))
    .filter(({ before, after }) => Math.round(before + after) >= SAMPLES_MIN)
    .sort((a, b) => a.p - b.p)
  const firstByChance = tested.findIndex(({ p }, rank) => p > level / (tested.length - rank))
  const significant = new Set(
    tested.slice(0, firstByChance < 0 ? tested.length : firstByChance).map(({ index }) => index),
  )
  return counts.map((_, index) => significant.has(index))
}

/** The two-sided p-value: the probability of a difference at least this large if nothing changed. */
export function chanceOf({ before, after, squares }: Counts, exposure: Exposure): number {
  if (!(exposure.before > 0) || !(exposure.after > 0)) return 1
  const share = (before + after) / (exposure.before + exposure.after)
  const spread = exposure.per === 'share' ? share * (1 - share) : share
  // The variance of a weighted mean is the sum of each sample's squared weight times its squared deviation.
  const weighted = (inside: number, all: number): number =>
    (exposure.per === 'share' ? inside * (1 - share) ** 2 + (all - inside) * share ** 2 : inside) /
    all ** 2
  const variance = Math.max(
    spread * (1 / exposure.before + 1 / exposure.after),
    squares
      ? weighted(squares.before, exposure.before) + weighted(squares.after, exposure.after)
      : 0,
  )
  const error = Math.sqrt(variance)
  const difference = Math.abs(after / exposure.after - before / exposure.before)
  if (!(error > 0)) return difference > 0 && exposure.per === 'share' && share < 1 ? 0 : 1
  return Math.max(0, 1 - errorFunction(difference / error / Math.SQRT2))
}
