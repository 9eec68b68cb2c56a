/** Reads one column of a table as a series. Its unit may stand in its cells, in a column of units or in its header. */

import { formatCount } from '../../formatting/format.ts'
import type { Row } from './cells.ts'
import { isHeaded } from './headings.ts'
import { absenceReader } from './missing-values.ts'
import { isLostValue } from './rows.ts'
import { type Origin, Problems, quoted, type Series } from './series.ts'
import { type Column, columnsWith, type TableColumn } from './table-column.ts'
import { isFiller, meaningOf, SECONDS, type Unit, unitNamed, withoutUnit } from './units.ts'
import {
  BLANK,
  type DecimalMark,
  decimalMarkOf,
  isNumber,
  readNumber,
  type WrittenNumber,
} from './written-numbers.ts'

type Context = {
  /** With the cells of `rows`. */
  readonly columns: readonly TableColumn[]
  /** A line above the table that names a rate, or else empty. */
  readonly caption: string
  /** The rows of the series, or a sample of them. They show how its numbers are written. */
  readonly rows: readonly Row[]
  /** Whether the name of a row only seems to contain a unit. */
  readonly hasFalseUnit: (name: string) => boolean
  readonly isHistory: boolean
  readonly isRecording: boolean
  /** The decimal mark of the whole column, for rows that do not show theirs. */
  readonly columnMark: DecimalMark | undefined
}

export type ColumnReader = {
  readonly column: TableColumn
  /** Has the values and the problems of the rows that were added so far. */
  readonly series: Omit<Series, 'keys'>
  readonly add: (row: Row, origin: Origin | undefined) => void
  /** After the last row: reports a gap that lasts to the end, because the benchmark may be broken now. */
  readonly finish: () => void
  /** Whether none of those rows had anything in this column. */
  readonly isBlank: () => boolean
}

/** These columns do not have the unit of their row's metric. */
const NOT_A_LEVEL =
  /\b(?:ratio|change|gain|improvement|reduction|relative|vs|pct|percent|count|runs|rank|score)\b/

/** A number counts if its unit is of the same kind as that of most others. The rest are problems. */
export function columnReader(column: TableColumn, context: Context): ColumnReader {
  const { columns, rows } = context
  const description = column.known?.meaning ?? describe(column, context)
  const ofHeader = meaningOf(description).unit
  const cells = columns[column.index]?.cells ?? []
  const mark = decimalMarkOf(cells) ?? context.columnMark
  const unitColumn =
    column.known?.meaning || meaningOf(column.name).unit ? undefined : unitColumnOf(column, columns)
  const numberIn = (row: Row): WrittenNumber | undefined => {
    const number = mark && readNumber(row.cells[column.index] ?? '', mark)
    if (number === undefined || number.unit) return number
    const beside = unitColumn && unitNamed(row.cells[unitColumn.index] ?? '')
    return { value: number.value, unit: beside ?? ofHeader }
  }
  const numbers = rows.map(numberIn)
  const kind = commonestKind(numbers)
  const units = numbers.flatMap((one) => (one?.unit && one.unit.kind === kind ? one.unit : []))
  // Cells may differ in their unit, as 900 KB and 1.1 MB do. They are converted to that of the first.
  const [first] = units
  const isInCells = first !== ofHeader
  const isTable = columns.length > 1
  const hasTimes = first?.kind === 'seconds' && (isInCells || isTable)
  const target = hasTimes ? SECONDS : first
  const { unit, better } = meaningOf(description, isInCells ? first : undefined)
  const { heading = '' } = column

  const values: number[] = []
  const origins: Origin[] = []
  const problems = new Problems()
  if (mark === undefined) problems.add(commaProblem(cells, rows, isTable))
  const mayBeginLater =
    columnsWith('measurement', columns).length > 1 &&
    columns.some(({ role }) => role === 'date' || role === 'revision')
  const absenceIn = absenceReader({ ...context, column: { ...column, cells }, hasTimes })
  let gapStart: Row | undefined
  let isBlank = true
  // An outage loses many probes, which are one problem.
  const lost = { count: 0, first: '' }
  const add = (row: Row, origin: Origin | undefined): void => {
    const absence = absenceIn(row)
    if (absence === 'inapplicable') return
    gapStart = absence === 'gap' ? (gapStart ?? row) : undefined
    if (gapStart) return
    const cell = row.cells[column.index] ?? ''
    isBlank &&= BLANK.test(cell)
    const number = numberIn(row)
    if (context.isRecording && (absence === 'failure' || (!number && isLostValue(cell)))) {
      lost.count += 1
      lost.first ||= `line ${row.line}: ${quoted(cell || 'an empty cell')}`
    } else if (absence === 'failure') {
      problems.add(`line ${row.line} has a negative time: ${quoted(cell)}`)
    } else if (number !== undefined && number.unit?.kind === kind) {
      values.push(number.value * ((number.unit?.factor ?? 1) / (target?.factor ?? 1)))
      if (origin) origins.push(origin)
    } else if (mark !== undefined && !(isBlank && mayBeginLater)) {
      problems.add(
        () => `line ${row.line} ${faultOf(number, kind)}: ${quoted(cell || 'an empty cell')}`,
      )
    }
  }
  const series: ColumnReader['series'] = {
    name: withoutUnit(heading) === '' ? undefined : quoted(heading),
    unit: hasTimes ? SECONDS : unit,
    better,
    isDirectionAssumed: isFiller(description),
    shape: 'values',
    lists: [values],
    origins,
    problems,
    ...(isTable && { listedAs: quoted(column.name) }),
    ...(hasTimes && { timeUnits: [...new Set(units.map(({ name }) => name))] }),
  }
  const finish = (): void => {
    if (lost.count === 1) problems.add(`1 row has no value and was left out, in ${lost.first}`)
    if (lost.count > 1)
      problems.add(
        `${formatCount(lost.count)} rows have no value and were left out, first in ${lost.first}`,
      )
    if (gapStart && !isBlank)
      problems.add(`${quoted(column.name)} has had no value since line ${gapStart.line}`)
  }
  return { column, series, add, finish, isBlank: () => isBlank }
}

