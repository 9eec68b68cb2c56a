/** A line such as `3984,1` is one number with a decimal comma, or a row of two. The file often cannot say which. */
import { isLostValue, type Rows } from './rows.ts'
import type { SeriesChoice } from './series.ts'
import { decimalMarkOf } from './written-numbers.ts'

/** No cell of a table is written `05`. */
const CELL = '-?(?:0|[1-9]\\d*)(?:\\.\\d+)?'
const ROW = new RegExp(`^${CELL}(?:,${CELL})+$`)

/** The lines of a list, if each of its numbers could be a row of a table. Otherwise empty. */
export function possibleRows({ delimiter, rows }: Rows): string[] {
  if (delimiter !== undefined) return []
  const lines = rows
    .map(({ text }) => text)
    .filter((text) => /^-?\d(?:.*\d)?$/.test(text) && !isLostValue(text))
  const width = lines[0]?.split(',').length
  return lines.every((line) => ROW.test(line) && line.split(',').length === width) ? lines : []
}

/** Whether the user has asked for a column. `#1` is the list itself, as it is in any other. */
export function asksForColumns({ name = '', by = 'none' }: SeriesChoice): boolean {
  return by !== 'none' || /^(?:column \d|[2-9])$/.test(name)
}

/** A clause of the layout line. */
export function commaNote(lines: readonly string[]): string {
  const reading = decimalMarkOf(lines) === ',' ? 'a decimal comma' : 'separated thousands'
  return `reading ${lines[0]} as one number with ${reading}; if the commas divide columns, choose one, as in FILE#2`
}
