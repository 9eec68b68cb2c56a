/** Reads the columns that describe a row instead of measuring it: which run it is, of what, and whether it succeeded. */
import type { Row } from './cells.ts'
import { type Column, FAILURE, isCounter } from './rows.ts'
import { type Problems, quoted, type SeriesChoice } from './series.ts'
import { isNumber } from './written-numbers.ts'

/** Columns that say which run a row is, or when it was. */
const IDENTIFIER =
  /^(?:#|no\.?|nr|id|i|idx|index|run|trial|iter(?:ation)?|rep(?:etition)?|round|sample|seq|seed|build|commit|sha|date|timestamp|ts|epoch)(?:[ _-]?(?:id|no|nr|num(?:ber)?|#))?$/i
const DATE = /^\d{1,4}[-/.]\d{1,2}[-/.]\d{1,4}|^\d\d?:\d\d/
const OUTCOME =
  /^(?:status|result|outcome|ok|success|passed|errors?|failed|exit[ _]?(?:code)?|rc)$/i
const SUCCESS =
  /^(?:|0|2\d\d|ok|true|false|yes|no|none|success(?:ful)?|succeeded|pass(?:ed)?|done|completed?|converged)$/i
const NO_SUCCESS = /^(?:ok|success|passed)=(?:0|false|no)$|^(?:errors?|failed)=(?:true|yes)$/i
const KINDS_SHOWN = 4

/** A column in which every run failed counts too, because it must not leave the choice to its neighbour. */
export function isNumeric({ name, cells }: Column): boolean {
  if (cells.some(isNumber)) return true
  return !OUTCOME.test(name) && cells.every((cell) => !DATE.test(cell) && FAILURE.test(cell))
}

/** Whether a numeric column holds the number, the time or the outcome of each run. */
export function isLabel(column: Column): boolean {
  return OUTCOME.test(column.name) || IDENTIFIER.test(column.name) || isCounter(column.cells)
}

/** Whether both the heading and the cells show that a column only numbers the runs. */
export function isRunNumber({ name, cells }: Column): boolean {
  const isConsecutive = cells.every((cell, at) => Number(cell) === Number(cells[0]) + at)
  return IDENTIFIER.test(name) && cells.length >= 3 && isConsecutive
}

/** Whether a column says which run a row is, or when it was. */
export function isIdentifier({ name, cells }: Column): boolean {
  return IDENTIFIER.test(name) ? !/^seed/i.test(name) : isCounter(cells)
}

/**
 * A column whose few words recur, such as `old` and `new`, or `ok` and `timeout`, divides the rows into kinds. The label
 * may name one of them. Otherwise the rows are a mixture, which is a problem.
 */
export function rowsOfOneKind(
  rows: readonly Row[],
  columns: readonly Column[],
  { label }: SeriesChoice,
  problems: Problems,
): readonly Row[] {
  let kept = rows
  for (const { index, name, cells } of columns) {
    const isWords = !cells.some((cell) => isNumber(cell) || DATE.test(cell))
    if (!OUTCOME.test(name) && (!isWords || IDENTIFIER.test(name))) continue
    const kinds = [...new Set(kept.flatMap((row) => row.cells[index] ?? []))]
    const shown = kinds.slice(0, KINDS_SHOWN).map((one) => quoted(`${name}=${one || 'empty'}`))
    if (kinds.length === 1 && isFailure(name, kinds[0] ?? ''))
      problems.add(`every row has ${shown[0]}`)
    if (kinds.length === 1 || (kinds.length === kept.length && !OUTCOME.test(name))) continue
    if (kinds.length > KINDS_SHOWN) shown.push(`and ${kinds.length - KINDS_SHOWN} more`)
    const kind = kinds.find((one) => one === label)
    if (kind !== undefined) kept = kept.filter((row) => row.cells[index] === kind)
    else problems.add(`its rows differ (${shown.join(', ')}): use one value as the label`)
  }
  return kept
}

/** Whether a cell of an outcome's column says that the run failed. */
function isFailure(name: string, cell: string): boolean {
  if (!OUTCOME.test(name)) return false
  if (NO_SUCCESS.test(`${name}=${cell}`)) return true
  if (/^(?:ok|success|passed|result)$/i.test(name) && isNumber(cell)) return false
  return !SUCCESS.test(cell)
}
