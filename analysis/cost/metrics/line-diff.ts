/** The differences between two lists of lines. */
import { diffArrays } from 'diff'

/** The indexes of adjacent lines that were removed, and of those added in their place. `at` is that place in the later list. */
export type Hunk = { readonly at: number; readonly removed: number[]; readonly added: number[] }

/** The search is quadratic in the number of differing lines. Beyond this many, all lines count as replaced. */
const EDITS_MAX = 4000

export function hunksOf(before: readonly string[], after: readonly string[]): Hunk[] {
  // A function's closing brace must match the other's, and not that of a block that was added before it.
  const end = before.at(-1) === after.at(-1) ? -1 : undefined
  const parts = diffArrays(before.slice(0, end), after.slice(0, end), { maxEditLength: EDITS_MAX })
  if (parts === undefined) return [{ at: 0, removed: [...before.keys()], added: [...after.keys()] }]
  const hunks: Hunk[] = []
  let hunk: Hunk | undefined
  let [inBefore, inAfter] = [0, 0]
  for (const { added, removed, count } of parts) {
    if (!added && !removed) {
      hunk = undefined
      inBefore += count
      inAfter += count
      continue
    }
    if (hunk === undefined) {
      hunk = { at: inAfter, removed: [], added: [] }
      hunks.push(hunk)
    }
    for (let line = 0; line < count; line++) {
      if (removed) hunk.removed.push(inBefore++)
      else hunk.added.push(inAfter++)
    }
  }
  return hunks
}
