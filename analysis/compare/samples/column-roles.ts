/**
 * Decides what each column of a table is for, from its heading and its cells:
 *
 *     date,       commit,   run,     benchmark, threads, time,        unit, status,  comment
 *     date        revision  counter  key        key      measurement  unit  outcome  note
 *
 * The keys say what a row measured. A series is one measurement in the rows that have the same keys.
 */
import { areWords, isEncoded, isRevision, isRising, recurs, returns } from './cell-patterns.ts'
import { isDate, isUnixTime } from './dates.ts'
import {
  CHECK,
  CLOCK,
  COUNTER,
  DATE,
  DURATION,
  FINGERPRINT,
  NAME,
  NOTE,
  OUTCOME,
  PLATFORM,
  REVISION,
  SETTING,
  VARIANT,
} from './headings.ts'
import { withKeys } from './key-columns.ts'
import { isMinor } from './minor-columns.ts'
import { type Column, FAILURE, isCounter } from './rows.ts'
import { judgesAttempts, labelsRuns } from './run-labels.ts'
import { type SeriesChoice, sideRank } from './series.ts'
import { columnsWith, isNameColumn, type Role, rowKeys, type TableColumn } from './table-column.ts'
import { meaningOf, unitNamed, withoutUnit } from './units.ts'
import { isNumber, isOrdinaryNumber, isStopwatch } from './written-numbers.ts'

const POINTS_PER_SERIES_MIN = 5

