/**
 * Decides which columns divide a table's rows into series.
 *
 * Tables put what was chosen before what was measured. So before the first result a column divides the rows unless
 * something shows that they are runs, and after it a column of numbers needs evidence to divide them. The errors are not
 * equal: a wrong division gives "too few runs", but wrong pooling gives a false verdict.
 */

import {
  areAlike,
  areHosts,
  areWords,
  growsSteeply,
  isBalanced,
  isLooped,
  isRising,
  isSerial,
  isSpreadWidely,
  mostlyRises,
  recurs,
} from './cell-patterns.ts'
import {
  CHOICES_MAX,
  type Context,
  cellsByKeys,
  hasMeasuredDigits,
  isConstant,
  isDeterminedBy,
  isNamedResult,
  isTimeline,
} from './column-context.ts'
import {
  AMOUNT,
  CLOCK,
  COUNTER,
  EXTREME,
  INPUT_NUMBER,
  PLATFORM,
  REPETITIONS,
  SETTING,
  SOURCE,
  SPREAD,
  STAGE,
  STATISTIC,
  VARIANT,
} from './headings.ts'
import { isBetweenSettings } from './held-settings.ts'
import { isMinor } from './minor-columns.ts'
import { isSetting } from './numeric-settings.ts'
import { type Column, FAILURE, isCounter } from './rows.ts'
import {
  changesWithEachRun,
  isOneRun,
  isOneSession,
  isUpgradedTool,
  spansTime,
} from './run-labels.ts'
import { SERIES_MAX, type SeriesChoice } from './series.ts'
import { columnsWith, isNameColumn, type Role, type TableColumn } from './table-column.ts'
import { meaningOf, withoutUnit } from './units.ts'
import { isNumber } from './written-numbers.ts'

const VERDICT_CELL =
  /^(?:true|false|yes|no|ok|pass(?:ed)?|(?:un)?sat|better|worse|keep|discard|skip)$/i

/** Takes the roles that the columns have by themselves, and revises them from left to right. */
export function withKeys(
  columns: readonly TableColumn[],
  { isHistory = false, keyHeadings = [] }: SeriesChoice,
): TableColumn[] {
  const table = [...columns]
  const main = columnsWith('measurement', columns).filter((one) => !isMinor(one, columns))
  // The clearest come first, and the last column of numbers is a result for lack of another.
  const results = [
    ...main.filter(isNamedResult),
    ...main.filter(hasMeasuredDigits),
    ...main.slice(-1),
  ]
  const isLongForm =
    !isHistory &&
    main.some(({ name }) => /^value$/i.test(name)) &&
    columnsWith('key', columns).some(({ name }) => /^(?:unit|metric)$/i.test(name))
  let isLeading = true
  for (const column of columns) {
    const { index, name, cells } = column
    const keys = columnsWith('key', table).filter(
      (one) => one.index < index || (one.index > index && isLooped(one.cells)),
    )
    const result = results.find((one) => one.index > index)
    const isKey = keyHeadings.includes(name) || (isLongForm && describesValue(column))
    const role =
      column.known?.role ??
      (isKey ? 'key' : roleOf(column, { table, isHistory, isLeading, keys, result }))
    table[index] = { ...column, role }
    // Recurring whole numbers below an unknown heading do not show that the results have begun, and nor does a constant.
    if (isLeading && role === 'measurement' && main.includes(column))
      isLeading =
        result !== undefined && (isConstant(cells) || (recurs(cells) && !results.includes(column)))
  }
  return withEnclosedSettings(table, results)
}

/** Where each row has one `value` and says what that is, the other recurring columns are its settings. */
function describesValue({ role, name, cells }: TableColumn): boolean {
  const isDetail = [STATISTIC, SPREAD, REPETITIONS, EXTREME].some((one) =>
    one.test(withoutUnit(name)),
  )
  const hasFewValues = new Set(cells).size <= cells.length / 10
  const mayCountRuns = isCounter([...new Set(cells)])
  return (role === 'measurement' || role === 'key') && hasFewValues && !isDetail && !mayCountRuns
}

/** `height` in `width,height,samples,time` divides nothing. But it stands before another setting, and is fixed for each benchmark. */
function withEnclosedSettings(
  table: readonly TableColumn[],
  results: readonly Column[],
): TableColumn[] {
  const firstResult = Math.min(...results.map(({ index }) => index))
  const keys = columnsWith('key', table)
  const lastKey =
    keys.findLast(({ index, cells }) => index < firstResult && cells.every(isNumber))?.index ?? 0
  const isFixed = (column: TableColumn): boolean =>
    (column.index < lastKey || describesInput(column, keys, results)) &&
    isDeterminedBy(column, keys)
  const isEnclosed = (column: TableColumn): boolean =>
    column.role === 'measurement' &&
    !column.known &&
    !isConstant(column.cells) &&
    recurs(column.cells) &&
    (isFixed(column) || isBetweenSettings(column, table))
  return table.map((column) => (isEnclosed(column) ? { ...column, role: 'key' } : column))
}

