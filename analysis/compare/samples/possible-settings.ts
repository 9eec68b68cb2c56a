/**
 * No rule tells every setting from a result: `ram` with 2993 and 2700 can be either. If rows that differ in such a column
 * were taken as runs of one series, the result says so.
 */
import { firstFew } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { supersededRows } from './appended-rows.ts'
import { isRound, recurs } from './cell-patterns.ts'
import { CHOICES_MAX, isEvidentResult } from './column-context.ts'
import { isHeaded } from './headings.ts'
import { cellsIn } from './row-groups.ts'
import { changesWithEachRun } from './run-labels.ts'
import { quoted, type SampleFile } from './series.ts'
import { columnsWith, type TableColumn } from './table-column.ts'
import type { Table } from './table-series.ts'

const NAMES_SHOWN = 3

/** The headings of the columns that could be settings, and vary within a series. */
export function possibleSettings({ columns, rows, isHistory, earlier }: Table): string[] {
  const measurements = columnsWith('measurement', columns)
  if (!measurements.some(isEvidentResult)) return []
  const mayBeChosen = (column: TableColumn): boolean => {
    const cells = column.cells.filter(Boolean)
    if (isEvidentResult(column) || isHeaded(column, 'repetitions') || !recurs(cells)) return false
    // Counts of events fall to zero.
    if (isHeaded(column, 'derived') || cells.some((cell) => Number(cell) === 0)) return false
    if (!isHistory) return true
    // In a history, any count rests for a while.
    if (new Set(cells).size >= CHOICES_MAX || changesWithEachRun(column, columns)) return false
    return isHeaded(column, 'amount') || cells.every(isRound)
  }
  const keys = columnsWith('key', columns)
  const benchmarks = [...Map.groupBy(rows, (row) => cellsIn(row, keys)).values()]
  const superseded = supersededRows(benchmarks, columns, earlier)
  const series = benchmarks.map((own) => own.filter((row) => !superseded.has(row)))
  const varies = ({ index }: TableColumn): boolean =>
    series.some((own) => new Set(own.map(({ cells }) => cells[index]).filter(Boolean)).size > 1)
  const versions = isHistory
    ? []
    : columnsWith('revision', columns).filter(({ cells }) => recurs(cells))
  const numbers = measurements.filter(mayBeChosen).filter(varies)
  // Many such columns are counters.
  return [...versions.filter(varies), ...(numbers.length > NAMES_SHOWN ? [] : numbers)].flatMap(
    ({ heading }) => heading ?? [],
  )
}

export function poolingNotes(files: readonly SampleFile[]): Finding[] {
  const names = [...new Set(files.flatMap((file) => file.possibleSettings?.() ?? []))].map((name) =>
    quoted(name),
  )
  return when(
    names.length > 0,
    'rows-pooled',
    `rows that differ in ${firstFew(names, NAMES_SHOWN)} were taken as runs of one series`,
    `If ${names[0]} is a setting, call its column param_${names[0]}.`,
  )
}