function commaProblem(cells: readonly string[], rows: readonly Row[], isTable: boolean): string {
  const columns = isTable ? '' : ". If it separates columns, add #2 to the file's name"
  const at = cells.findIndex((cell) => cell.includes(',') && isNumber(cell))
  return `line ${rows[at]?.line}: the comma in ${cells[at]} may separate thousands or decimals. Remove it, or write a decimal point${columns}`
}

/** The column that has the unit of each of this column's cells: the next one, or one that is headed "unit". */
function unitColumnOf(
  { index, name: own }: Column,
  columns: readonly Column[],
): Column | undefined {
  const headed = columns.filter(({ name }) => /^(?:[a-z]+[ _])?units?$/i.test(name))
  // `time_unit` says nothing about the counters beside the times.
  const concerns = ({ name }: Column): boolean =>
    !/^time/i.test(name) || isFiller(own) || /time|latency|duration|elapsed/i.test(own)
  const isUnits = (other: Column | undefined): boolean => {
    const words = [...new Set(other?.cells)].filter((word) => word !== '')
    return words.length > 0 && words.every((word) => unitNamed(word) !== undefined)
  }
  return [columns[index + 1], headed.length === 1 ? headed.find(concerns) : undefined].find(isUnits)
}

/** The words that say what a column holds. If its header does not, words that recur beside every value may. */
function describe(column: Column, { columns, caption, hasFalseUnit }: Context): string {
  const own = `${column.heading ?? ''} ${column.unitHeading ?? ''}`
  const { unit, better } = meaningOf(own)
  if (unit !== undefined) return own
  // In `date,metric,value`, each row names what its value is. So does `Load (s)` in `metric,serf,consul`.
  const metric = columnsWith('key', columns).findLast((one) => isHeaded(one, 'name'))
  const named = metric?.cells[0] ?? ''
  const namesMetrics = /^metric/i.test(metric?.name ?? '')
  if (!isFiller(own)) {
    const mayBeProgram =
      better === undefined && !NOT_A_LEVEL.test(withoutUnit(own)) && !own.includes('%')
    return namesMetrics && metric?.index === 0 && mayBeProgram && meaningOf(named).unit
      ? named
      : own
  }
  if (namesMetrics) return named
  // `parse_1kb` has the size of its input, and `retries` may be a benchmark of those.
  const statesUnit = meaningOf(named).unit && !/\d/.test(named) && !hasFalseUnit(named)
  if (metric) return statesUnit ? named : `${caption} ${own}`
  const before = constantWords(columns.slice(0, column.index).reverse(), hasFalseUnit).reverse()
  const after = constantWords(columns.slice(column.index + 1), hasFalseUnit)
  // In `1007 ops/s errors: 3`, the unit belongs to the first number and the label to the second.
  if (before.length < column.index && unitNamed(before[0] ?? '')) before.shift()
  if (after.at(-1)?.endsWith(':')) after.pop()
  const beside = [caption, ...before, ...after].join(' ')
  // Below a header, a constant cell is as likely to be the name of a host.
  return column.heading === undefined || meaningOf(beside).better !== undefined ? beside : own
}

/** The words of the first columns that have the same one in every row. */
function constantWords(columns: readonly Column[], isOmitted: (word: string) => boolean): string[] {
  const words: string[] = []
  for (const { cells } of columns) {
    const [word = ''] = cells
    if (isNumber(word) || cells.some((cell) => cell !== word && cell !== '')) break
    // The `s` of a benchmark called `re2s` is no unit.
    words.push(isOmitted(word) ? '' : word.replace(/(?<=\p{L}\d+)\p{L}+$/u, ''))
  }
  return words
}

/** In a tie, the numbers without a unit win. */
function commonestKind(entries: readonly (WrittenNumber | undefined)[]): Unit['kind'] | undefined {
  const counts = new Map<Unit['kind'] | undefined, number>([[undefined, 0]])
  for (const entry of entries)
    if (entry) counts.set(entry.unit?.kind, (counts.get(entry.unit?.kind) ?? 0) + 1)
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0]
}

function faultOf(entry: WrittenNumber | undefined, kind: Unit['kind'] | undefined): string {
  if (entry === undefined) return 'is not a number'
  if (entry.unit === undefined) return 'has no unit, unlike the others'
  return kind === undefined ? 'has a unit, unlike the others' : 'has another kind of unit'
}