/**
 * `bytes` in `file,bytes,compiler,time` is the same for every compiler, and `total_points` follows from `n_points`. Other
 * counts that never vary stay measurements, because the next version of the program may change them.
 */
function describesInput(
  column: TableColumn,
  keys: readonly TableColumn[],
  results: readonly Column[],
): boolean {
  const firstMeasured = Math.min(
    ...results.filter((one) => !recurs(one.cells)).map(({ index }) => index),
  )
  if (!Number.isFinite(firstMeasured) || column.index > firstMeasured || hasMeasuredDigits(column))
    return false
  if (isNamedResult(column) && meaningOf(column.name).unit?.kind !== 'bytes') return false
  const earlier = keys.filter(({ index }) => index < column.index)
  if (!isDeterminedBy(column, earlier)) return false
  const words = withoutUnit(column.name)
  return keys.some((key) =>
    key.index < column.index
      ? key.cells.every(isNumber) && words === `total ${withoutUnit(key.name).split(' ').at(-1)}`
      : key.index < firstMeasured && !cellsByKeys(key, earlier).some(isConstant),
  )
}

function roleOf(column: TableColumn, context: Context): Role {
  const { role, cells, index, name } = column
  if (role === 'key' && !context.isLeading && !isNameColumn(column) && areOutcomes(cells))
    return 'outcome'
  if (role === 'key') return namesSeries(column, context) ? 'key' : 'note'
  // Beside a commit, a `hash` after the results is that of the output.
  if (
    role === 'revision' &&
    !context.isLeading &&
    /^(?:(?!git|commit)\w+ )?hash$/.test(withoutUnit(name))
  )
    return context.table.slice(0, index).some((one) => /commit|sha\b/i.test(one.name))
      ? 'note'
      : role
  if (role !== 'measurement') return hidesNames(column, context) ? 'key' : role
  if (columnsWith('measurement', context.table).length === 1 || isConstant(cells)) return role
  if (countsRuns(column, context)) return 'counter'
  if (isSetting(column, context)) return 'key'
  const mayBeClock = index === 0 || CLOCK.test(withoutUnit(name))
  if (!mayBeClock || new Set(cells).size < CHOICES_MAX) return role
  const isUnnamed = column.heading === undefined || /^(?:start|end)$/i.test(name)
  return isRising(cells) || (isUnnamed && mostlyRises(cells)) ? 'counter' : role
}

/** Whether the cells are `ok` and failures, which must not be pooled unnoticed. */
function areOutcomes(cells: readonly string[]): boolean {
  const others = cells.filter((cell) => !/^(?:ok|pass(?:ed)?|success)$/i.test(cell))
  return others.length < cells.length && others.every((cell) => FAILURE.test(cell))
}

/** Whether a column that seems to name or number the runs has benchmarks instead, as `parse` and `emit` below `id`. */
function hidesNames(column: TableColumn, context: Context): boolean {
  const { role, name, cells, index, heading } = column
  if (context.isHistory || !context.isLeading) return false
  if (index === 0 && /^description$/i.test(name)) return !isSerial(cells)
  if (
    INPUT_NUMBER.test(withoutUnit(name)) &&
    context.result &&
    new Set(cells).size < CHOICES_MAX &&
    !areAlike(context.result.cells)
  )
    return true
  const mayName = role === 'counter' || role === 'revision' || /^description$/i.test(name)
  if (mayName && (index === 0 || recurs(cells)) && !isSerial(cells) && areWords(cells)) return true
  // Beside a name for each row, the numbers 1, 2, 3 are only their order, so every key counts here.
  return (
    role === 'counter' &&
    (heading !== undefined || isLongSweep(column, context)) &&
    name !== '#' &&
    !COUNTER.test(withoutUnit(name)) &&
    !areRuns(column, { ...context, keys: columnsWith('key', context.table) })
  )
}

/** Whether the numbers 1, 2, 3 start again for each benchmark, below a heading that is not known. */
function countsRuns(column: TableColumn, context: Context): boolean {
  const { name, cells } = column
  const words = withoutUnit(name)
  if (!context.isLeading || !context.result || isNamedResult(column)) return false
  if ([SETTING, AMOUNT, STAGE, VARIANT].some((one) => one.test(words))) return false
  return (
    isLooped(cells) &&
    cellsByKeys(column, context.keys).every(isCounter) &&
    areRuns(column, context)
  )
}

