/** Estimates a ratio from benchmark rounds. Each round counts as one observation, however many samples it has. */

import { quantileInterval } from '../../../analysis/metrics/latency/quantile-interval.ts'
import { ROUNDS_MIN } from '../../../analysis/overhead/arms.ts'
import { estimateMean } from '../../../analysis/statistics/student-t.ts'

export type Ratio = {
  /** Geometric mean over the rounds. */
  readonly value: number
  /** The 95 % interval from the spread between rounds; undefined if there are too few rounds. */
  readonly interval: readonly [number, number] | undefined
}

/** The geometric mean of `above[i] / below[i]`, with one pair per round. All values must be positive. */
export function ratioOfRounds(above: readonly number[], below: readonly number[]): Ratio {
  const estimate = estimateMean(above.map((value, at) => Math.log(value / (below[at] as number))))
  if (estimate === undefined) throw new Error('no rounds')
  const { count, interval } = estimate
  return {
    value: Math.exp(estimate.mean),
    interval:
      interval === undefined || count < ROUNDS_MIN
        ? undefined
        : [Math.exp(interval[0]), Math.exp(interval[1])],
  }
}

/** The median of `above[i] / below[i]`, for data in which single rounds may be outliers. */
export function medianRatio(above: readonly number[], below: readonly number[]): Ratio {
  const ratios = above.map((value, at) => value / (below[at] as number)).sort((a, b) => a - b)
  const { length } = ratios
  const [low, high] = [ratios[(length - 1) >> 1], ratios[length >> 1]]
  if (low === undefined || high === undefined) throw new Error('no rounds')
  const ranks = quantileInterval(length, 0.5)
  const at = (rank: number) => ratios[rank - 1] as number
  return {
    value: (low + high) / 2,
    interval: ranks === undefined ? undefined : [at(ranks.lower), at(ranks.upper)],
  }
}

/** The same values in a random order. */
export function shuffled<T>(values: readonly T[], random: () => number): T[] {
  return values
    .map((value) => ({ value, key: random() }))
    .sort((one, other) => one.key - other.key)
    .map(({ value }) => value)
}
