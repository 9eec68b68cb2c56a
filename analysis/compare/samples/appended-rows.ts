/** A file that was appended to still has the rows of the base. They are not results of the candidate. */

import type { Row } from './cells.ts'
import { cellsIn } from './row-groups.ts'
import type { SharedLayout } from './series.ts'
import { columnsNamed, namesOf, type TableColumn } from './table-column.ts'

/** Takes the candidate's rows, in one list for each benchmark. */
export function supersededRows(
  benchmarks: readonly (readonly Row[])[],
  columns: readonly TableColumn[],
  earlier: SharedLayout['earlier'],
): Set<Row> {
  if (earlier === undefined) return new Set()
  const identities = new Set(earlier.rows.map((row) => cellsIn(row, earlier.columns)))
  const texts = new Set(earlier.rows.map(({ text }) => text))
  const identifying = columnsNamed(namesOf(earlier.columns), columns)
  const isOld = (row: Row): boolean => identities.has(cellsIn(row, identifying))
  const replaced = benchmarks.flatMap((rows) => (rows.every(isOld) ? [] : rows.filter(isOld)))
  if (replaced.length === 0) return new Set()
  // A benchmark that was not measured again must not be found equivalent to itself.
  const copied = benchmarks.filter((rows) => rows.every(({ text }) => texts.has(text)))
  return new Set([...replaced, ...copied.flat()])
}
