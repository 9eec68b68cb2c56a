/** Applies a well-known tool's layout to a table: leaves out the rows that are not results, and describes the columns. */
import type { Row } from './cells.ts'
import type { SeriesChoice } from './series.ts'
import type { TableRows } from './table-rows.ts'
import { type CellOf, LAYOUTS, type Layout } from './tool-layouts.ts'

export function withToolLayout(table: TableRows, choice: SeriesChoice): TableRows {
  const layout = Object.values<Layout>(LAYOUTS).find((one) => fits(one, table, choice))
  if (layout === undefined) return table

  const { rows, forEachRow } = table
  const header = layout.headings ?? table.header ?? []
  const { columns, resultTest, derived, repaired = (cell) => cell } = layout
  const cellOf: CellOf = ({ cells }, heading) => cells[header.indexOf(heading)] ?? ''
  const isResult = resultTest?.(cellOf, rows) ?? (() => true)
  const completed = (row: Row): Row => {
    if (!derived && !layout.repaired) return row
    const own = header.flatMap((heading, at) => repaired(row.cells[at], heading) ?? [])
    const surplus = row.cells.slice(header.length)
    return { ...row, cells: own.concat(derived?.cell(cellOf, row) ?? [], surplus) }
  }
  const headings = derived ? [...header, derived.heading] : header
  return {
    ...table,
    header: headings,
    known: headings.map((heading) => columns.find(([pattern]) => pattern.test(heading))?.[1]),
    rows: rows.filter(isResult).map(completed),
    ...(forEachRow && {
      forEachRow: (visit) =>
        forEachRow((row) => {
          if (isResult(row)) visit(completed(row))
        }),
    }),
  }
}

function fits(
  layout: Layout,
  { header, rows }: TableRows,
  { label, isHistory }: SeriesChoice,
): boolean {
  if (label !== undefined && !layout.appliesWithLabel) return false
  if (layout.isComparisonOnly && isHistory) return false
  const cells = header ?? rows[0]?.cells ?? []
  if (layout.headings && layout.headings.length !== cells.length) return false
  return layout.firstRow.test(cells.join())
}
