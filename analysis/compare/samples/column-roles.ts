/**
 * Decides what each column of a table is for, from its heading and its cells:
 *
 *     date,       commit,   run,     benchmark, threads, time,        unit, status,  comment
 *     date        revision  counter  key        key      measurement  unit  outcome  note
 *
 * The keys say what a row measured. A series is one measurement in the rows that have the same keys.
 */

import {
  areWords,
  isConstant,
  isEncoded,
  isRevision,
  isRising,
  recurs,
  returns,
} from './cell-patterns.ts'
import { isHeadedAsCounter, isNumeric, type Rules, roleBy } from './column-context.ts'
import { isDate, isUnixTime } from './dates.ts'
import { isHeaded } from './headings.ts'
import { withKeys } from './key-columns.ts'
import { isMinor } from './minor-columns.ts'
import { FAILURE, isCounter } from './rows.ts'
import { judgesAttempts, labelsRuns } from './run-labels.ts'
import { type SeriesChoice, sideRank } from './series.ts'
import {
  type Column,
  columnsWith,
  isMost,
  type Role,
  rowKeys,
  type TableColumn,
} from './table-column.ts'
import { meaningOf, unitNamed } from './units.ts'
import { isNumber, isOrdinaryNumber, isStopwatch } from './written-numbers.ts'

