/** A file that was appended to still has the rows of the base. They count only for a benchmark without newer ones. */
import type { Row } from './cells.ts'
import { cellsIn } from './row-groups.ts'
import type { EarlierRows } from './series.ts'
import type { TableColumn } from './table-column.ts'

/** What identifies each row of the base: its benchmark, and its version in the columns with these headings. */
export function earlierRows(
  rows: readonly Row[],
  columns: readonly TableColumn[],
  headings: readonly string[],
): EarlierRows {
  const identifying = columnsHeaded(headings, columns)
  return { headings, identities: new Set(rows.map((row) => cellsIn(row, identifying))) }
}

/** Takes the candidate's rows of one benchmark. */
export function supersededRows(
  rows: readonly Row[],
  columns: readonly TableColumn[],
  earlier: EarlierRows | undefined,
): Row[] {
  if (earlier === undefined) return []
  const identifying = columnsHeaded(earlier.headings, columns)
  const old = rows.filter((row) => earlier.identities.has(cellsIn(row, identifying)))
  return old.length < rows.length ? old : []
}

function columnsHeaded(
  headings: readonly string[],
  columns: readonly TableColumn[],
): TableColumn[] {
  return headings.flatMap((heading) => columns.find(({ name }) => name === heading) ?? [])
}
