/** Reads one number per line, or a table, and applies the user's choice among its series. */

import { hasRepeats } from './cell-patterns.ts'
import { isHeadedAsCounter, isNumeric } from './column-context.ts'
import { asksForColumns, commaNote, possibleRows } from './comma-lists.ts'
import { withRoles } from './layout.ts'
import { isMinor } from './minor-columns.ts'
import { dividingKeys, groupName } from './row-groups.ts'
import type { Rows } from './rows.ts'
import {
  choiceText,
  chosenIndex,
  type FileSide,
  fileOf,
  quoted,
  type SampleFile,
  SERIES_MAX,
  type Series,
  type SeriesChoice,
  sideRank,
  TOO_MANY_VALUES,
  unreadable,
} from './series.ts'
import { percentileRowProblem, summaryProblem } from './summary-rows.ts'
import { type Column, columnsWith, namesOf, type TableColumn } from './table-column.ts'
import { labelledTimesProblem, logProblem, severalTablesProblem } from './table-problems.ts'
import { tableRows } from './table-rows.ts'
import { readSeries, type Selection, type Table } from './table-series.ts'
import { tableText } from './table-text.ts'
import { withToolLayout } from './tool-table.ts'
import { meaningOf, timeUnit, withoutUnit } from './units.ts'
import { isNumber, isOrdinaryNumber, isSizeOrRate } from './written-numbers.ts'

/** A longer line is no row of a table, and is refused before it is split. */
const LONG_LINE = /^.{200000}/m
/** Leaves room for dates and notes beside the series. */
const COLUMNS_MAX = SERIES_MAX + 100

export function parseTable(text: string, choice: SeriesChoice): SampleFile {
  if (LONG_LINE.test(text))
    return unreadable('a line has 200,000 characters or more. Write one number per line')
  const body = tableText(text)
  const guessed = tableRows(body, choice)
  const commaLines = possibleRows(guessed)
  const split = commaLines.length > 0 ? tableRows(body, choice, true) : undefined
  const rows = withToolLayout(split && asksForColumns(choice) ? split : guessed, choice)
  const columns = columnsOf(rows)
  if (columns.length > COLUMNS_MAX)
    return unreadable('it has too many columns. Write one run in each row')
  const roles = labelledTimesProblem(rows) ?? withRoles(columns, choice)
  if (typeof roles === 'string') return unreadable(roles)
  if (rows.isTooLong && dividingKeys(roles, rows.rows).length === 0)
    return unreadable(TOO_MANY_VALUES)
  const table = { ...rows, ...choice, columns: roles }
  const summary = summaryIn(table, split ? columnsOf(split) : columns)
  if (summary) return unreadable(summary)
  if (columns.length === 1)
    return listFile(table, choice, split && { commaNote: commaNote(commaLines) })
  const problem = logProblem(table) ?? (choice.isWhole && severalTablesProblem(table))
  if (problem) return unreadable(problem)
  return {
    ...tableFile(table, choice),
    reread: (shared) => parseTable(text, { ...choice, ...shared }),
  }
}

/** A comparison may give each percentile or bucket a series of its own, but a report would take those for recordings. */
function summaryIn(table: Table, columns: readonly Column[]): string | undefined {
  if (table.by === 'none' || table.known || columns.length === 1) return undefined
  const apart = table.isRecording ? [] : namesOf(columnsWith('key', table.columns))
  const problem =
    summaryProblem(columns, apart) ?? (table.isRecording && percentileRowProblem(columns))
  return problem ? `${problem}. If each row is one measurement already, add --by none` : undefined
}

function columnsOf({ header, units, known, rows }: Rows): Column[] {
  const length = header?.length ?? rows[Math.floor(rows.length / 2)]?.cells.length ?? 1
  return Array.from({ length }, (_, index) => ({
    index,
    name: header?.[index] || `column ${index + 1}`,
    words: withoutUnit(header?.[index] || `column ${index + 1}`),
    heading: header?.[index] || undefined,
    unitHeading: units?.[index],
    known: known?.[index],
    cells: rows.map(({ cells }) => cells[index] ?? ''),
  }))
}

