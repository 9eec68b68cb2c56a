/** What the rules for keys and settings know about a column and its table. */

import { isConstant, isRound, recurs } from './cell-patterns.ts'
import { isHeaded } from './headings.ts'
import { FAILURE } from './rows.ts'
import { runMarks } from './run-labels.ts'
import { sideRank } from './series.ts'
import { type Column, type Role, rowKeys, type TableColumn } from './table-column.ts'
import { isFiller, meaningOf } from './units.ts'
import { isNumber } from './written-numbers.ts'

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

/** Rules under their names. They are tried from top to bottom, and the first that gives a role decides. */
export type Rules<Known> = Record<string, (column: TableColumn, known: Known) => Role | false>

export function roleBy<Known>(
  rules: Rules<Known>,
  column: TableColumn,
  known: Known,
): Role | undefined {
  for (const rule of Object.values(rules)) {
    const role = rule(column, known)
    if (role) return role
  }
  return undefined
}

/** So many different values are more likely to be a clock, a sequence number or a recording than a choice. */
export const CHOICES_MAX = 50

export function isEvidentResult(column: Column): boolean {
  return isNamedResult(column) || hasMeasuredDigits(column)
}

/** Whether the heading has a unit, a direction, a statistic or a side. */
export function isNamedResult(column: Column): boolean {
  const { name, known } = column
  if (known?.role === 'measurement') return true
  if (isHeaded(column, 'statistic') || sideRank(name) !== 0) return true
  const { unit, better } = meaningOf(name)
  if (isHeaded(column, 'amount')) return unit !== undefined && unit.kind !== 'bytes'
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

/** Whether rows with the same keys have the same cell in this column. */
export function isDeterminedBy(column: Column, keys: readonly Column[]): boolean {
  return cellsByKeys(column, keys).every(isConstant)
}

/** A column in which every run failed counts too, because it must not leave the choice to its neighbour. */
export function isNumeric(column: Column): boolean {
  const { name, cells } = column
  if (cells.some(isNumber)) return true
  if (isHeaded(column, 'outcome')) return false
  // `none` below `compression` is a setting.
  const { unit, better } = meaningOf(name)
  if (!unit && !better && cells.every((cell) => /^(?:no|none|null)$/i.test(cell))) return false
  return cells.every((cell) => !/^\d/.test(cell) && FAILURE.test(cell))
}

export function isHeadedAsCounter(column: Column): boolean {
  return column.name === '#' || isHeaded(column, 'counter')
}
