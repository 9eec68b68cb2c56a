/** What the rules for keys and settings know about a column and its table. */
import { isRound, recurs } from './cell-patterns.ts'
import { AMOUNT, STATISTIC } from './headings.ts'
import type { Column } from './rows.ts'
import { runMarks } from './run-labels.ts'
import { sideRank } from './series.ts'
import { rowKeys, type TableColumn } from './table-column.ts'
import { isFiller, meaningOf, withoutUnit } from './units.ts'

/** What is known when a column is judged. The columns to its left have their final roles. */
export type Context = {
  readonly table: readonly TableColumn[]
  readonly isHistory: boolean
  /** No result stands to its left. */
  readonly isLeading: boolean
  /** The other columns that divide the rows, as far as they are known. */
  readonly keys: readonly TableColumn[]
  /** The clearest result to its right. */
  readonly result: TableColumn | undefined
}

/** So many different values are more likely to be a clock, a sequence number or a recording than a choice. */
export const CHOICES_MAX = 50

export function isEvidentResult(column: Column): boolean {
  return isNamedResult(column) || hasMeasuredDigits(column)
}

/** Whether the heading has a unit, a direction, a statistic or a side. */
export function isNamedResult({ name, known }: Column): boolean {
  if (known?.role === 'measurement') return true
  const words = withoutUnit(name)
  if (STATISTIC.test(words) || sideRank(name) !== 0) return true
  const { unit, better } = meaningOf(name)
  if (AMOUNT.test(words)) return unit !== undefined && unit.kind !== 'bytes'
  return unit !== undefined || (better !== undefined && !isFiller(name))
}

/** Whether a cell has decimals that nobody would choose. */
export function hasMeasuredDigits({ cells }: Column): boolean {
  return cells.some(
    (cell) =>
      Math.abs(Number.parseFloat(cell.replace(/,(?!\d{3}\b)/, '.')) % 1) > 0 &&
      !isRound(cell.replace(',', '.')),
  )
}

/** Whether most rows have a day, a revision or a run number of their own. In a comparison, an `id` may number the benchmarks. */
export function isTimeline({ table, isHistory }: Context): boolean {
  return table.some((column) => {
    const { role, heading, cells } = column
    if (role !== 'counter') return !recurs(runMarks(column))
    return (
      heading !== undefined &&
      (isHistory ||
        cells.length >= CHOICES_MAX ||
        !/^(?:#|id|no|nr|index|order)\.?$/i.test(heading)) &&
      !recurs(cells)
    )
  })
}

/** The column's cells, in one list for each combination of the keys. */
export function cellsByKeys({ cells }: Column, keys: readonly Column[]): string[][] {
  const ofRows = rowKeys(keys)
  return [...Map.groupBy(cells, (_, at) => ofRows[at]).values()]
}

export function isConstant(cells: readonly string[]): boolean {
  return cells.every((cell) => cell === cells[0])
}

/** Whether rows with the same keys have the same cell in this column. */
export function isDeterminedBy(column: Column, keys: readonly Column[]): boolean {
  return cellsByKeys(column, keys).every(isConstant)
}
