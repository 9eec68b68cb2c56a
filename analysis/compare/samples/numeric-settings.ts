/** Decides whether a column of numbers was chosen or measured. `key-columns.ts` explains the model. */

import {
  areAlike,
  hasRepeats,
  isBalanced,
  isConstant,
  isEvenlySpaced,
  isLooped,
  isRising,
  isRound,
  isSpreadWidely,
  recurs,
  returns,
  stretchCount,
} from './cell-patterns.ts'
import {
  CHOICES_MAX,
  type Context,
  cellsByKeys,
  hasMeasuredDigits,
  isDeterminedBy,
  isEvidentResult,
  isNamedResult,
  isTimeline,
  type Rules,
  roleBy,
} from './column-context.ts'
import { isHeaded } from './headings.ts'
import { followsProgram, isHeldSetting } from './held-settings.ts'
import { leavesSinglePoints, spansTime } from './run-labels.ts'
import {
  type Column,
  columnsWith,
  marksRuns,
  type Role,
  rowKeys,
  type TableColumn,
} from './table-column.ts'
import { meaningOf } from './units.ts'
import { BLANK } from './written-numbers.ts'

/** In fewer rows, results are too often balanced by chance. */
const CROSSED_ROWS_MIN = 12
/** A result hardly rests on one round number for so many rows, and then on another. */
const STRETCH_ROWS_MIN = 10

/** `cells` are those of the column that have a value. */
type Numbers = Context & { readonly cells: readonly string[] }

type LeadingNumbers = Numbers & {
  readonly result: TableColumn
  /** The cells are round, unlike the result. */
  readonly areRound: boolean
  /** They are rounder than small counts are by chance, and the result was evidently measured. */
  readonly seemChosen: boolean
}

const ANYWHERE: Rules<Numbers> = {
  'the heading of a setting, unless it is a time such as batch_ms': (column, known) => {
    const isTime = meaningOf(column.name).unit?.kind === 'seconds'
    if (!isHeaded(column, 'setting') || (isTime && !column.words.startsWith('param'))) return false
    return keyIf(recurs(column.cells) || !isTimeline(known) || variesAtOneMoment(column, known))
  },
  'the x value of a plot': ({ words }, { isLeading, result }) =>
    isLeading && words === 'x value' && /^y/i.test(result?.name ?? '') && 'key',
  'a statistic or a constant': (column, { cells }) =>
    (isHeaded(column, 'spread', 'statistic') || isConstant(cells)) && 'measurement',
  'numbers without which different benchmarks would be pooled': (column, known) => {
    if (!known.isLeading || known.isHistory || isEvidentResult(column)) return false
    return (explainsResult(column, known) || completesKeys(column, known)) && 'key'
  },
  'a clock': (column, { cells }) => isHeaded(column, 'clock') && !isLooped(cells) && 'measurement',
  'a value that is held for several rows': (column, known) => isHeldSetting(column, known) && 'key',
}

