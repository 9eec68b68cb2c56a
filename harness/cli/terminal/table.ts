/**
 * Aligned tables that fit the terminal. If the columns are too wide, truncatable texts are shortened first, and then
 * less important columns are omitted. Cells are never wrapped.
 */
import type { Column as DocumentColumn } from '../../../analysis/documents/document.ts'
import { type Paint, type PaintFormat, plain } from './paint.ts'
import { truncate, truncateMiddle, truncateStart, widthOf } from './text.ts'

/** The properties that fit a column to the terminal are those of a document's column. The rank defaults to 0. */
export type Column = Partial<Omit<DocumentColumn, 'name' | 'holds'>> & {
  readonly header: string
  readonly align: 'left' | 'right'
}

export type Cell =
  | string
  | { readonly text: string; readonly format: PaintFormat | undefined; readonly short?: string }

const GAP = '  '
/** The minimum length of a truncated text. */
const CUT_CHARS_MIN = 16

/** Returns a header line and one line per row. The header line is omitted if all headers are empty. */
export function table(
  columns: readonly Column[],
  rows: readonly (readonly Cell[])[],
  layout: { readonly columns: number; readonly paint?: Paint; readonly indent?: string },
): string[] {
  const { paint = plain, indent = '' } = layout
  const visibleColumns = fittingColumns(
    columns,
    naturalWidths(columns, rows),
    layout.columns - indent.length,
  )
  const line = (cells: readonly Cell[], format?: PaintFormat) =>
    (
      indent +
      visibleColumns
        .map(({ index, width }) => {
          const cell = cells[index]
          const short = typeof cell === 'object' && widthOf(cell.text) > width && cell.short
          const text = cutToFit(short || textOf(cell), width, columns[index])
          const padding = ' '.repeat(width - widthOf(text))
          const cellFormat = typeof cell === 'object' ? cell.format : format
          const painted = text === '' || cellFormat === undefined ? text : paint(cellFormat, text)
          return columns[index]?.align === 'right' ? padding + painted : painted + padding
        })
        .join(GAP)
    ).trimEnd()
  const headers = columns.map((column) => column.header)
  const body = rows.map((row) => line(row))
  return headers.some((header) => header !== '') ? [line(headers, 'dim'), ...body] : body
}

/** Like `table`, but columns that do not fit go into further tables below. Each repeats the columns of rank 0. */
export function wholeTable(...[columns, rows, layout]: Parameters<typeof table>): string[] {
  const room = layout.columns - (layout.indent ?? '').length
  const allIndexes = [...columns.keys()]
  const isAlwaysShown = (index: number) => (columns[index]?.rank ?? 0) === 0
  const lines: string[] = []
  let remaining = allIndexes.filter((index) => !isAlwaysShown(index))
  do {
    const partIndexes = allIndexes.filter(
      (index) => isAlwaysShown(index) || remaining.includes(index),
    )
    const part = partIndexes.map((index) => columns[index] as Column)
    const cells = rows.map((row) => partIndexes.map((index) => row[index] ?? ''))
    const visibleColumns = new Set(
      fittingColumns(part, naturalWidths(part, cells), room).map(({ index }) => partIndexes[index]),
    )
    const omittedIndexes = remaining.filter((index) => !visibleColumns.has(index))
    // A column that is too wide on its own fits in no table.
    if (lines.length > 0 && omittedIndexes.length === remaining.length) break
    lines.push(...(lines.length > 0 ? [''] : []), ...table(part, cells, layout))
    remaining = omittedIndexes
  } while (remaining.length > 0)
  return lines
}

type VisibleColumn = { readonly index: number; readonly width: number }

/**
 * Chooses the columns that fit, in the order of their ranks. Truncatable texts get their minimum width first, and share
 * the remaining room at the end.
 */
function fittingColumns(
  columns: readonly Column[],
  widest: readonly number[],
  room: number,
): VisibleColumn[] {
  const fixedWidth = columns.reduce(
    (sum, { rank = 0, mayBeCut, isReserved }, index) =>
      (rank > 0 && !isReserved) || mayBeCut ? sum : sum + GAP.length + (widest[index] ?? 0),
    0,
  )
  const widths = columns.map(({ rank = 0, mayBeCut = false, charsWanted = 0 }, index) => {
    const fullWidth = widest[index] ?? 0
    const minWidth = Math.max(CUT_CHARS_MIN, Math.min(charsWanted, room - fixedWidth))
    return { index, rank, fullWidth, width: mayBeCut ? Math.min(fullWidth, minWidth) : fullWidth }
  })
  const byRank = [...Map.groupBy(widths, ({ rank }) => rank)].sort(([one], [other]) => one - other)
  let remaining = room + GAP.length
  const keptColumns = byRank.flatMap(([rank, rankColumns]) => {
    const needed = rankColumns.reduce((sum, { width }) => sum + GAP.length + width, 0)
    if (rank > 0 && needed > remaining) return []
    remaining -= needed
    return rankColumns
  })
  const visibleColumns = keptColumns.map(({ index, width, fullWidth }) => {
    const extraWidth = Math.min(fullWidth - width, Math.max(0, remaining))
    remaining -= extraWidth
    return { index, width: width + extraWidth }
  })
  return visibleColumns.sort((one, other) => one.index - other.index)
}

function naturalWidths(columns: readonly Column[], rows: readonly (readonly Cell[])[]): number[] {
  return columns.map((column, index) =>
    Math.max(widthOf(column.header), ...rows.map((row) => widthOf(textOf(row[index])))),
  )
}

function cutToFit(text: string, width: number, column: Column | undefined): string {
  if (column?.keepsBothEnds) return truncateMiddle(text, width)
  return column?.keepsEnd ? truncateStart(text, width) : truncate(text, width)
}

function textOf(cell: Cell | undefined): string {
  if (cell === undefined) return ''
  return typeof cell === 'string' ? cell : cell.text
}
