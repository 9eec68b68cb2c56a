/**
 * Distribution-free confidence intervals for percentiles. The number of samples at or below the true quantile is binomial,
 * so the ranks of the samples alone give an interval. This assumes independent samples. Successive samples of a run are
 * correlated, so the true interval is at least as wide.
 */

/** The probability in each tail of a two-sided 95 % interval. */
const TAIL = 0.025

/** Weights below this share of the largest one cannot change a sum in double precision. */
const NEGLIGIBLE = 1e-20

/** Ranks, counted from 1, between which the quantile lies with at least 95 % probability. */
export type RankInterval = { readonly lower: number; readonly upper: number }

/**
 * The ranks of the samples between which the `q` quantile of `n` samples lies (0 < q < 1). With B ~
 * binomial(n, q) they are the narrowest with P(B ≤ lower − 1) ≤ 2.5 % and P(B ≥ upper) ≤ 2.5 %. Undefined for
 * so few samples that an end lies beyond all of them.
 */
export function quantileInterval(n: number, q: number): RankInterval | undefined {
  if (n < samplesNeeded(q)) return undefined
  const mode = Math.min(n, Math.floor((n + 1) * q))
  const weights = weightsAround(mode, n, q)
  const allowed = TAIL * weights.total

  let lower = weights.first
  for (let sum = 0; ; lower += 1) {
    sum += weights.at(lower)
    if (sum > allowed) break
  }
  let upper = weights.last
  for (let sum = 0; ; upper -= 1) {
    sum += weights.at(upper)
    if (sum > allowed) break
  }
  // The probability below the first non-negligible weight is zero, so clamping to rank 1 keeps the coverage.
  return { lower: Math.max(1, lower), upper: Math.min(n, upper + 1) }
}

/** The fewest samples that give the `q` quantile a finite two-sided 95 % interval. */
export function samplesNeeded(q: number): number {
  return Math.ceil(Math.log(TAIL) / Math.log(Math.max(q, 1 - q)))
}

type Weights = {
  readonly first: number
  readonly last: number
  readonly total: number
  at(successes: number): number
}

/**
 * Unnormalized binomial probabilities. Each is computed from its neighbour, starting at the mode, to avoid overflow.
 */
function weightsAround(mode: number, n: number, q: number): Weights {
  const odds = q / (1 - q)
  const below: number[] = []
  for (let k = mode, weight = 1; k > 0; k -= 1) {
    weight *= k / (n - k + 1) / odds
    if (weight < NEGLIGIBLE) break
    below.push(weight)
  }
  const above: number[] = []
  for (let k = mode, weight = 1; k < n; k += 1) {
    weight *= ((n - k) / (k + 1)) * odds
    if (weight < NEGLIGIBLE) break
    above.push(weight)
  }
  const sum = (values: readonly number[]) => values.reduceRight((total, value) => total + value, 0)
  return {
    first: mode - below.length,
    last: mode + above.length,
    total: sum(below) + 1 + sum(above),
    at: (k) => (k === mode ? 1 : ((k < mode ? below[mode - k - 1] : above[k - mode - 1]) ?? 0)),
  }
}