const BEFORE_RESULTS: Rules<LeadingNumbers> = {
  'numbers that would cut a history into single points': (column, known) => {
    const { table, isHistory, keys, cells } = known
    if (!isHistory || !spansTime(table) || (cells.every(isRound) && returns(cells))) return false
    return leavesSinglePoints([...keys, column]) && !leavesSinglePoints(keys) && 'measurement'
  },
  'the heading of a result, although loss, delay_ms and bytes can be swept': (column, known) => {
    if (!isNamedResult(column)) return false
    const { isHistory, cells, areRound } = known
    if (isHistory || isTimeline(known) || !cells.every(isRound)) return 'measurement'
    if (cells[0]?.endsWith('%')) return keyIf(isLooped(cells) || isSweep(cells))
    const isSize = meaningOf(column.name).unit?.kind === 'bytes'
    return keyIf(areRound && isSpreadWidely(cells) && (isLooped(cells) || isSize))
  },
  'odd decimals, which are chosen only if they come in equal steps': (column, known) => {
    if (!hasMeasuredDigits(column)) return false
    const isOrdered = isLooped(known.cells) || (isSweep(known.cells) && isNamedResult(known.result))
    return keyIf(!isTimeline(known) && isEvenlySpaced(known.cells) && isOrdered)
  },
  'repetitions that the tool chose': (column, { isHistory, areRound, result, keys }) =>
    isHeaded(column, 'repetitions') &&
    (isHistory || !areRound || /\b(?:op|iter)\b/.test(result.words)) &&
    keyIf(isCrossed(column, keys)),
  'numbered stages and variants': (column, { cells, areRound }) =>
    (isHeaded(column, 'stage', 'variant') || column.words === 'part') &&
    keyIf(hasRepeats(cells) || areRound),
  'a result with a step, whose values a history leaves behind': (column, known) => {
    const { table, isHistory, keys, cells, areRound } = known
    if (!isHistory || isHeaded(column, 'amount')) return false
    if (!areRound && !returns(cells)) return 'measurement'
    const changesOverTime = !isDeterminedBy(column, keys) && spansTime(table)
    return changesOverTime && followsProgram(column, table, keys) && 'measurement'
  },
  'in dated or numbered runs, a setting must recur and look deliberate': (column, known) => {
    if (!isTimeline(known)) return false
    const { isHistory, cells, seemChosen, result } = known
    const isAmount = isHeaded(column, 'amount')
    if (!recurs(cells)) return 'measurement'
    if (isHistory) return keyIf(isSpreadWidely(cells) && (isAmount || seemChosen))
    const hasOrderOrEffect = seemChosen && (isRising(cells) || !areAlike(result.cells))
    return !(isAmount || isLooped(cells) || hasOrderOrEffect) && 'measurement'
  },
  'round numbers before a measured result': (_, { seemChosen }) => seemChosen && 'key',
  'sizes that lie far apart, or come from a loop': (column, { cells }) =>
    isHeaded(column, 'amount') && (isSpreadWidely(cells) || isLooped(cells)) && 'key',
  'other whole numbers': (column, known) => keyIf(isPlanned(column, known)),
}

/** Whether a column of numbers was chosen by the user, as the number of threads is. */
export function isSetting(column: TableColumn, context: Context): boolean {
  const { isLeading, result } = context
  const cells = column.cells.filter((cell) => !BLANK.test(cell))
  const role = roleBy(ANYWHERE, column, { ...context, cells })
  if (role) return role === 'key'
  if (!isLeading || !result) return isLateSetting(column, context)
  const areRound = cells.every(isRound) && !result.cells.every(isRound)
  const seemChosen = areRound && isEvidentResult(result) && hasTellingNumber(cells)
  const known = { ...context, cells, result, areRound, seemChosen }
  return roleBy(BEFORE_RESULTS, column, known) === 'key'
}

function keyIf(isChosen: boolean): Role {
  return isChosen ? 'key' : 'measurement'
}

function variesAtOneMoment(column: TableColumn, { table, keys }: Context): boolean {
  return !isDeterminedBy(column, [...keys, ...table.filter(marksRuns)])
}

/** Whether the results are too far apart to be runs of one benchmark, until the rows are divided by this column. */
function explainsResult(column: TableColumn, { keys, result }: Context): boolean {
  if (!result || isHeaded(column, 'repetitions')) return false
  if (column.heading === undefined || !recurs(rowKeys([...keys, column]))) return false
  const alikeShare = (dividing: readonly TableColumn[]): number => {
    const groups = cellsByKeys(result, dividing)
    return groups.filter(areAlike).length / groups.length
  }
  return alikeShare(keys) <= 0.5 && alikeShare([...keys, column]) >= 0.75
}

/** Whether most benchmarks have one row, and this column's few round numbers tell the rows of all others apart. */
function completesKeys(column: TableColumn, { keys, result, cells }: Numbers): boolean {
  if (!result || !recurs(cells) || !cells.every(isRound)) return false
  const groups = cellsByKeys(column, keys)
  const repeated = groups.filter(({ length }) => length > 1)
  return (
    repeated.length > 1 &&
    repeated.length < groups.length / 2 &&
    repeated.every((own) => !hasRepeats(own))
  )
}

