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
const INFINITE = /^\+?inf(?:inity)?$/i
const ZERO = /^0(?:\.0*)?$/
/** Times that can be zero or negative. */
const SIGNED = /\b(?:delta|diff|difference|change|offset|skew|drift|overhead|error|jitter)\b/
/** These are infinite for a perfect output, which is no failed run. */
const SIGNAL_TO_NOISE = /\b(?:p?snr|sqnr|sdr)\b/

/** `inapplicable`: the column does not apply to the row. `gap`: this run of a history did not measure it. */
type Absence = 'inapplicable' | 'gap' | 'failure'

/** Returns a reader of why a row has no value. It gives undefined for a cell that should be a number. */
export function absenceReader(series: SeriesCells): (row: Row) => Absence | undefined {
  const { column, columns, hasTimes, isHistory } = series
  const { words, cells, index } = column
  const mayBePerfect = SIGNAL_TO_NOISE.test(words) && columnsWith('measurement', columns).length > 1
  // `-1` marks a failure only among times that have no other negative number.
  const isSigned =
    SIGNED.test(words) || cells.some((cell) => /^-\d/.test(cell) && !FAILURE_MARKER.test(cell))
  const mayHaveMarkers = columns.length > 1 && (hasTimes || words.endsWith('time')) && !isSigned
  const isGap = isHistory ? gapTest(series) : undefined
  return (row) => {
    const cell = row.cells[index] ?? ''
    if (row.absent?.has(index) || (mayBePerfect && INFINITE.test(cell))) return 'inapplicable'
    if (isGap?.(row)) return 'gap'
    return mayHaveMarkers && FAILURE_MARKER.test(cell) ? 'failure' : undefined
  }
}

/** Over a project's life, not every run measures everything. */
function gapTest({ column, columns, hasTimes }: SeriesCells): (row: Row) => boolean {
  const measurements = columnsWith('measurement', columns)
  const hasOutcomes = hasRole('outcome', columns)
  const recordsEachRun = hasOutcomes || hasRole('revision', columns)
  const isZeroBlank = hasTimes && !SIGNED.test(column.words) && isFarFromZero(column.cells)
  const isZeroRow = ({ cells }: Row): boolean =>
    hasOutcomes &&
    measurements.length > 1 &&
    measurements.every(({ index }) => ZERO.test(cells[index] ?? ''))
  return (row) => {
    const cell = row.cells[column.index] ?? ''
    if (ZERO.test(cell)) return isZeroBlank || isZeroRow(row)
    if (!BLANK.test(cell)) return false
    return recordsEachRun || measurements.some(({ index }) => isNumber(row.cells[index] ?? ''))
  }
}

/** Whether most values are not zero, and those all have three digits or more, so that a zero cannot come from rounding. */
function isFarFromZero(cells: readonly string[]): boolean {
  const others = cells.filter((cell) => isNumber(cell) && !ZERO.test(cell))
  return (
    others.length > cells.length / 2 &&
    others.every((cell) => /^0*[1-9]\d\d/.test(cell.replace(/\.0+$|\./, '')))
  )
}
