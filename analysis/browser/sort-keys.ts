/** The sort order of table cells. */

export type SortKey = number | string

/** Numbers come before text in both directions, so cells without a measurement stay at the end. */
export function compareKeys(a: SortKey, b: SortKey, isDescending: boolean): number {
  if (typeof a === 'number' && typeof b === 'number') return isDescending ? b - a : a - b
  if (typeof a === 'string' && typeof b === 'string') {
    return isDescending ? b.localeCompare(a) : a.localeCompare(b)
  }
  return typeof a === 'number' ? -1 : 1
}
