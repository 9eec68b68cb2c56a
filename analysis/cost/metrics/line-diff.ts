/** The differences between two lists of lines, by their longest common subsequence. */

/** The indexes of adjacent lines that were removed, and of those added in their place. `at` is that place in the later list. */
export type Hunk = { readonly at: number; readonly removed: number[]; readonly added: number[] }

/** Beyond this, all lines between the first and the last difference count as replaced. */
const CELLS_MAX = 4_000_000

export function hunksOf(before: readonly string[], after: readonly string[]): Hunk[] {
  let [start, rows, columns] = [0, before.length, after.length]
  while (start < Math.min(rows, columns) && before[start] === after[start]) start++
  while (start < Math.min(rows, columns) && before[rows - 1] === after[columns - 1]) {
    rows--
    columns--
  }
  const width = columns - start + 1
  const cells = (rows - start + 1) * width
  const isMatched = cells <= CELLS_MAX
  // The length of the longest common subsequence from each pair of lines on.
  const lengths = new Uint16Array(isMatched ? cells : 0)
  const cellOf = (row: number, column: number): number => (row - start) * width + column - start
  const lengthAt = (row: number, column: number): number => lengths[cellOf(row, column)] ?? 0
  for (let row = rows - 1; isMatched && row >= start; row--) {
    for (let column = columns - 1; column >= start; column--) {
      lengths[cellOf(row, column)] =
        before[row] === after[column]
          ? 1 + lengthAt(row + 1, column + 1)
          : Math.max(lengthAt(row + 1, column), lengthAt(row, column + 1))
    }
  }
  const hunks: Hunk[] = []
  let hunk: Hunk | undefined
  for (let [row, column] = [start, start]; row < rows || column < columns; ) {
    if (isMatched && row < rows && column < columns && before[row] === after[column]) {
      hunk = undefined
      row++
      column++
      continue
    }
    if (hunk === undefined) {
      hunk = { at: column, removed: [], added: [] }
      hunks.push(hunk)
    }
    const isRemoved =
      column === columns || (row < rows && lengthAt(row + 1, column) >= lengthAt(row, column + 1))
    if (isRemoved) hunk.removed.push(row++)
    else hunk.added.push(column++)
  }
  return hunks
}