/** Whether rows that are numbered, as 1, 2, 3 or as Q1, Q2, Q3, are runs. Unless a word says so, their results must show it. */
function areRuns(column: TableColumn, context: Context): boolean {
  const { keys, result, isHistory } = context
  const words = withoutUnit(column.name)
  const stem = withoutUnit(column.cells[0]?.replace(/\d+/, '') ?? '')
  if (
    isHistory ||
    !result ||
    [words, stem].some((one) => SOURCE.test(one) || COUNTER.test(one) || CLOCK.test(one))
  )
    return true
  if (
    /^number of (?!(?:the )?(?:run|trial|test|iter|rep|sample))/.test(words) &&
    column.cells.length <= SERIES_MAX
  )
    return false
  if (new Set(column.cells).size >= CHOICES_MAX)
    return !(AMOUNT.test(words) && isRising(result.cells)) && !isLongSweep(column, context)
  const isKnownKey = isNameColumn(column) || AMOUNT.test(words) || VARIANT.test(words)
  // These can also number the runs.
  if (isKnownKey && !/^(?:n|num|name|test)$/.test(words)) return false
  const groups = cellsByKeys(result, keys)
  return groups.filter(areAlike).length > groups.length / 2
}

/** Whether many numbered rows are sizes of an input, because the result grows with them. */
function isLongSweep({ cells: { length } }: Column, { result }: Context): boolean {
  return (
    length >= CHOICES_MAX &&
    length <= SERIES_MAX &&
    result !== undefined &&
    growsSteeply(result.cells)
  )
}

/** Whether a column of words says what was measured, and is no remark on a run. */
function namesSeries(column: TableColumn, context: Context): boolean {
  const { table, isLeading, keys, result } = context
  const { cells } = column
  const words = withoutUnit(column.name)
  if (words.startsWith('param') && !isTimeline(context)) return true
  const hasDates = columnsWith('date', table).length > 0
  const blanks = cells.filter((cell) => cell === '').length
  const wasAddedLater =
    blanks > 1 && !isNameColumn(column) && cells.slice(0, blanks).every((cell) => cell === '')
  if (blanks > cells.length / 2 || (wasAddedLater && hasDates)) return false
  if (isSerial(cells)) return !areRuns(column, context)
  if (isNameColumn(column) || (SETTING.test(words) && !isTimeline(context))) return true
  if (PLATFORM.test(words) && cells.some((cell) => /^\p{L}/u.test(cell))) return true
  const isVariant = VARIANT.test(words)
  if (!isVariant && result && areHosts(cells) && areAlike(result.cells)) return false
  // After the results, `3/4`, `1.5x` and `true` are results too, unless every benchmark ran with each of them.
  const isOutput = (cell: string): boolean =>
    /^[+-]?\d|^[{[]|^$/.test(cell) || VERDICT_CELL.test(cell) || FAILURE.test(cell)
  const values = [...new Set(cells)]
  if (!isLeading && !isVariant && values.filter(isOutput).length > 0.75 * values.length)
    return recurs(cells) && cellsByKeys(column, keys).every(isBalanced)
  if (
    context.isHistory &&
    !isVariant &&
    (changesWithEachRun(column, table) || isUpgradedTool(column, table))
  )
    return false
  const filled = cells.filter((cell) => cell !== '-' && cell !== '?')
  if (recurs(filled)) return true
  const hasManyRevisions = columnsWith('revision', table).some(
    (one) => new Set(one.cells).size > Math.max(2, values.length / 2),
  )
  if (context.isHistory && !isVariant && hasManyRevisions) return false
  const hasRepeats = new Set(filled).size < filled.length
  const mayBeSuite = !context.isHistory && isLeading && cells.length < CHOICES_MAX
  const marking = mayBeSuite ? table.filter((one) => !isOneSession(one)) : table
  if (isTimeline({ ...context, table: marking })) return isVariant && hasRepeats
  if (
    hasRepeats ||
    (isLeading && columnsWith('measurement', table).some((one) => isSpreadWidely(one.cells)))
  )
    return true
  // In a history, a name that never recurs is a remark on its run.
  if (context.isHistory && hasDates && !isOneRun(table)) return isVariant && !spansTime(table)
  return (
    isVariant || (isLeading && cells.length < CHOICES_MAX && !SOURCE.test(words) && areWords(cells))
  )
}
