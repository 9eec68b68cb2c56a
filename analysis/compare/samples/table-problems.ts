/** Why text that splits into rows and columns is still not one table of measurements. */

import { isConstant } from './cell-patterns.ts'
import { type Row, splitRows } from './cells.ts'
import { isNamedResult } from './column-context.ts'
import { widthFault } from './row-faults.ts'
import type { Rows } from './rows.ts'
import { quoted } from './series.ts'
import { columnsWith, isMost, type TableColumn } from './table-column.ts'
import { foreignHeaderLine } from './table-sections.ts'
import type { Table } from './table-series.ts'
import { isNumber, isOrdinaryNumber } from './written-numbers.ts'

const LABELLED_TIME = /^[\p{L}\w]+[=:<][\d.]+ ?[nuµm]?s\b/u
const SENTENCE_WORDS_MIN = 4
/** Enough for a verdict, however many other messages stand between them. */
const TIMES_MIN = 5

/** In a program's messages, such as those of ping, the numbers that stand alone are only part of the wording. */
export function labelledTimesProblem({ rows, delimiter }: Rows): string | undefined {
  if (delimiter !== ' ' && delimiter !== undefined) return undefined
  // On Windows, no number stands alone in such a line, so it was not split.
  const split = delimiter
    ? rows
    : rows.flatMap(({ text }) => (/[=:<]/.test(text) ? splitRows(text, ' ') : []))
  const timed = split.filter(({ cells }) => cells.some((cell) => LABELLED_TIME.test(cell)))
  const loneNumbers = timed.map(({ cells }) => cells.filter(isOrdinaryNumber).join())
  if (timed.length < 2 || !isConstant(loneNumbers)) return undefined
  const cell = timed[0]?.cells.find((one) => LABELLED_TIME.test(one)) ?? ''
  return `it is not a table of measurements: its times stand inside text, as in "${quoted(cell)}". Extract them: grep -oE '[=:<][0-9.]+ ?[nuµm]?s' FILE | cut -c2-`
}

/** A log splits at its spaces too. Its numbers are part of a date, or stand in few of its lines. */
export function logProblem({ delimiter, rows, columns, name }: Table): string | undefined {
  if (delimiter !== ' ' || name !== undefined) return undefined
  const isSentence = ({ cells }: Row): boolean =>
    cells.filter((cell) => !isNumber(cell)).length >= SENTENCE_WORDS_MIN
  const whole = rows.filter((row) => !widthFault(row, columns))
  const isMeasured = (column: TableColumn): boolean => {
    const numbers = whole.map(({ cells }) => cells[column.index] ?? '').filter(isNumber)
    if (numbers.filter((cell) => /\d ?[nuµm]?s$/.test(cell)).length >= TIMES_MIN) return true
    if (isNamedResult(column)) return whole.length > rows.length / 2
    const isDay = isConstant(numbers) && /^\d\d?$/.test(numbers[0] ?? '')
    const isClock = numbers.every((cell) => /^(?!00)\d\d:\d\d:/.test(cell))
    return numbers.length > rows.length / 2 && !isDay && !isClock
  }
  if (!isMost(rows, isSentence) || columnsWith('measurement', columns).some(isMeasured))
    return undefined
  return 'it is not a table of measurements: its lines are messages, without a measured number in the same place. Write one number per line'
}

export function severalTablesProblem({ columns, header, rows }: Table): string | undefined {
  const [first, ...others] = columns
  if (first?.role === 'key' && others.some(({ name }) => name === first.name))
    return `it has two columns called ${quoted(first.name)}. If it has tables side by side, save each in its own file`
  const line = header && foreignHeaderLine({ header, rows })
  if (!line) return undefined
  return `line ${line} begins a table with other headings. Save each kind of table in its own file`
}
