/**
 * Whoever makes many tests finds something by chance: here p values are adjusted for that. Both functions
 * return, in the order given, the least level at which each test would be called significant.
 */

/**
 * Holm's adjustment: the chance of even one false claim stays below the level. For the metrics that decide.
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
 * Q values: among all claims, the expected share of false ones stays below the level. For exploring. Source:
 * Y. Benjamini, Y. Hochberg, *Controlling the False Discovery Rate*, J. R. Statist. Soc. B 57 (1995).
 */
export function benjaminiHochberg(ps: readonly number[]): number[] {
  const raw = inOrder(ps, (p, rank) => (p * ps.length) / (rank + 1))
  return ps.map((p) => Math.min(1, ...raw.filter((_, index) => (ps[index] ?? 1) >= p)))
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
