/**
 * Finds the settings in a log of experiments, which keep one value for several rows while the results vary. A measured
 * count can also stay constant for a while, so each rule needs further evidence.
 */
import { sum } from 'simple-statistics'
import { isConstant, isRound, recurs, returns, stretchCount } from './cell-patterns.ts'
import {
  type Context,
  cellsByKeys,
  hasMeasuredDigits,
  isDeterminedBy,
  isEvidentResult,
  isNamedResult,
} from './column-context.ts'
import { isHeaded } from './headings.ts'
import { judgesAttempts, runMarks } from './run-labels.ts'
import { columnsWith, rowKeys, type TableColumn } from './table-column.ts'
import { BLANK, isNumber } from './written-numbers.ts'

const HELD_ROWS_MIN = 3
/** So many different benchmarks hardly have the same large number as their result. */
const SHARING_BENCHMARKS_MIN = 10

export function isHeldSetting(column: TableColumn, context: Context): boolean {
  const { table, keys, isHistory } = context
  const cells = column.cells.filter((cell) => !BLANK.test(cell))
  if (stretchCount(cells) * HELD_ROWS_MIN > cells.length) return false
  // Counts of events fall to zero.
  if (
    isNamedResult(column) ||
    isHeaded(column, 'repetitions') ||
    cells.some((cell) => Number(cell) === 0)
  )
    return false
  if (!columnsWith('measurement', table).some(isEvidentResult)) return false
  if (isDeterminedBy(column, keys)) return false

  if (!isHistory) return isSharedByBenchmarks(column, keys)
  if (followsProgram(column, table, keys)) return false
  if (isHeaded(column, 'limit')) return true
  // The file goes back to an earlier value, as it does after an experiment.
  return returns(cells) && cells.every(mayBeTyped) && precedesResults(column, table)
}

/**
 * Whether a column of a history changes only now and then, from one commit or day to the next. It is then part of the
 * program's course, and dividing the rows by it would hide the step that came with it.
 */
export function followsProgram(
  column: TableColumn,
  table: readonly TableColumn[],
  keys: readonly TableColumn[],
): boolean {
  if (table.some(judgesAttempts)) return false
  const marks = table
    .filter((one) => runMarks(one).length > 0)
    .map((one) => ({ ...one, cells: runMarks(one) }))
  // Without dates and commits, each row of a benchmark is a run.
  const runs =
    marks.length > 0 ? cellsByKeys(column, [...keys, ...marks]) : column.cells.map((cell) => [cell])
  const stretches = sum(cellsByKeys(column, keys).map(stretchCount))
  return runs.every(isConstant) && stretches * HELD_ROWS_MIN <= runs.length
}

/** A column of few short numbers that stands between two settings is one too. Takes the final roles of the others. */
export function isBetweenSettings(column: TableColumn, table: readonly TableColumn[]): boolean {
  const settings = columnsWith('key', table).filter(
    (one) => one.cells.every(isNumber) && precedesResults(one, table),
  )
  return (
    settings.some(({ index }) => index < column.index) &&
    settings.some(({ index }) => index > column.index) &&
    !isHeaded(column, 'repetitions') &&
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
