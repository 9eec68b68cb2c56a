/** Decides whether a column of numbers was chosen or measured. `key-columns.ts` explains the model. */

import {
  areAlike,
  isBalanced,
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
  isConstant,
  isDeterminedBy,
  isEvidentResult,
  isNamedResult,
  isTimeline,
} from './column-context.ts'
import {
  AMOUNT,
  CLOCK,
  REPETITIONS,
  SETTING,
  SPREAD,
  STAGE,
  STATISTIC,
  VARIANT,
} from './headings.ts'
import { followsProgram, isHeldSetting } from './held-settings.ts'
import type { Column } from './rows.ts'
import { leavesSinglePoints, spansTime } from './run-labels.ts'
import { columnsWith, rowKeys, type TableColumn } from './table-column.ts'
import { meaningOf, withoutUnit } from './units.ts'
import { BLANK } from './written-numbers.ts'

/** In fewer rows, results are too often balanced by chance. */
const CROSSED_ROWS_MIN = 12
/** A result hardly rests on one round number for so many rows, and then on another. */
const STRETCH_ROWS_MIN = 10

/** Whether a column of numbers was chosen by the user, as the number of threads is. */
export function isSetting(column: TableColumn, context: Context): boolean {
  const { table, isHistory, isLeading, keys, result } = context
  const words = withoutUnit(column.name)
  const cells = column.cells.filter((cell) => !BLANK.test(cell))
  const { unit } = meaningOf(column.name)
  // `batch_ms` is how long a batch took.
  if (SETTING.test(words) && (unit?.kind !== 'seconds' || words.startsWith('param')))
    return recurs(column.cells) || !isTimeline(context) || variesAtOneMoment(column, context)
  if (isLeading && words === 'x value' && result && /^y/i.test(result.name)) return true
  if (SPREAD.test(words) || STATISTIC.test(words) || isConstant(cells)) return false
  if (
    isLeading &&
    !isHistory &&
    (explainsResult(column, context) || completesKeys(column, context))
  )
    return true
  if (CLOCK.test(words) && !isLooped(cells)) return false
  if (isHeldSetting(column, context)) return true
  if (!isLeading || !result) return isLateSetting(column, context)
  const endsHistory =
    isHistory &&
    spansTime(table) &&
    leavesSinglePoints([...keys, column]) &&
    !leavesSinglePoints(keys)
  if (endsHistory && !(cells.every(isRound) && returns(cells))) return false

  const areRound = cells.every(isRound) && !result.cells.every(isRound)
  const isWide = isSpreadWidely(cells)
  if (isNamedResult(column)) {
    // `loss`, `delay_ms` and `bytes` can be chosen too.
    if (isHistory || isTimeline(context) || !cells.every(isRound)) return false
    if (cells[0]?.endsWith('%')) return isLooped(cells) || isSweep(cells)
    return areRound && isWide && (isLooped(cells) || unit?.kind === 'bytes')
  }
  if (hasMeasuredDigits(column))
    return (
      !isTimeline(context) &&
      isEvenlySpaced(cells) &&
      (isLooped(cells) || (isSweep(cells) && isNamedResult(result)))
    )
  // Many tools choose the number of repetitions themselves, and report the time of one.
  if (
    REPETITIONS.test(words) &&
    (isHistory || !areRound || /\b(?:op|iter)\b/.test(withoutUnit(result.name)))
  )
    return isCrossed(column, keys)
  if (STAGE.test(words) || VARIANT.test(words) || words === 'part')
    return new Set(cells).size < cells.length || areRound

  const isAmount = AMOUNT.test(words)
  if (
    isHistory &&
    !isAmount &&
    !isDeterminedBy(column, keys) &&
    spansTime(table) &&
    followsProgram(column, table, keys)
  )
    return false
  // A size that a project leaves behind for good is a result with a step.
  if (isHistory && !isAmount && !areRound && !returns(cells)) return false
  const isChosen = areRound && isEvidentResult(result) && hasTellingNumber(cells)
  if (isTimeline(context)) {
    if (isHistory) return isWide && recurs(cells) && (isAmount || isChosen)
    // Runs may be numbered through all settings. Round numbers then need an order, or an effect on the result.
    const isDeliberate =
      isLooped(cells) || (isChosen && (isRising(cells) || !areAlike(result.cells)))
    if (!recurs(cells) || !(isAmount || isDeliberate)) return false
  }
  return isChosen || (isAmount && (isWide || isLooped(cells))) || isPlanned(column, result, context)
}