export function withRoles(columns: readonly Column[], choice: SeriesChoice): TableColumn[] {
  if (columns.length === 1) return columns.map((one) => ({ ...one, role: 'measurement' }))
  const table = columns.map((one) => ({
    ...one,
    role: one.known?.role ?? roleByItself(one, choice),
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
        ((one.role === 'key' && !isNameColumn(one)) || /^result$/i.test(one.name)) &&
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
    one.role === 'key' && !isNameColumn(one) && !PLATFORM.test(withoutUnit(one.name))
      ? { ...one, role: 'note' }
      : one,
  )
}

/** A column in which every run failed counts too, because it must not leave the choice to its neighbour. */
export function isNumeric({ name, cells }: Column): boolean {
  if (cells.some(isNumber)) return true
  // `none` below `compression` is a setting.
  const { unit, better } = meaningOf(name)
  if (!unit && !better && cells.every((cell) => /^(?:no|none|null)$/i.test(cell))) return false
  return (
    !OUTCOME.test(withoutUnit(name)) &&
    cells.every((cell) => !/^\d/.test(cell) && FAILURE.test(cell))
  )
}

/** Whether both the heading and the cells show that a column only numbers the runs. */
export function isRunNumber({ name, cells }: Column): boolean {
  const isConsecutive = cells.every((cell, at) => Number(cell) === Number(cells[0]) + at)
  return (name === '#' || COUNTER.test(withoutUnit(name))) && cells.length >= 3 && isConsecutive
}

function roleByItself(column: Column, { isHistory }: SeriesChoice): Role {
  const { name, cells } = column
  const words = withoutUnit(name)
  const filled = cells.filter((cell) => cell !== '')
  const isMost = (test: (cell: string) => boolean): boolean =>
    filled.filter(test).length > filled.length / 2
  if (filled.length === 0) return 'note'
  if (isMost(isStopwatch) && isDuration(column)) return 'measurement'
  // A numbered `day` may be a puzzle or a data set.
  const isNumberedDay =
    !isHistory && words === 'day' && !isMost(isDate) && isMost((cell) => /^\D*\d\d?\D*$/.test(cell))
  if (isNumberedDay) return isCounter(cells) ? 'counter' : 'key'
  if (words.startsWith('param') && !cells.every(isNumber)) return 'key'
  if (DATE.test(words) || isMost(isDate) || isUnixClock(column)) return 'date'
  // `commit_ms` and `build_s` are how long those took.
  if (meaningOf(name).unit !== undefined && isNumeric(column)) return 'measurement'
  if (words === 'metric' && isMost(isNumber)) return 'measurement'
  if (NAME.test(words)) return isCounter(cells) ? 'counter' : 'key'
  if (
    FINGERPRINT.test(words) &&
    isMost((cell) => /^(?:[\da-f]{16,}|true|false|yes|no)$/i.test(cell))
  )
    return 'note'
  // A `version` may be `serial` or `parallel`.
  if (REVISION.test(words) || isMost(isRevision)) {
    const areVariants = recurs(cells) && !cells.some((cell) => /\d/.test(cell))
    return areVariants && (!/commit|sha/.test(words) || returns(cells)) ? 'key' : 'revision'
  }
  if (name === '#' || (COUNTER.test(words) && !VARIANT.test(words) && !SETTING.test(words)))
    return recurs(cells) && returns(cells) && areWords(cells) && !/^run/.test(words)
      ? 'key'
      : 'counter'
  if (filled.every((cell) => /^(?:run|trial|rep|iteration)[ _#-]*\d+:?$/i.test(cell)))
    return 'counter'
  if (isCounter(cells) && !SETTING.test(words)) return 'counter'
  if (OUTCOME.test(words))
    return cells.some((cell) => isNumber(cell) && !/^-?\d+(?:\.0+)?$/.test(cell)) ||
      isMost((cell) => /^\d+\.0+$/.test(cell))
      ? 'measurement'
      : 'outcome'
  if (CHECK.test(words) && isMost((cell) => /^(?:true|false)$/i.test(cell))) return 'outcome'
  if (NOTE.test(words) || judgesAttempts(column) || isMost(isEncoded)) return 'note'
  // A version can be a plain number in some rows: `23` beside `21.0.1`.
  if (filled.filter((cell) => /^\d+\.\d+\.\d/.test(cell) && !isNumber(cell)).length > 2)
    return 'key'
  // The unit may be all that tells a benchmark's time from its size.
  if (/\bunits?$/.test(words) && !isNumeric(column))
    return new Set(filled.map((cell) => unitNamed(cell)?.kind ?? cell)).size > 1 ? 'key' : 'unit'
  if (filled.every((cell) => unitNamed(cell) && !cell.startsWith('/'))) return 'unit'
  return isNumeric(column) && isMost((cell) => isNumber(cell) || FAILURE.test(cell))
    ? 'measurement'
    : 'key'
}

/** Whether cells such as `01:30` say how long something took, and not when it happened. */
function isDuration(column: Column): boolean {
  const { name, cells } = column
  const words = withoutUnit(name)
  if (isMoment(column) || (cells.length > 1 && new Set(cells).size === 1)) return false
  // A monitor's `elapsed` only ever rises.
  const times = cells.filter(isStopwatch).map((cell) => cell.padStart(20, '0'))
  const isInOrder = times.every((cell, at) => cell >= (times[at - 1] ?? cell))
  if (isInOrder && new Set(times).size >= 10) return false
  if (words.endsWith(' time') && cells.every((cell) => /^(?:\d|00):/.test(cell))) return true
  if (DURATION.test(words) || sideRank(name) !== 0) return true
  return (
    cells.some((cell) => /^\d+:\d\d\./.test(cell)) ||
    (!isInOrder && cells.every((cell) => /^0+:/.test(cell)))
  )
}

/** `time` alone can be a moment or a duration. */
function isMoment({ name }: Column): boolean {
  const words = withoutUnit(name)
  return DATE.test(words) || (CLOCK.test(words) && words !== 'time')
}

/** A duration in nanoseconds can have as many digits, but does not rise from row to row. */
function isUnixClock({ name, cells }: Column): boolean {
  if (!cells.every(isUnixTime) || /bytes/i.test(name)) return false
  const isOrdered = isRising(cells) || isRising(cells.toReversed())
  if (!CLOCK.test(withoutUnit(name))) return isOrdered && new Set(cells).size >= 10
  return isOrdered || cells.every((cell) => /^\d{13}|\./.test(cell))
}