function listFile(
  table: Table,
  choice: SeriesChoice,
  notes?: Pick<Series, 'commaNote'>,
): SampleFile {
  const { header, columns } = table
  if (choice.name !== undefined && chosenIndex([header?.[0] ?? ''], choice) === undefined)
    return unreadable(`it was read as one column, so #${quoted(choice.name)} chooses nothing`)
  if (choice.name === undefined && columns.every(isRunNumber))
    return unreadable('its only column numbers the runs. Add a column of measurements')
  const series = readSeries(table, { measurements: columns }).map((one) => ({ ...one, ...notes }))
  return fileOf('column', series, 0)
}

function isRunNumber(column: Column): boolean {
  const isConsecutive = column.cells.every(
    (cell, at, [first]) => Number(cell) === Number(first) + at,
  )
  return isHeadedAsCounter(column) && column.cells.length >= 3 && isConsecutive
}

function tableFile(table: Table, choice: SeriesChoice): SampleFile {
  const { columns, header } = table
  const readable = columns.filter(
    (one) => isNumeric(one) && (one.role === 'measurement' || !isAmbiguous(one)),
  )
  const { plain = [], sizes = [] } = Object.groupBy(readable, ({ cells }) =>
    isSizeOrRate(cells.find(isNumber) ?? '') ? 'sizes' : 'plain',
  )
  // Scripts choose by position, as in `#2`, so this order must not change.
  const numeric = [...plain, ...sizes].sort(
    (a, b) => Number(isAmbiguous(a)) - Number(isAmbiguous(b)),
  )
  const isAmongAll = choice.isWhole || /^\d+$/.test(choice.name ?? '')
  // Beside another measurement, cells such as `4KB` are more often a setting, so they are chosen last.
  const column =
    (isAmongAll ? undefined : chosenColumn(plain, choice)) ?? chosenColumn(numeric, choice)
  const measurements = columnsWith('measurement', numeric).filter(
    (one) => !header || one.heading || one === column,
  )
  if (column === undefined) {
    const empty = columns.filter(({ heading, cells }) => heading && cells.every((cell) => !cell))
    const wanted =
      measurements.length === 0 ? empty.at(-1) : empty.find(({ name }) => name === choice.name)
    if (wanted) return unreadable(`the column ${quoted(wanted.name)} has no values`)
    if (numeric.length === 0) return unreadable('none of its columns has numbers')
  }
  const named = column ? undefined : rowsWith(choice.name, columns)
  const only = named ?? rowsWith(choice.label, columns)
  const isAsked =
    (choice.name ?? choice.unit) !== undefined || columnsWith('measurement', plain).length > 1
  const isOneColumn = column !== undefined && isAsked
  const selection = { measurements, only, isOneColumn: isOneColumn && choice.name !== undefined }
  let every: Series[] | undefined
  const all = (): Series[] => {
    every ??= readSeries(table, selection)
    return every
  }
  const isNarrowed = column !== undefined && (measurements.length > 1 || column !== measurements[0])
  const selected = isNarrowed
    ? readSeries(table, { measurements: [column], only, isOneColumn })
    : all()
  const isNameOpen = choice.name !== undefined && !column && !named
  const sole = selected.length === 1 ? selected[0] : undefined
  const chosen = isNameOpen ? selected.find(({ name }) => name === choice.name) : sole
  const hasGroups = selected.some(({ group }) => group !== undefined)
  const isPart = !chosen && !isNameOpen && (only !== undefined || isOneColumn)
  return {
    kind: 'column',
    chosen,
    refusal: hasGroups
      ? `it has several series. Choose one by adding #NAME to the file's name, such as #${selected[0]?.name}`
      : choiceText(
          'column',
          numeric.map(({ name }) => quoted(name)),
        ),
    all: isPart && isNarrowed ? () => selected.map(keyedByGroup) : all,
    ...(isPart && { isPart }),
    sides: () => sidesIn({ ...table, isWhole: false }, measurements),
  }
}