function variesAtOneMoment(column: TableColumn, { table, keys }: Context): boolean {
  const marks = table.filter(({ role }) => ['counter', 'date', 'revision'].includes(role))
  return !isDeterminedBy(column, [...keys, ...marks])
}

/** Whether the results are too far apart to be runs of one benchmark, until the rows are divided by this column. */
function explainsResult(column: TableColumn, { keys, result }: Context): boolean {
  if (!result || isEvidentResult(column) || REPETITIONS.test(withoutUnit(column.name))) return false
  if (column.heading === undefined || !recurs(rowKeys([...keys, column]))) return false
  const alikeShare = (dividing: readonly TableColumn[]): number => {
    const groups = cellsByKeys(result, dividing)
    return groups.filter(areAlike).length / groups.length
  }
  return alikeShare(keys) <= 0.5 && alikeShare([...keys, column]) >= 0.75
}

/** Whether most benchmarks have one row, and this column's few round numbers tell the rows of all others apart. */
function completesKeys(column: TableColumn, { keys, result }: Context): boolean {
  const cells = column.cells.filter((cell) => !BLANK.test(cell))
  if (!result || isEvidentResult(column) || !recurs(cells) || !cells.every(isRound)) return false
  const groups = cellsByKeys(column, keys)
  const repeated = groups.filter(({ length }) => length > 1)
  return (
    repeated.length > 1 &&
    repeated.length < groups.length / 2 &&
    repeated.every((own) => new Set(own).size === own.length)
  )
}

/** After the results, numbers are results too, unless their arrangement or their heading shows a choice. */
function isLateSetting(column: TableColumn, { table, keys, isHistory }: Context): boolean {
  const { name, cells, index } = column
  if (isNamedResult(column)) return false
  if (!isHistory && isCrossed(column, keys)) return true
  const earlier = table.slice(0, index)
  const groups = cellsByKeys(column, keys)
  if (groups.every(isConstant) || !cells.every(isRound)) return false
  const words = withoutUnit(name)
  if (STAGE.test(words) || VARIANT.test(words)) return !isHistory && recurs(cells)
  const isChosen =
    hasTellingNumber(cells) &&
    columnsWith('measurement', earlier).some(
      (one) => isEvidentResult(one) && !one.cells.every(isRound),
    )
  if (!isChosen || REPETITIONS.test(words)) return false
  // In a history, a size that changes once is a result with a step. A setting returns.
  if (isHistory)
    return AMOUNT.test(words) && groups.every((own) => own[0] !== own[1] && isLooped(own))
  // A time near the resolution of its clock rests on 0.0000 and 0.0001.
  if (cells.some((cell) => /^0\.0{3,}$/.test(cell))) return false
  if (stretchCount(cells) * STRETCH_ROWS_MIN <= cells.length) return true
  if (AMOUNT.test(words)) return groups.every(isLooped) || groups.some(isSpreadWidely)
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
  result: TableColumn,
  { table, keys, isHistory }: Context,
): boolean {
  const { cells, name } = column
  const groups = cellsByKeys(column, keys)
  // A single letter is a variable, as `P` is for the number of processes.
  if (
    /^[a-z]$/i.test(name) &&
    isNamedResult(result) &&
    cells.every(isRound) &&
    groups.every(isConstant)
  )
    return true
  // It only describes each benchmark. In a comparison it is kept, because the other file may have other values.
  if (groups.every(isConstant)) return isHistory && recurs(cells) && isSpreadWidely(cells)
  // The rows are told apart without it, so it changes from run to run.
  const marks = table.filter(
    (one) => ['counter', 'date', 'revision'].includes(one.role) && recurs(one.cells),
  )
  if (isDeterminedBy(column, [...keys, ...marks])) return false

  const isWide = groups.some(isSpreadWidely)
  // Without an evident result, each column may be a benchmark.
  if (!isEvidentResult(result))
    return isWide && (isLooped(cells) || (groups.every(isSweep) && isSpreadWidely(result.cells)))
  if (isLooped(cells) || isCrossed(column, keys) || groups.some(isLongLoop)) return true
  if (AMOUNT.test(withoutUnit(name)) && recurs(rowKeys([...keys, column]))) return true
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
  return cells.length < CHOICES_MAX && new Set(cells).size === cells.length && isRising(cells)
}

/** Whether several values come again and again in the same order. */
function isLongLoop(cells: readonly string[]): boolean {
  return (
    cells.length >= CROSSED_ROWS_MIN && new Set(cells).size > 2 && isLooped(cells) && returns(cells)
  )
}