const POINTS_PER_SERIES_MIN = 5
const DIGEST_OR_FLAG = /^(?:[\da-f]{16,}|true|false|yes|no)$/i
const RUN = /^(?:run|trial|rep|iteration)[ _#-]*\d+:?$/i
const BOOLEAN = /^(?:true|false)$/i

/** What a column is, whatever stands beside it. `withKeys` then revises the keys and the measurements. */
const BY_ITSELF: Rules<SeriesChoice> = {
  'an empty column': ({ cells }) => !cells.some(Boolean) && 'note',
  'durations such as 01:30': (column) =>
    isMostly(column, isStopwatch) && isDuration(column) && 'measurement',
  'a numbered day, which may be a puzzle or a data set': (column, { isHistory }) =>
    !isHistory && isNumberedDay(column) && counterOrKey(column),
  'a parameter with words': ({ words, cells }) =>
    words.startsWith('param') && !cells.every(isNumber) && 'key',
  'dates and clocks': (column) =>
    (isHeaded(column, 'date') || isMostly(column, isDate) || isUnixClock(column)) && 'date',
  'numbers with a unit, even below commit_ms': (column) =>
    meaningOf(column.name).unit !== undefined && isNumeric(column) && 'measurement',
  'numbers below metric': (column) =>
    column.words === 'metric' && isMostly(column, isNumber) && 'measurement',
  'the names of benchmarks': (column) => isHeaded(column, 'name') && counterOrKey(column),
  'checksums and dirty flags': (column) =>
    isHeaded(column, 'fingerprint') &&
    isMostly(column, (cell) => DIGEST_OR_FLAG.test(cell)) &&
    'note',
  'commits and versions, unless they are variants such as serial and parallel': (column) => {
    if (!isHeaded(column, 'revision') && !isMostly(column, isRevision)) return false
    const { cells, words } = column
    const areVariants = recurs(cells) && !cells.some((cell) => /\d/.test(cell))
    return areVariants && (!/commit|sha/.test(words) || returns(cells)) ? 'key' : 'revision'
  },
  'the heading of a run number, unless words keep returning below it': (column) => {
    if (!isHeadedAsCounter(column) || isHeaded(column, 'variant', 'setting')) return false
    const { cells, words } = column
    const areNames = recurs(cells) && returns(cells) && areWords(cells)
    return areNames && !words.startsWith('run') ? 'key' : 'counter'
  },
  'cells such as run 3': ({ cells }) => cells.every((cell) => !cell || RUN.test(cell)) && 'counter',
  'the numbers 1, 2, 3': (column) =>
    isCounter(column.cells) && !isHeaded(column, 'setting') && 'counter',
  'a status, unless it has decimals': (column) =>
    isHeaded(column, 'outcome') && (hasDecimals(column) ? 'measurement' : 'outcome'),
  'a check that is true or false': (column) =>
    isHeaded(column, 'check') && isMostly(column, (cell) => BOOLEAN.test(cell)) && 'outcome',
  'remarks and encoded bodies': (column) =>
    (isHeaded(column, 'note') || judgesAttempts(column) || isMostly(column, isEncoded)) && 'note',
  'versions of which some are plain numbers, as 23 beside 21.0.1': ({ cells }) =>
    cells.filter((cell) => /^\d+\.\d+\.\d/.test(cell) && !isNumber(cell)).length > 2 && 'key',
  'a column headed unit, which may be all that tells a time from a size': (column) => {
    if (!/\bunits?$/.test(column.words) || isNumeric(column)) return false
    const kinds = column.cells.filter(Boolean).map((cell) => unitNamed(cell)?.kind ?? cell)
    return isConstant(kinds) ? 'unit' : 'key'
  },
  'units below another heading': ({ cells }) =>
    cells.every((cell) => !cell || (unitNamed(cell) && !cell.startsWith('/'))) && 'unit',
  'numbers, among which some runs may have failed': (column) =>
    isNumeric(column) &&
    isMostly(column, (cell) => isNumber(cell) || FAILURE.test(cell)) &&
    'measurement',
}

/** The guesser's only entry. Series are named after their keys, and those names are released, so its answers must not change. */
export function guessRoles(columns: readonly Column[], choice: SeriesChoice): TableColumn[] {
  if (columns.length === 1) return columns.map((one) => ({ ...one, role: 'measurement' }))
  const table = columns.map((one) => ({
    ...one,
    role: one.known?.role ?? roleBy(BY_ITSELF, { ...one, role: 'key' }, choice) ?? 'key',
  }))
  // pandas writes its index without a heading, and repeats it in joined tables.
  if (
    table[0]?.role === 'measurement' &&
    !table[0].heading &&
    table[1]?.heading &&
    isCounter(table[0].cells.slice(0, 3))
  )
    table[0].role = 'counter'
  // Something was measured, so without other numbers `01:30` is no time of day.
  if (columnsWith('measurement', table).every((one) => isMinor(one, table)))
    for (const column of table)
      if (
        column.cells.some(isStopwatch) &&
        !isMoment(column) &&
        table.slice(column.index + 1).every(({ cells }) => !cells.some(isOrdinaryNumber))
      )
        column.role = 'measurement'
  if (columnsWith('measurement', table).length === 0) {
    const fallback = table.find(
      (one) =>
        ((one.role === 'key' && !isHeaded(one, 'name')) || /^result$/i.test(one.name)) &&
        isNumeric(one),
    )
    if (!fallback) return table
    fallback.role = 'measurement'
  }
  const labels = choice.isHistory ? table.find((one) => labelsRuns(one, table)) : undefined
  if (labels) labels.role = 'revision'
  const keyed = withKeys(table, choice)
  return choice.isHistory && table.some(judgesAttempts) ? withoutTriedSettings(keyed) : keyed
}

/** In a log of attempts, settings that hardly recur are the change that was tried, and the rows are one course. */
function withoutTriedSettings(table: TableColumn[]): TableColumn[] {
  const series = rowKeys(columnsWith('key', table))
  if (series.length >= POINTS_PER_SERIES_MIN * new Set(series).size) return table
  return table.map((one) =>
    one.role === 'key' && !isHeaded(one, 'name', 'platform') ? { ...one, role: 'note' } : one,
  )
}

/** Empty cells do not count. */
function isMostly({ cells }: Column, test: (cell: string) => boolean): boolean {
  return isMost(cells.filter(Boolean), test)
}

function counterOrKey({ cells }: Column): Role {
  return isCounter(cells) ? 'counter' : 'key'
}

function isNumberedDay(column: Column): boolean {
  if (column.words !== 'day' || isMostly(column, isDate)) return false
  return isMostly(column, (cell) => /^\D*\d\d?\D*$/.test(cell))
}

function hasDecimals(column: Column): boolean {
  const isFraction = (cell: string): boolean => isNumber(cell) && !/^-?\d+(?:\.0+)?$/.test(cell)
  return column.cells.some(isFraction) || isMostly(column, (cell) => /^\d+\.0+$/.test(cell))
}

/** Whether cells such as `01:30` say how long something took, and not when it happened. */
function isDuration(column: Column): boolean {
  const { name, words, cells } = column
  if (isMoment(column) || (cells.length > 1 && new Set(cells).size === 1)) return false
  // A monitor's `elapsed` only ever rises.
  const times = cells.filter(isStopwatch).map((cell) => cell.padStart(20, '0'))
  const isInOrder = times.every((cell, at) => cell >= (times[at - 1] ?? cell))
  if (isInOrder && new Set(times).size >= 10) return false
  if (words.endsWith(' time') && cells.every((cell) => /^(?:\d|00):/.test(cell))) return true
  if (isHeaded(column, 'duration') || sideRank(name) !== 0) return true
  return (
    cells.some((cell) => /^\d+:\d\d\./.test(cell)) ||
    (!isInOrder && cells.every((cell) => /^0+:/.test(cell)))
  )
}

/** `time` alone can be a moment or a duration. */
function isMoment(column: Column): boolean {
  return isHeaded(column, 'date') || (isHeaded(column, 'clock') && column.words !== 'time')
}

/** A duration in nanoseconds can have as many digits, but does not rise from row to row. */
function isUnixClock({ name, words, cells }: Column): boolean {
  if (!cells.every(isUnixTime) || /bytes/i.test(name)) return false
  const isOrdered = isRising(cells) || isRising(cells.toReversed())
  if (!isHeaded({ words }, 'clock')) return isOrdered && new Set(cells).size >= 10
  return isOrdered || cells.every((cell) => /^\d{13}|\./.test(cell))
}
