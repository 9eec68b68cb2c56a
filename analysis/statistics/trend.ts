/**
 * The Mann–Kendall test for a rising or falling trend. Its statistic S is the number of pairs in which the later value
 * is higher, minus the number in which it is lower. Source: H. B. Mann, *Nonparametric tests
 * against trend*, Econometrica 13 (1945); M. G. Kendall, *Rank Correlation Methods* (1948).
 */
import { errorFunction } from 'simple-statistics'

/** Up to this many values, p is exact. Beyond it, the normal approximation is accurate to three digits. */
const EXACT_MAX = 60

export type Trend = {
  /** Kendall's tau, from −1 (always falling) to 1 (always rising). */
  readonly tau: number
  /** The two-sided p-value for the hypothesis of no trend. Ties make it conservative. */
  readonly p: number
}

/** Returns undefined for fewer than three values. */
export function trendOf(values: readonly number[]): Trend | undefined {
  const count = values.length
  if (count < 3) return undefined
  let s = 0
  values.forEach((later, index) => {
    for (let before = 0; before < index; before += 1) s += Math.sign(later - (values[before] ?? 0))
  })
  const pairs = (count * (count - 1)) / 2
  return { tau: s / pairs, p: count <= EXACT_MAX ? exactP(s, count) : normalP(s, count) }
}

/** P(|S| ≥ |s|) when all orders are equally likely: S = pairs − 2 · inversions of a random permutation. */
function exactP(s: number, count: number): number {
  const pairs = (count * (count - 1)) / 2
  const inversionsMax = Math.floor((pairs - Math.abs(s)) / 2)
  const tail = inversionShares(count).subarray(0, inversionsMax + 1)
  return Math.min(1, 2 * tail.reduce((sum, share) => sum + share, 0))
}

/**
 * The fraction of permutations with 0, 1, 2 … inversions. Inserting the k-th value adds between 0 and k − 1 inversions,
 * each with equal probability.
 */
function inversionShares(count: number): Float64Array {
  let shares = new Float64Array([1])
  for (let size = 2; size <= count; size += 1) {
    const next = new Float64Array(shares.length + size - 1)
    let window = 0
    for (let inversions = 0; inversions < next.length; inversions += 1) {
      window += shares[inversions] ?? 0
      window -= shares[inversions - size] ?? 0
      next[inversions] = window / size
    }
    shares = next
  }
  return shares
}

function normalP(s: number, count: number): number {
  const deviation = Math.sqrt((count * (count - 1) * (2 * count + 5)) / 18)
  const z = Math.max(0, Math.abs(s) - 1) / deviation
  return 1 - errorFunction(z / Math.SQRT2)
}
