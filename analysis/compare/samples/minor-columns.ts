/** Finds the columns of numbers that are shown only on request. */

import { hasRepeats } from './cell-patterns.ts'
import { isUnixTime, momentsOf } from './dates.ts'
import { isHeaded } from './headings.ts'
import type { Column, TableColumn } from './table-column.ts'
import { meaningOf } from './units.ts'
import { loneNumber } from './written-numbers.ts'

/** A fraction that is the same in so many rows describes the machine or the session. */
const CONSTANT_ROWS_MIN = 20
const DEVIATION_SHARE_MAX = 0.05

export function isMain(column: TableColumn, table: readonly Column[]): boolean {
  return column.role === 'measurement' && !isMinor(column, table)
}

/** Whether a measurement only accompanies the others, as a standard deviation or a constant setting does. */
export function isMinor(column: TableColumn, table: readonly Column[]): boolean {
  if (column.known?.role === 'measurement' || column.decidedBy === 'other file') return false
  if (isUnheadedDeviation(column, table) || isUnheadedClock(column, table)) return true
  const { name, words, cells } = column
  if (
    (isHeaded(column, 'spread') && !name.includes('std::')) ||
    isHeaded(column, 'repetitions') ||
    (words === 'delta' && cells.some((cell) => /^[+-]/.test(cell)))
  )
    return true
  const isPercentage = /%|pct|percent/i.test(name) || cells.some((cell) => cell.endsWith('%'))
  if (isPercentage && isHeaded(column, 'derived')) return true
  const { unit, better } = meaningOf(name)
  // `max_rss` is no detail of `mean_load`.
  const isCentre = (other: Column): boolean =>
    isHeaded(other, 'centre') &&
    meaningOf(other.name).unit?.kind === unit?.kind &&
    isHeaded(other, 'memory') === isHeaded(column, 'memory')
  const isSumOfRepetitions = words === 'total' && table.some((one) => isHeaded(one, 'repetitions'))
  if ((isHeaded(column, 'extreme') || isSumOfRepetitions) && table.some(isCentre)) return true
  const isConstant =
    cells.length > 1 &&
    new Set(cells).size === 1 &&
    (/^\d+$/.test(cells[0] ?? '') || (unit === undefined && cells.length >= CONSTANT_ROWS_MIN))
  return (
    (isHeaded(column, 'setting') && unit?.kind !== 'seconds') ||
    (isConstant && (better === undefined || /^[a-z]$/.test(words) || isHeaded(column, 'amount')))
  )
}

/** The last cell of `merge,12.6 µs,0.24 µs`, in a summary with one row for each benchmark. */
function isUnheadedDeviation({ heading, index, cells }: Column, table: readonly Column[]): boolean {
  if (heading !== undefined || index < 2 || index !== table.length - 1) return false
  const names = table[0]?.cells ?? []
  if (hasRepeats(names) || names.some((name) => /\d$/.test(name))) return false
  return cells.every((cell, at) => {
    const [deviation, mean] = [cell, table[index - 1]?.cells[at] ?? ''].map(loneNumber)
    if (deviation?.unit?.kind !== 'seconds' || deviation.unit.name !== mean?.unit?.name)
      return false
    return deviation.value < DEVIATION_SHARE_MAX * mean.value
  })
}

/** Unix times that fall on the dates beside them, in at least one row. */
function isUnheadedClock({ heading, cells }: Column, table: readonly Column[]): boolean {
  if (heading !== undefined || !cells.every(isUnixTime)) return false
  const moments = momentsOf(cells) ?? []
  return table.some((other) => moments.some(({ day }, at) => other.cells[at]?.startsWith(day)))
}
