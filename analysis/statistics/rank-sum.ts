/**
 * Compares two groups by the order of their values, so that a few very slow runs cannot hide a shift of all the others.
 * Sources: H. Mann, D. Whitney, *On a Test of Whether one of Two Random Variables is Stochastically Larger than the
 * Other*, Ann. Math. Statist. 18 (1947); J. Hodges, E. Lehmann, *Estimates of Location Based on Rank Tests*, ibid. 34 (1963).
 */

export type RankSum = {
  /** Two-sided and exact. Ties can only make it larger. */
  readonly p: number
  /** For the shift from base to candidate. */
  readonly interval: readonly [number, number]
}

/** With more pairs the exact distribution loses its precision, and a few slow runs no longer mislead a t test. */
const PAIRS_MAX = 2500

/** Undefined if the groups are too large, or too small to reach `alpha`. */
export function rankSum(
  base: readonly number[],
  candidate: readonly number[],
  alpha: number,
): RankSum | undefined {
  if (base.length * candidate.length > PAIRS_MAX) return undefined
  const shifts = Float64Array.from(
    base.flatMap((one) => candidate.map((other) => other - one)),
  ).sort()
  const atMost = cumulativeChances(base.length, candidate.length)
  const cut = atMost.findLastIndex((chance) => chance <= alpha / 2)
  if (cut === -1) return undefined
  const against = Math.min(
    shifts.filter((one) => one <= 0).length,
    shifts.filter((one) => one >= 0).length,
  )
  return {
    p: Math.min(1, 2 * (atMost[against] ?? 1)),
    interval: [shifts[cut] ?? 0, shifts.at(-1 - cut) ?? 0],
  }
}

/**
 * For each u up to half of all pairs, the chance that at most u pairs have the higher value in a given group. The orders
 * with u such pairs are counted by the coefficient of xᵘ in the product of (1 − xᵐ⁺ⁱ) ÷ (1 − xⁱ) for i from 1 to n.
 */
function cumulativeChances(n: number, m: number): Float64Array {
  const counts = new Float64Array(Math.floor((n * m) / 2) + 1).fill(1)
  const at = (u: number): number => counts[u] ?? 0
  let orders = 1
  for (let i = 1; i <= n; i += 1) {
    for (let u = counts.length - 1; u >= m + i; u -= 1) counts[u] = at(u) - at(u - m - i)
    for (let u = i; u < counts.length; u += 1) counts[u] = at(u) + at(u - i)
    orders *= (m + i) / i
  }
  return counts.map((count) => count / orders)
}
