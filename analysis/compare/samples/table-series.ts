/** Reads the series of a table: each measurement, in each group of rows that have the same keys. */
import { getOrInsert } from '../../records/get-or-insert.ts'
import { supersededRows } from './appended-rows.ts'
import type { Row } from './cells.ts'
import { type ColumnReader, columnReader } from './column.ts'
import { summarizeFailures } from './failed-rows.ts'
import { isHeaded } from './headings.ts'
import { isMinor } from './minor-columns.ts'
import { falseUnitTest } from './peer-names.ts'
import { type Failure, failureReader, numberedRows, remarkTest, widthFault } from './row-faults.ts'
import { cellsIn, dividingKeys, groupName, runRows } from './row-groups.ts'
import { type Origin, SERIES_MAX, type Series, type SeriesChoice } from './series.ts'
import { columnsWith, namesOf, type TableColumn, type TableLayout } from './table-column.ts'
import type { TableRows } from './table-rows.ts'
import { withoutUnit } from './units.ts'
import { decimalMarkOf } from './written-numbers.ts'

export type Table = TableRows & SeriesChoice & { readonly columns: readonly TableColumn[] }

export type Selection = {
  readonly measurements: readonly TableColumn[]
  readonly isOneColumn?: boolean
  /** Only the rows that have this cell in this column. */
  readonly only?: { readonly column: TableColumn; readonly cell: string } | undefined
}

type Group = {
  readonly first: Row
  /** ` (2)` for the second benchmark of its name, and otherwise empty. */
  readonly suffix: string
  readonly readers: readonly ColumnReader[]
  readonly outcomes: (Failure | undefined)[]
}

export function readSeries(table: Table, selection: Selection): Series[] {
  const { measurements, only, isOneColumn = false } = selection
  const {
    columns,
    caption,
    forEachRow,
    isHistory = false,
    isRecording = false,
    keyHeadings = [],
  } = table
  const describing = columns.filter((one) => !measurements.includes(one) && one !== only?.column)
  const isSelected = ({ cells }: Row): boolean => !only || cells[only.column.index] === only.cell
  const runCount = describing[0]?.index === 0 ? numberedRows(describing[0]) : table.rows.length
  const isRemark = remarkTest(columns)
  const rows = table.rows.slice(0, runCount).filter((row) => isSelected(row) && !isRemark(row))
  const whole = rows.filter((row) => widthFault(row, columns) === undefined)
  const keys = dividingKeys(describing, whole)
  const statuses = columnsWith('outcome', describing)
  const failureIn = failureReader(statuses, columnsWith('measurement', columns), isHistory)
  const marks = measurements.map(({ cells }) => decimalMarkOf(cells))
  // A crash takes no time, which would be a step in a history. If most runs fail a check, their times are all there is.
  const omitsFailures = isHistory && whole.filter(failureIn).length < whole.length / 2
  // A lost probe has a placeholder, or the time of its refusal. If all are lost, the column may mean something else.
  const omitsLost = isRecording && whole.some((row) => !failureIn(row)?.isLost)
  const isOmitted = ({ isPartial, isLost }: Failure): boolean =>
    (omitsFailures && !isPartial) || (omitsLost && isLost)
  const held = Map.groupBy(whole, (row) => cellsIn(row, keys))
  const superseded = supersededRows([...held.values()], columns, table.earlier)
  const hasFalseUnit = falseUnitTest(columns)
  const groups = new Map<string, Group>()
  const faults = table.rows
    .slice(runCount)
    .map(({ line }) => `line ${line} is not numbered, unlike the rows above it`)

  const groupOf = (first: Row, suffix = ''): Group => {
    const key = keys.length === 0 ? '' : cellsIn(first, keys)
    return getOrInsert(groups, key + suffix, () => {
      const own = held.get(key) ?? [first]
      const narrowed = columns.map((one) => ({
        ...one,
        cells: own.map(({ cells }) => cells[one.index] ?? ''),
      }))
      const context = {
        columns: narrowed,
        caption,
        rows: own,
        hasFalseUnit,
        isHistory,
        isRecording,
      }
      const readers = measurements.map((column, at) =>
        columnReader(column, { ...context, columnMark: marks[at] }),
      )
      return { first, suffix, readers, outcomes: [] }
    })
  }
  const add = (row: Row, origin?: Origin, namesake = 1): void => {
    // Callers refuse so many series, so the rest need not be read.
    if (!isSelected(row) || superseded.has(row) || groups.size > SERIES_MAX) return
    const fault = widthFault(row, columns)
    if (fault !== undefined) {
      faults.push(fault)
      return
    }
    const group = groupOf(row, namesake > 1 ? ` (${namesake})` : '')
    const failure = failureIn(row)
    if (!failure || !isOmitted(failure)) for (const reader of group.readers) reader.add(row, origin)
    if (statuses.length > 0) group.outcomes.push(failure)
  }
  if (forEachRow) forEachRow(add)
  else
    for (const { row, origin, namesake } of runRows(rows, describing, keys, isHistory))
      add(row, origin, namesake)
  if (groups.size === 0) groupOf({ line: 0, text: '', cells: [] })

  const main = measurements.filter((one) => !isMinor(one, columns))
  const allKeys = columnsWith('key', describing)
  const shared = describing.filter((one) => keys.includes(one) || keyHeadings.includes(one.name))
  const kept = whole.filter((row) => !superseded.has(row))
  const isGuessed = table.isWhole === true && table.by === undefined
  const isDividedByUser = table.by !== undefined
  const reading = {
    isOmitted,
    isHistory,
    layout: {
      columns,
      by: keys,
      selecting: only?.column,
      rows: kept,
      isGuessed,
      isDividedByUser,
      isOneColumn,
    },
    main: main.length > 0 ? main : measurements,
    // Another file may have one benchmark only, so that its rows are not divided by their name.
    identifying: [
      allKeys,
      allKeys.filter((one) => shared.includes(one) || isHeaded(one, 'name')),
      shared,
      shared.toSorted((a, b) => a.name.localeCompare(b.name)),
    ],
  }
  const series = [...groups.values()].flatMap((group, at) => seriesOfGroup(group, at, reading))
  const first = series.find(({ isMinor, lists }) => !isMinor && lists[0]?.length) ?? series[0]
  for (const fault of faults) first?.problems.add(fault)
  return series
}

