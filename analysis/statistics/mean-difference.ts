/** The difference between the means of two samples, with its standard error, for a paired or an unpaired t test. */
import { type WeightedMean, weightedMean } from './weighted-mean.ts'

/** `after` − `before`. Paired values have the same index. Without pairs, the smaller sample gives the degrees of freedom. */
export function meanDifference(
  before: readonly number[],
  after: readonly number[],
  isPaired: boolean,
): WeightedMean {
  if (isPaired) return weightedMean(after.map((value, at) => value - (before[at] ?? 0)))
  const [one, other] = [weightedMean(before), weightedMean(after)]
  const degrees = Math.min(one.degrees, other.degrees)
  return { mean: other.mean - one.mean, error: Math.hypot(one.error, other.error), degrees }
}
