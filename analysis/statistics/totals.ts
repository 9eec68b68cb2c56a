/** Sums of counts that are named, or may be unknown. */

/** Adds up the counts of each name, in the order in which the names first appear. */
export function totalsByName(counts: Iterable<readonly [string, number]>): Record<string, number> {
  const totals: Record<string, number> = {}
  for (const [name, count] of counts) totals[name] = (totals[name] ?? 0) + count
  return totals
}

/** Null if any of the counts is unknown. */
export function totalIfKnown(counts: readonly (number | null)[]): number | null {
  const known = counts.filter((count) => count !== null)
  return known.length < counts.length ? null : known.reduce((sum, count) => sum + count, 0)
}
