/** Recognizes the cells that stand in for a value: those of something that was not measured, and those of a failed run. */

import type { Row } from './cells.ts'
import { columnsWith, hasRole, type TableColumn } from './table-column.ts'
import { BLANK, isNumber } from './written-numbers.ts'

/** One series. The columns have the cells of its rows. */
type SeriesCells = {
  readonly column: TableColumn
  readonly columns: readonly TableColumn[]
  readonly hasTimes: boolean
  readonly isHistory: boolean
}

/** What scripts write for the time of a run that failed. Read as a number, it would be an improvement. */
const FAILURE_MARKER = /^-1(?:000)?(?:\.0*)?$/
const ZERO = /^0(?:\.0*)?$/
/** Times that can be zero or negative. */
const SIGNED = /\b(?:delta|diff|difference|change|offset|skew|drift|overhead|error|jitter)\b/
/** These are infinite for a perfect output, which is no failed run. */
const SIGNAL_TO_NOISE = /\b(?:p?snr|sqnr|sdr)\b/

/** Returns a test for the rows to which the column does not apply. */
export function inapplicableTest({ column, columns }: SeriesCells): (row: Row) => boolean {
  const mayBePerfect =
    SIGNAL_TO_NOISE.test(column.words) && columnsWith('measurement', columns).length > 1
  return ({ absent, cells }) =>
    absent?.has(column.index) ||
    (mayBePerfect && /^\+?inf(?:inity)?$/i.test(cells[column.index] ?? ''))
}

/** Returns a test for the gaps of a history. Over a project's life, not every run measures everything. */
export function gapTest({
  column,
  columns,
  hasTimes,
  isHistory,
}: SeriesCells): (row: Row) => boolean {
  if (!isHistory) return () => false
  const measurements = columnsWith('measurement', columns)
  const hasOutcomes = hasRole('outcome', columns)
  const hasRevisions = hasRole('revision', columns)
  const isZeroBlank = hasTimes && !SIGNED.test(column.words) && isFarFromZero(column.cells)
  const isZeroRow = ({ cells }: Row): boolean =>
    hasOutcomes &&
    measurements.length > 1 &&
    measurements.every(({ index }) => ZERO.test(cells[index] ?? ''))
  return (row) => {
    const cell = row.cells[column.index] ?? ''
    if (ZERO.test(cell)) return isZeroBlank || isZeroRow(row)
    if (!BLANK.test(cell)) return false
    return (
      hasOutcomes ||
      hasRevisions ||
      measurements.some(({ index }) => isNumber(row.cells[index] ?? ''))
    )
  }
}

/** Returns a test for `-1` in a table's column of times that has no other negative number. */
export function failureMarkerTest({
  column,
  columns,
  hasTimes,
}: SeriesCells): (cell: string) => boolean {
  const isSigned =
    SIGNED.test(column.words) ||
    column.cells.some((cell) => /^-\d/.test(cell) && !FAILURE_MARKER.test(cell))
  const mayHaveMarkers =
    columns.length > 1 && (hasTimes || column.words.endsWith('time')) && !isSigned
  return (cell) => mayHaveMarkers && FAILURE_MARKER.test(cell)
}

/** Whether most values are not zero, and those all have three digits or more, so that a zero cannot come from rounding. */
function isFarFromZero(cells: readonly string[]): boolean {
  const others = cells.filter((cell) => isNumber(cell) && !ZERO.test(cell))
  return (
    others.length > cells.length / 2 &&
    others.every((cell) => /^0*[1-9]\d\d/.test(cell.replace(/\.0+$|\./, '')))
  )
}