/** Whether its only numbers are such as `12%` and `01:30`. */
function isAmbiguous({ cells }: Column): boolean {
  return cells.some(isNumber) && !cells.some(isOrdinaryNumber)
}

/** Without a name: the only column of measurements, or the one that the label or the unit names. */
function chosenColumn(
  numeric: readonly TableColumn[],
  choice: SeriesChoice,
): TableColumn | undefined {
  const measured = columnsWith('measurement', numeric)
  const candidates = choice.name === undefined ? measured : numeric
  const index = chosenIndex(namesOf(candidates), choice)
  if (index !== undefined || choice.name !== undefined) return candidates[index ?? -1]
  const unit = timeUnit(choice.unit ?? '')
  const withUnit = measured.filter(
    ({ name }) => unit !== undefined && meaningOf(name).unit?.name === unit,
  )
  return withUnit.length === 1 ? withUnit[0] : undefined
}

/** A label or a name chooses the rows that have it in a cell, such as `old`, `merge` or `v1.2`. */
function rowsWith(cell: string | undefined, columns: readonly TableColumn[]): Selection['only'] {
  if (!cell) return undefined
  const column = columns.find(
    ({ role, cells }) =>
      role !== 'measurement' &&
      role !== 'counter' &&
      cells.includes(cell) &&
      (role === 'key' || hasRepeats(cells)),
  )
  return column && { column, cell }
}

/** Where each side is a column, such as `old_ms` and `new_ms`, the rest of the row says which series belong together. */
function keyedByGroup(series: Series): Series {
  return { ...series, keys: [...series.keys, series.group ?? 'value'] }
}

/** The two kinds of row, or the two columns, of a table that holds both sides of a comparison. */
function sidesIn(table: Table, measurements: readonly TableColumn[]): FileSide[] {
  const { columns, rows } = table
  // `--by` need not name the column that has the sides.
  const omitted = columnsWith('note', columns).filter(({ decidedBy }) => decidedBy === 'user')
  const naming = [...omitted, ...dividingKeys(columns, rows), ...columnsWith('revision', columns)]
  const ofRows = naming.map((column) =>
    [...Map.groupBy(rows, ({ cells }) => cells[column.index] ?? '')].map(([cell, [row]]) => ({
      label: row ? groupName(row, [column]) : '',
      read: () => readSeries(table, { measurements, only: { column, cell } }),
    })),
  )
  const main = measurements.filter((one) => !isMinor(one, columns))
  const ofSides = main.filter(({ name }) => sideRank(name) !== 0)
  const ofColumns = (ofSides.length === 2 ? ofSides : main).map((column) => ({
    label: quoted(column.name),
    read: () => readSeries(table, { measurements: [column] }).map(keyedByGroup),
  }))
  const ofPrefixes = columnsByPrefix(main).map(([prefix, measurements]) => ({
    label: quoted(prefix),
    read: () => readSeries(table, { measurements }),
  }))
  const pairs = [...ofRows, ofColumns, ofPrefixes].filter(({ length }) => length === 2)
  const sides =
    pairs.find((pair) => pair.some(({ label }) => sideRank(label) !== 0)) ?? pairs[0] ?? []
  return sides.map(({ label, read }) => ({ label, series: read() }))
}

/** The columns of each side in `tcp_time,udp_time,tcp_rss,udp_rss`, without their prefix. One such pair alone may be chance. */
function columnsByPrefix(columns: readonly TableColumn[]): [string, TableColumn[]][] {
  const split = columns.flatMap((column) => {
    const [, prefix, name] = /^([^_ ]+)[_ ](.+)$/.exec(column.heading ?? '') ?? []
    return prefix && name
      ? { prefix, column: { ...column, name, words: withoutUnit(name), heading: name } }
      : []
  })
  const repeated = [...Map.groupBy(split, ({ column }) => column.name).values()].filter(
    ({ length }) => length > 1,
  )
  if (repeated.length < 2) return []
  return [...Map.groupBy(repeated.flat(), ({ prefix }) => prefix)].map(([prefix, own]) => [
    prefix,
    own.map(({ column }) => column),
  ])
}
