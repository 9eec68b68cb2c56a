/**
 * In a log, settings are not written by loops: somebody sets a value, runs some benchmarks, and changes it. Such a column
 * is held for a stretch of rows while the results vary. A count can rest too, so more evidence is needed.
 */
import { isRound, recurs, returns, stretchCount } from './cell-patterns.ts'
import {
  type Context,
  cellsByKeys,
  hasMeasuredDigits,
  isConstant,
  isEvidentResult,
  isNamedResult,
} from './column-context.ts'
import { LIMIT, REPETITIONS } from './headings.ts'
import { columnsWith, rowKeys, type TableColumn } from './table-column.ts'
import { withoutUnit } from './units.ts'
import { BLANK, isNumber } from './written-numbers.ts'

const STRETCH_ROWS_MIN = 3
/** So many different benchmarks hardly have the same large number as their result. */
const SHARING_BENCHMARKS_MIN = 10

export function isHeldSetting(column: TableColumn, context: Context): boolean {
  const { table, keys, isHistory } = context
  const words = withoutUnit(column.name)
  const cells = column.cells.filter((cell) => !BLANK.test(cell))
  if (stretchCount(cells) * STRETCH_ROWS_MIN > cells.length) return false
  // Counts of events fall to zero.
  if (isNamedResult(column) || REPETITIONS.test(words) || cells.some((cell) => Number(cell) === 0))
    return false
  if (!columnsWith('measurement', table).some(isEvidentResult)) return false
  if (cellsByKeys(column, keys).every(isConstant)) return false

  if (LIMIT.test(words)) return true
  if (!isHistory) return isSharedByBenchmarks(column, keys)
  // The file goes back to an earlier value, as it does after an experiment.
  return returns(cells) && cells.every(mayBeTyped) && precedesResults(column, table)
}

/** A column of few short numbers that stands between two settings is one too. Takes the final roles of the others. */
export function isBetweenSettings(column: TableColumn, table: readonly TableColumn[]): boolean {
  const settings = columnsWith('key', table).filter(
    (one) => one.cells.every(isNumber) && precedesResults(one, table),
  )
  return (
    settings.some(({ index }) => index < column.index) &&
    settings.some(({ index }) => index > column.index) &&
    !REPETITIONS.test(withoutUnit(column.name)) &&
    column.cells.every((cell) => BLANK.test(cell) || mayBeTyped(cell))
  )
}

function mayBeTyped(cell: string): boolean {
  return isRound(cell) || /^0\.[1-9]\d$/.test(cell)
}

function precedesResults({ index }: TableColumn, table: readonly TableColumn[]): boolean {
  const first = columnsWith('measurement', table).find(
    (one) => hasMeasuredDigits(one) && !recurs(one.cells),
  )
  return first !== undefined && index < first.index
}

/** Whether the column describes the machine, as the clock rate of its memory does. */
function isSharedByBenchmarks({ cells }: TableColumn, keys: readonly TableColumn[]): boolean {
  if (returns(cells) || !cells.every((cell) => /^\d{3,}$/.test(cell))) return false
  const benchmarksByValue = Map.groupBy(rowKeys(keys), (_, at) => cells[at])
  return [...benchmarksByValue.values()].some((own) => new Set(own).size >= SHARING_BENCHMARKS_MIN)
}