/** After the results, numbers are results too, unless their arrangement or their heading shows a choice. */
function isLateSetting(column: TableColumn, { table, keys, isHistory }: Context): boolean {
  const { cells, index } = column
  if (isNamedResult(column)) return false
  if (!isHistory && isCrossed(column, keys)) return true
  const earlier = table.slice(0, index)
  const groups = cellsByKeys(column, keys)
  if (groups.every(isConstant) || !cells.every(isRound)) return false
  if (isHeaded(column, 'stage', 'variant')) return !isHistory && recurs(cells)
  const isChosen =
    hasTellingNumber(cells) &&
    columnsWith('measurement', earlier).some(
      (one) => isEvidentResult(one) && !one.cells.every(isRound),
    )
  if (!isChosen || isHeaded(column, 'repetitions')) return false
  // In a history, a size that changes once is a result with a step. A setting returns.
  if (isHistory)
    return isHeaded(column, 'amount') && groups.every((own) => own[0] !== own[1] && isLooped(own))
  // A time near the resolution of its clock rests on 0.0000 and 0.0001.
  if (cells.some((cell) => /^0\.0{3,}$/.test(cell))) return false
  if (stretchCount(cells) * STRETCH_ROWS_MIN <= cells.length) return true
  if (isHeaded(column, 'amount')) return groups.every(isLooped) || groups.some(isSpreadWidely)
  return groups.every(
    (own) => isSpreadWidely(own) && (isLooped(own) || (own.length > 2 && isSweep(own))),
  )
}

/** Any small count is round, so only other round numbers show a choice, or 2, 4 and 8 without those between. */
function hasTellingNumber(cells: readonly string[]): boolean {
  const isDoubling =
    ['2', '4', '8'].every((one) => cells.includes(one)) &&
    !cells.some((cell) => /^[3567]$/.test(cell))
  return isDoubling || cells.some((cell) => !/^\d$|^1[05]$/.test(cell))
}

/** Whole numbers before the results may also have been counted. This judges them by their arrangement. */
function isPlanned(
  column: TableColumn,
  { table, keys, isHistory, result }: LeadingNumbers,
): boolean {
  const { cells, name } = column
  const groups = cellsByKeys(column, keys)
  // A single letter is a variable, as `P` is for the number of processes.
  const isVariable = /^[a-z]$/i.test(name) && isNamedResult(result) && cells.every(isRound)
  // Other constants only describe each benchmark. A comparison measures them, because the other file may have other values.
  if (groups.every(isConstant))
    return isVariable || (isHistory && recurs(cells) && isSpreadWidely(cells))
  // The rows are told apart without it, so it changes from run to run.
  const marks = table.filter((one) => marksRuns(one) && recurs(one.cells))
  if (isDeterminedBy(column, [...keys, ...marks])) return false

  const isWide = groups.some(isSpreadWidely)
  // Without an evident result, each column may be a benchmark.
  if (!isEvidentResult(result))
    return isWide && (isLooped(cells) || (groups.every(isSweep) && isSpreadWidely(result.cells)))
  if (isLooped(cells) || isCrossed(column, keys) || groups.some(isLongLoop)) return true
  if (isHeaded(column, 'amount') && recurs(rowKeys([...keys, column]))) return true
  if (
    groups.every(isSweep) &&
    (isEvenlySpaced(cells) || (cells.every(isRound) && !result.cells.every(isRound)))
  )
    return true
  const areResultsAlike = cellsByKeys(result, keys).every(areAlike)
  if (new Set(cells).size >= CHOICES_MAX) return isEvenlySpaced(cells) && !areResultsAlike
  return isWide && (groups.every(isRising) || !areResultsAlike)
}

/** Whether every benchmark has every value of the column, equally often. */
function isCrossed(column: Column, keys: readonly TableColumn[]): boolean {
  const { cells } = column
  if (cells.length < CROSSED_ROWS_MIN || !recurs(cells) || !isBalanced(cells)) return false
  const groups = cellsByKeys(column, keys)
  // A result can waver between near values, but not between the same ones in several benchmarks.
  if (groups.length < 3 && !isSpreadWidely(cells)) return false
  const { size } = new Set(cells)
  return groups.every((own) => isBalanced(own) && new Set(own).size === size)
}

/** Whether a few numbers grow from each row to the next. */
function isSweep(cells: readonly string[]): boolean {
  return cells.length < CHOICES_MAX && !hasRepeats(cells) && isRising(cells)
}

/** Whether several values come again and again in the same order. */
function isLongLoop(cells: readonly string[]): boolean {
  return (
    cells.length >= CROSSED_ROWS_MIN && new Set(cells).size > 2 && isLooped(cells) && returns(cells)
  )
}
