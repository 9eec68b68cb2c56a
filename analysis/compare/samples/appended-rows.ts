/** A file that was appended to still has the rows of the base. They are not results of the candidate. */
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
  return {
    headings,
    identities: new Set(rows.map((row) => cellsIn(row, identifying))),
    texts: new Set(rows.map(({ text }) => text)),
  }
}

/** Takes the candidate's rows, in one list for each benchmark. */
export function supersededRows(
  benchmarks: readonly (readonly Row[])[],
  columns: readonly TableColumn[],
  earlier: EarlierRows | undefined,
): Set<Row> {
  if (earlier === undefined) return new Set()
  const identifying = columnsHeaded(earlier.headings, columns)
  const isOld = (row: Row): boolean => earlier.identities.has(cellsIn(row, identifying))
  const replaced = benchmarks.flatMap((rows) => (rows.every(isOld) ? [] : rows.filter(isOld)))
  if (replaced.length === 0) return new Set()
  // A benchmark that was not measured again must not be found equivalent to itself.
  const copied = benchmarks.filter((rows) => rows.every(({ text }) => earlier.texts.has(text)))
  return new Set([...replaced, ...copied.flat()])
}

function columnsHeaded(
  headings: readonly string[],
  columns: readonly TableColumn[],
): TableColumn[] {
  return headings.flatMap((heading) => columns.find(({ name }) => name === heading) ?? [])
}
