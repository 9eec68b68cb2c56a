/**
 * A weighted mean with a standard error that holds even if the weights are not the true precisions (the HC2 estimator:
 * MacKinnon and White, Journal of Econometrics 29, 1985). With equal weights, it is the usual mean and error.
 */
import { sum } from 'simple-statistics'

export type WeightedMean = {
  readonly mean: number
  /** 0 for a single value. */
  readonly error: number
  /** Kish's effective sample size, less one and rounded down. At least 1. */
  readonly degrees: number
}

/** Needs at least one value. A missing weight is 1. */
export function weightedMean(
  values: readonly number[],
  weights: readonly number[] = [],
): WeightedMean {
  const terms = values.map((value, index) => ({ value, weight: weights[index] ?? 1 }))
  const total = sum(terms.map(({ weight }) => weight))
  const mean = sum(terms.map(({ value, weight }) => weight * value)) / total
  if (terms.length < 2) return { mean, error: 0, degrees: 1 }
  const squares = terms.map(
    ({ value, weight }) => (weight * (value - mean)) ** 2 / (1 - weight / total),
  )
  const size = total ** 2 / sum(terms.map(({ weight }) => weight ** 2))
  return {
    mean,
    error: Math.sqrt(sum(squares)) / total,
    degrees: Math.max(1, Math.floor(size - 1 + 1e-9)),
  }
}
