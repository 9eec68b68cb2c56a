/**
 * No rule tells every setting from a result: `ram` with 2993 and 2700 can be either. If rows that differ in such a column
 * were taken as runs of one series, the result says so.
 */
import { firstFew } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { isRound, recurs } from './cell-patterns.ts'
import { CHOICES_MAX, isEvidentResult } from './column-context.ts'
import { isHeaded } from './headings.ts'
import { cellsIn } from './row-groups.ts'
import { changesWithEachRun } from './run-labels.ts'
import { quoted } from './series.ts'
import { columnsWith, type TableColumn, type TableLayout } from './table-column.ts'

const NAMES_SHOWN = 3

/** The headings of the columns that could be settings, and vary within a series. */
function possibleSettings({ columns, rows, by }: TableLayout, isHistory: boolean): string[] {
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
  const series = [...Map.groupBy(rows, (row) => cellsIn(row, by)).values()]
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

export function poolingNotes(layouts: readonly TableLayout[], isHistory = false): Finding[] {
  const guessed = layouts.filter(({ isGuessed }) => isGuessed)
  const headings = new Set(guessed.flatMap((layout) => possibleSettings(layout, isHistory)))
  const names = [...headings].map((name) => quoted(name))
  return when(
    names.length > 0,
    'rows-pooled',
    `rows that differ in ${firstFew(names, NAMES_SHOWN)} were taken as runs of one series`,
    `If ${names[0]} is a setting, name it in --by, with the other settings.`,
  )
}
