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
  const [below, above] = weightsAround(mode, n, q)
  const sum = (values: readonly number[]) => values.reduceRight((total, value) => total + value, 0)
  const allowed = TAIL * (sum(below) + 1 + sum(above))
  const countInTail = (near: readonly number[], far: readonly number[]): number => {
    let tail = 0
    return [...near.toReversed(), 1, ...far].findIndex((weight) => {
      tail += weight
      return tail > allowed
    })
  }
  const lower = mode - below.length + countInTail(below, above)
  const upper = mode + above.length - countInTail(above, below)
  // The probability below the first non-negligible weight is zero, so clamping to rank 1 keeps the coverage.
  return { lower: Math.max(1, lower), upper: Math.min(n, upper + 1) }
}

/** The fewest samples that give the `q` quantile a finite two-sided 95 % interval. */
export function samplesNeeded(q: number): number {
  return Math.ceil(Math.log(TAIL) / Math.log(Math.max(q, 1 - q)))
}

/**
 * Binomial probabilities below and above the mode, relative to its own. Each is computed from its neighbour, starting at
 * the mode, to avoid overflow.
 */
function weightsAround(mode: number, n: number, q: number): [below: number[], above: number[]] {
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
  return [below, above]
}
