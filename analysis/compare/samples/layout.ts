/** Gives each column its role, and says in one line what was chosen. `--by` comes first, then the other file, and the guess last. */

import { asSentence } from '../../documents/document.ts'
import { firstFew, formatCount, listed } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { isConstant, mostlyRises, numbersRows } from './cell-patterns.ts'
import { CHOICES_MAX, isNamedResult, isNumeric } from './column-context.ts'
import { guessRoles } from './column-roles.ts'
import { isHeaded } from './headings.ts'
import { isMain } from './minor-columns.ts'
import { marksFailures } from './row-faults.ts'
import { cellsIn } from './row-groups.ts'
import { chosenIndex, quoted, type Series, type SeriesChoice } from './series.ts'
import {
  type Column,
  hasRole,
  isMost,
  marksRuns,
  namesOf,
  type TableColumn,
  type TableLayout,
} from './table-column.ts'
import { meaningOf } from './units.ts'
import { isNumber } from './written-numbers.ts'

const NAMES_SHOWN = 8
/** Series are tiny if there are this many, with fewer rows on average. */
const TINY = { seriesMin: 10, rowsMin: 6 }

/** Returns the reason if `--by` does not fit the table. */
export function withRoles(
  columns: readonly Column[],
  choice: SeriesChoice,
): TableColumn[] | string {
  const { by, measuredHeadings = [] } = choice
  const names = by === undefined || by === 'none' ? [] : by.split(',').filter(Boolean)
  const places = names.map((name) => chosenIndex(namesOf(columns), { name: name.trim() }))
  if (places.includes(undefined))
    return `--by ${quoted(names[places.indexOf(undefined)] ?? '')} does not name one of its columns, which are ${listOf(namesOf(columns), 30)}`
  const given = columns.map(
    (one): Column => (places.includes(one.index) ? { ...one, known: { role: 'key' } } : one),
  )
  const table = guessRoles(given, choice).map((column): TableColumn => {
    if (places.includes(column.index)) return { ...column, role: 'key', decidedBy: 'user' }
    if (measuredHeadings.includes(column.name) && !isMain(column, columns))
      return { ...column, role: 'measurement', decidedBy: 'other file' }
    // A comparison judges a column of 0 and 1 as a measurement.
    const isUnused = column.role === 'note' || (choice.isRecording && column.role === 'measurement')
    if (isUnused && !column.known && marksFailures(column)) return { ...column, role: 'outcome' }
    if (by === undefined || column.role !== 'key' || isConstant(column.cells)) return column
    return { ...column, role: mayBeMeasured(column) ? 'measurement' : 'note', decidedBy: 'user' }
  })
  if (names.length === 0 || hasRole('measurement', table))
    return choice.isRecording ? withoutRequestNumbers(table) : table
  return '--by leaves no column to measure. Name only the columns that say what was measured'
}

/** A log has its requests in the order of their completion, so their numbers and starts do not rise from row to row. */
function withoutRequestNumbers(table: TableColumn[]): TableColumn[] {
  const ordersRows = (column: TableColumn): boolean => {
    const { role, known, name, words, cells } = column
    if (role !== 'measurement' || known || isHeaded(column, 'latency', 'duration')) return false
    if (isHeaded(column, 'clock') && words !== 'time')
      return cells.length >= CHOICES_MAX && mostlyRises(cells)
    return !meaningOf(name).unit && (/ (?:num|no|nr|seq)$/.test(words) || numbersRows(cells))
  }
  const revised = table.map(
    (one): TableColumn => (ordersRows(one) ? { ...one, role: 'counter' } : one),
  )
  return revised.some((one) => isMain(one, revised)) ? revised : table
}

/** `--by region,host`, or `--by none` */
export function byAdvice(names: readonly string[]): string {
  return `--by ${shellWord(quoted(names.join()) || 'none')}`
}

/** Whether the column has numbers, and nothing but a guess says that they are settings. */
export function mayBeMeasured(column: TableColumn): boolean {
  if (column.known?.role === 'key' || column.words.startsWith('param')) return false
  const isSetting = isHeaded(column, 'setting', 'name', 'variant', 'stage', 'counter', 'revision')
  return isMost(column.cells.filter(Boolean), isNumber) && (!isSetting || isNamedResult(column))
}

export function layoutsOf(series: readonly Series[]): TableLayout[] {
  return [...new Set(series.flatMap(({ layouts = [] }) => layouts))]
}

/** `By scenario; measuring allocs and time_ms; ignoring host`. Empty unless the series come from tables, or might. */
export function layoutLine(shown: readonly Series[], changed: readonly string[] = []): string {
  const layouts = layoutsOf(shown)
  const columns = layouts.flatMap((layout) => layout.columns)
  const by = namesOf(layouts.flatMap((layout) => layout.by.concat(layout.selecting ?? [])))
  const measured = new Set(shown.flatMap(({ columnName }) => columnName ?? []))
  const others = columns.filter(({ name }) => !by.includes(name) && !measured.has(name))
  const ignored = others.filter(
    (one) => (one.heading || isNumeric(one)) && ['key', 'measurement', 'note'].includes(one.role),
  )
  const parts = {
    by,
    measuring: namesOf(columns).filter((name) => measured.has(name)),
    'runs named by': namesOf(others.filter(marksRuns)),
    ignoring: namesOf(ignored).filter((name) => !changed.includes(name)),
    'not comparing the changed': changed,
  }
  const clauses = Object.entries(parts).filter(([, names]) => names.length > 0)
  const commas = shown.find(({ commaNote }) => commaNote)?.commaNote ?? []
  return asSentence(
    clauses
      .map(([verb, names]) => `${verb} ${listOf(names)}`)
      .concat(commas)
      .join('; '),
  )
}

/** Says so if a guessed key names nearly every row, so that no series has enough values for a percentile. */
export function tinySeriesNote(
  series: readonly Series[],
): { message: string; advice: string } | undefined {
  const [layout] = layoutsOf(series)
  if (layout === undefined || layout.isDividedByUser) return undefined
  const { by, rows } = layout
  const groupsBy = (keys: readonly TableColumn[]): number =>
    new Set(rows.map((row) => cellsIn(row, keys))).size
  const isTiny = (keys: readonly TableColumn[]): boolean =>
    rows.length < TINY.rowsMin * groupsBy(keys)
  if (groupsBy(by) < TINY.seriesMin || !isTiny(by)) return undefined
  // The coarse keys stay, as a region does beside its hosts.
  const kept: TableColumn[] = []
  for (const key of by.toSorted((a, b) => groupsBy([a]) - groupsBy([b])))
    if (!isTiny([...kept, key])) kept.push(key)
  const pooled = by.filter((key) => !kept.includes(key))
  // The rows of a sweep differ by its setting, so percentiles across them would mean nothing.
  if (pooled.some((key) => isHeaded(key, 'setting', 'amount', 'limit') && isNumeric(key)))
    return undefined
  const names = quoted(namesOf(pooled).join(', '))
  return {
    message: `dividing ${formatCount(rows.length)} rows by ${names} leaves too few values for percentiles`,
    advice: `To pool them, add ${byAdvice(namesOf(kept))}`,
  }
}

function listOf(names: readonly string[], max = NAMES_SHOWN): string {
  const shown = [...new Set(names)].map((name) => quoted(name))
  return shown.length > max ? firstFew(shown, max) : listed(shown)
}