type Reading = {
  readonly isOmitted: (failure: Failure) => boolean
  readonly isHistory: boolean
  readonly layout: TableLayout
  readonly main: readonly TableColumn[]
  /** The columns of each entry of `Series.keys`. */
  readonly identifying: readonly (readonly TableColumn[])[]
}

function seriesOfGroup(
  { first, suffix, readers, outcomes }: Group,
  groupIndex: number,
  { layout, main, identifying, isOmitted, isHistory }: Reading,
): Series[] {
  const keys = layout.by
  const group = groupName(first, keys) + suffix
  const identities = identifying.map((columns) => cellsIn(first, columns) + suffix)
  // A column that is measured because it changed must not rename the series that scripts know.
  const usual = main.filter(({ decidedBy }) => decidedBy !== 'other file')
  const { problems = [], ...failureMarks } = summarizeFailures(
    outcomes,
    isOmitted,
    isHistory,
    namesOf(keys),
  )
  for (const reader of readers) reader.finish()
  // A benchmark need not fill every column.
  const filled = readers.filter((reader) => !reader.isBlank())
  return (keys.length > 0 && filled.length > 0 ? filled : readers).map(({ column, series }) => {
    for (const problem of problems) series.problems.add(problem)
    const { heading = '' } = column
    const isAlone = usual.length === 1 && usual[0] === column
    const name = isAlone ? group || 'unnamed' : `${group} ${series.listedAs}`.trim()
    const measured = withoutUnit(heading)
    // Without a header, columns are matched by position, if both tables have equally many.
    const place = !heading && readers.length > 1 ? `${column.name} of ${readers.length}` : ''
    return {
      ...series,
      ...failureMarks,
      ...(layout.columns.length > 1 && {
        columnName: layout.columns[column.index]?.name ?? '',
        layouts: [layout],
      }),
      ...(!main.includes(column) && { isMinor: true }),
      ...(keys.length > 0 && {
        name,
        listedAs: name,
        group,
        groupIndex,
        column: series.listedAs ?? '',
      }),
      keys: identities.flatMap((identity) =>
        [heading || place, measured || place].map((one) => `${identity}\n${one}`.trim()),
      ),
    }
  })
}
