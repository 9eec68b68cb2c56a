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
  hasRepeats,
  isBalanced,
  isConstant,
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
  isDeterminedBy,
  isHeadedAsCounter,
  isNamedResult,
  isTimeline,
  type Rules,
  roleBy,
} from './column-context.ts'
import { isHeaded } from './headings.ts'
import { isBetweenSettings } from './held-settings.ts'
import { isMain } from './minor-columns.ts'
import { isSetting } from './numeric-settings.ts'
import { FAILURE, isCounter } from './rows.ts'
import {
  changesWithEachRun,
  isOneRun,
  isOneSession,
  isUpgradedTool,
  spansTime,
} from './run-labels.ts'
import { SERIES_MAX, type SeriesChoice } from './series.ts'
import {
  type Column,
  columnsWith,
  hasRole,
  isMost,
  type Role,
  type TableColumn,
} from './table-column.ts'
import { meaningOf, withoutUnit } from './units.ts'
import { isNumber } from './written-numbers.ts'

const OUTPUT_CELL =
  /^[+-]?\d|^[{[]|^$|^(?:true|false|yes|no|ok|pass(?:ed)?|(?:un)?sat|better|worse|keep|discard|skip)$/i

/** Whether a column of words says what was measured. If no rule applies, it is a remark on each run. */
const WORDS: Rules<Context> = {
  'a parameter': ({ words }, context) => words.startsWith('param') && !isTimeline(context) && 'key',
  'a column that is mostly empty, or was added to a history later': (column, { table }) => {
    const { cells } = column
    const blanks = cells.filter((cell) => cell === '').length
    const isLate = blanks > 1 && !isHeaded(column, 'name') && !cells.slice(0, blanks).some(Boolean)
    return (blanks > cells.length / 2 || (isLate && hasRole('date', table))) && 'note'
  },
  'numbered names, such as Q1 and Q2': (column, context) =>
    isSerial(column.cells) && keyIf(!areRuns(column, context)),
  'the heading of a name or a setting': (column, context) =>
    (isHeaded(column, 'name') || (isHeaded(column, 'setting') && !isTimeline(context))) && 'key',
  'a platform': (column) =>
    isHeaded(column, 'platform') && column.cells.some((cell) => /^\p{L}/u.test(cell)) && 'key',
  'remarks, unless the heading names a variant': (column, context) =>
    !isHeaded(column, 'variant') && (roleBy(REMARKS, column, context) ?? false),
  'names that recur': (column) => recurs(namesIn(column)) && 'key',
  'rows that each have their own day, commit or number': (column, context) => {
    const mayBeSuite = !context.isHistory && context.isLeading && column.cells.length < CHOICES_MAX
    const table = context.table.filter((one) => !(mayBeSuite && isOneSession(one)))
    if (!isTimeline({ ...context, table })) return false
    return keyIf(isHeaded(column, 'variant') && hasRepeats(namesIn(column)))
  },
  'a name that is repeated': (column) => hasRepeats(namesIn(column)) && 'key',
  'names before results that are too far apart to be runs': (_, { table, isLeading }) =>
    isLeading &&
    columnsWith('measurement', table).some((one) => isSpreadWidely(one.cells)) &&
    'key',
  'names that never recur in a dated history': (column, { table, isHistory }) => {
    if (!isHistory || !hasRole('date', table) || isOneRun(table)) return false
    return keyIf(isHeaded(column, 'variant') && !spansTime(table))
  },
  'the heading of a variant': (column) => isHeaded(column, 'variant') && 'key',
  'the heading of a host': (column) => isHeaded(column, 'source') && 'note',
  'a short list of words before the results': ({ cells }, { isLeading }) =>
    isLeading && cells.length < CHOICES_MAX && areWords(cells) && 'key',
}

const REMARKS: Rules<Context> = {
  'the machines of one fleet, with similar results': ({ cells }, { result }) =>
    result !== undefined && areHosts(cells) && areAlike(result.cells) && 'note',
  'outputs such as 3/4 or true, unless every benchmark ran with each': (column, context) => {
    const values = [...new Set(column.cells)]
    const outputs = values.filter((cell) => OUTPUT_CELL.test(cell) || FAILURE.test(cell))
    if (context.isLeading || outputs.length <= 0.75 * values.length) return false
    return keyIf(recurs(column.cells) && cellsByKeys(column, context.keys).every(isBalanced))
  },
  'the log of each run, or the version of its compiler': (column, { table, isHistory }) =>
    isHistory && (changesWithEachRun(column, table) || isUpgradedTool(column, table)) && 'note',
  'words that change about as often as the commit': (column, { table, isHistory }) => {
    if (!isHistory || recurs(namesIn(column))) return false
    const few = Math.max(2, new Set(column.cells).size / 2)
    return columnsWith('revision', table).some(({ cells }) => new Set(cells).size > few) && 'note'
  },
}

/** Takes the roles that the columns have by themselves, and revises them from left to right. */
export function withKeys(
  columns: readonly TableColumn[],
  { isHistory = false, keyHeadings = [] }: SeriesChoice,
): TableColumn[] {
  const table = [...columns]
  const main = columns.filter((one) => isMain(one, columns))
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
function describesValue(column: TableColumn): boolean {
  const { role, cells } = column
  const isDetail = isHeaded(column, 'statistic', 'spread', 'repetitions', 'extreme')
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
  return keys.some((key) =>
    key.index < column.index
      ? key.cells.every(isNumber) && column.words === `total ${key.words.split(' ').at(-1)}`
      : key.index < firstMeasured && !cellsByKeys(key, earlier).some(isConstant),
  )
}

function roleOf(column: TableColumn, context: Context): Role {
  const { role, cells, index } = column
  if (role === 'key' && !context.isLeading && !isHeaded(column, 'name') && areOutcomes(cells))
    return 'outcome'
  if (role === 'key') return roleBy(WORDS, column, context) ?? 'note'
  // Beside a commit, a `hash` after the results is that of the output.
  const isLateHash = !context.isLeading && /^(?:(?!git|commit)\w+ )?hash$/.test(column.words)
  const isEarlierCommit = (one: Column): boolean =>
    one.index < index && /commit|sha\b/i.test(one.name)
  if (role === 'revision' && isLateHash && context.table.some(isEarlierCommit)) return 'note'
  if (role !== 'measurement') return hidesNames(column, context) ? 'key' : role
  if (columnsWith('measurement', context.table).length === 1 || isConstant(cells)) return role
  if (countsRuns(column, context)) return 'counter'
  if (isSetting(column, context)) return 'key'
  return isClock(column, context.table) ? 'counter' : role
}

/** Start times rise from row to row, unlike the latencies beside them. They may begin again, as for each prober. */
function isClock(column: TableColumn, table: readonly TableColumn[]): boolean {
  const { index, name, heading, cells } = column
  if (isHeaded(column, 'latency') || cells.length < CHOICES_MAX) return false
  const unordered = columnsWith('measurement', table).filter((one) => !mostlyRises(one.cells))
  const isBesideLatency = unordered.some((one) => isHeaded(one, 'latency'))
  if (isBesideLatency && isHeaded(column, 'sinceStart') && mostlyRises(cells)) return true
  if ((index > 0 && !isHeaded(column, 'clock')) || new Set(cells).size < CHOICES_MAX) return false
  const isUnnamed = heading === undefined || /^(?:start|end)$/i.test(name)
  const isBesideTime =
    isBesideLatency || unordered.some((one) => meaningOf(one.name).unit?.kind === 'seconds')
  return isRising(cells) || ((isUnnamed || isBesideTime) && mostlyRises(cells))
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
    isHeaded(column, 'inputNumber') &&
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
    !isHeadedAsCounter(column) &&
    !areRuns(column, { ...context, keys: columnsWith('key', context.table) })
  )
}

/** Whether the numbers 1, 2, 3 start again for each benchmark, below a heading that is not known. */
function countsRuns(column: TableColumn, context: Context): boolean {
  if (!context.isLeading || !context.result || isNamedResult(column)) return false
  if (isHeaded(column, 'setting', 'amount', 'stage', 'variant')) return false
  return (
    isLooped(column.cells) &&
    cellsByKeys(column, context.keys).every(isCounter) &&
    areRuns(column, context)
  )
}

/** Whether rows that are numbered, as 1, 2, 3 or as Q1, Q2, Q3, are runs. Unless a word says so, their results must show it. */
function areRuns(column: TableColumn, context: Context): boolean {
  const { keys, result, isHistory } = context
  const { words, cells } = column
  const stem = { words: withoutUnit(cells[0]?.replace(/\d+/, '') ?? '') }
  if (isHistory || !result) return true
  if ([column, stem].some((one) => isHeaded(one, 'source', 'counter', 'clock'))) return true
  const countsInputs = /^number of (?!(?:the )?(?:run|trial|test|iter|rep|sample))/.test(words)
  if (countsInputs && cells.length <= SERIES_MAX) return false
  if (new Set(column.cells).size >= CHOICES_MAX)
    return !(isHeaded(column, 'amount') && isRising(result.cells)) && !isLongSweep(column, context)
  const isKnownKey = isHeaded(column, 'name', 'amount', 'variant')
  // These can also number the runs.
  if (isKnownKey && !/^(?:n|num|name|test)$/.test(words)) return false
  return isMost(cellsByKeys(result, keys), areAlike)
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

function keyIf(namesSeries: boolean): Role {
  return namesSeries ? 'key' : 'note'
}

function namesIn({ cells }: Column): string[] {
  return cells.filter((cell) => cell !== '-' && cell !== '?')
}
