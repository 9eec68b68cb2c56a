/**
 * Adjusts p-values for multiple testing, because some of many tests are significant by chance. Both functions return,
 * in the input order, the lowest level at which each test would be significant.
 */

/**
 * Holm's adjustment keeps the family-wise error rate below the level. It is used for metrics that decide a verdict.
 * Source: S. Holm, *A simple sequentially rejective multiple test procedure*, Scand. J. Statist. 6 (1979).
 */
export function holm(ps: readonly number[]): number[] {
  let highest = 0
  return inOrder(ps, (p, rank) => {
    highest = Math.max(highest, Math.min(1, (ps.length - rank) * p))
    return highest
  })
}

/**
 * Q-values, which keep the false discovery rate below the level. They are used for exploratory metrics. Source:
 * Y. Benjamini, Y. Hochberg, *Controlling the False Discovery Rate*, J. R. Statist. Soc. B 57 (1995).
 */
export function benjaminiHochberg(ps: readonly number[]): number[] {
  const raw = inOrder(ps, (p, rank) => (p * ps.length) / (rank + 1))
  const largestFirst = [...ps.keys()].sort((a, b) => (ps[a] ?? 1) - (ps[b] ?? 1)).reverse()
  let lowest = 1
  for (const index of largestFirst) {
    lowest = Math.min(lowest, raw[index] ?? 1)
    raw[index] = lowest
  }
  return raw
}

/** Calls `adjust` with each p and its rank from 0, the smallest p first. */
function inOrder(ps: readonly number[], adjust: (p: number, rank: number) => number): number[] {
  const adjusted = new Array<number>(ps.length)
  const order = [...ps.keys()].sort((a, b) => (ps[a] ?? 1) - (ps[b] ?? 1))
  order.forEach((index, rank) => {
    adjusted[index] = adjust(ps[index] ?? 1, rank)
  })
  return adjusted
}
