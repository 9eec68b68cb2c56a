/** Finds the column of words that names the runs of a history, as `baseline`, `cache` and `simd` do. */

import { areWords, recurs, returns } from './cell-patterns.ts'
import { isUnixTime } from './dates.ts'
import { isHeaded } from './headings.ts'
import { sideRank } from './series.ts'
import { columnsWith, rowKeys, type TableColumn } from './table-column.ts'

/** Above this share of series with a single point, a table that is divided in that way is no history. */
const SINGLES_MAX = 0.75
const TOOLS_PER_REVISION_MAX = 1.1
const SESSION_MAX_S = 12 * 3600

export function labelsRuns(column: TableColumn, table: readonly TableColumn[]): boolean {
  const { role, cells } = column
  if (role !== 'key') return false
  const labels = new Set(cells).size
  const isStaged =
    isHeaded(column, 'stage') || /^(?:baseline|initial|original)$/i.test(cells[0] ?? '')
  if (isStaged && labels === cells.length) return true
  if (labels < 2 || isHeaded(column, 'name', 'variant', 'source')) return false

  const starts = [...cells.keys()].filter((at) => cells[at] !== cells[at - 1])
  const neverReturns = !returns(cells)
  const keys = columnsWith('key', table)
  const followEachOther = isStaged
    ? !isOneRun(table)
    : spansTime(table) && (isHeaded(column, 'runLabel') || (labels > 2 && areWords(cells)))
  if (
    neverReturns &&
    followEachOther &&
    leavesSinglePoints(keys) &&
    !leavesSinglePoints(keys.filter((one) => one !== column))
  )
    return true

  const [date] = columnsWith('date', table)
  if (!date || keys.length < 2 || !isHeaded(column, 'runLabel', 'stage')) return false
  if (recurs(date.cells))
    return neverReturns && starts.every((at) => date.cells[at] !== date.cells[at - 1])
  // Where each row has its own time, only a baseline that never returns shows that the labels follow each other.
  const isBase = cells.map((cell) => sideRank(cell) < 0)
  return isBase[0] === true && isBase.lastIndexOf(true) < isBase.indexOf(false)
}

/** Whether each run of a suite has a cell of its own, such as the path of its log. */
export function changesWithEachRun(column: TableColumn, table: readonly TableColumn[]): boolean {
  const { size } = new Set(column.cells)
  if (size < 3 || !columnsWith('key', table).some(({ cells }) => returns(cells))) return false
  return columnsWith('revision', table).some(
    (revision) =>
      new Set(revision.cells).size === size &&
      new Set(rowKeys([revision, column])).size === size &&
      !returns(revision.cells),
  )
}

/** Whether the cells are versions of one tool, such as `rustc 1.91.1`, and hardly any revision was measured with two of them. */
export function isUpgradedTool(column: TableColumn, table: readonly TableColumn[]): boolean {
  const tools = new Set(
    column.cells.filter(Boolean).map((cell) => /^(\p{L}+) v?\d+\.\d/u.exec(cell)?.[1]),
  )
  if (tools.size > 1 || tools.has(undefined)) return false
  return columnsWith('revision', table).some((revision) => {
    const { size } = new Set(revision.cells)
    return new Set(rowKeys([revision, column])).size < TOOLS_PER_REVISION_MAX * size
  })
}

/** Whether the table has dates, and they are all the same. */
export function isOneRun(table: readonly TableColumn[]): boolean {
  const dates = columnsWith('date', table)
  return new Set(rowKeys(dates)).size === 1 && !spansTime(table)
}

/** Whether the rows are from several days or revisions. */
export function spansTime(table: readonly TableColumn[]): boolean {
  return table.some((column) => new Set(runMarks(column)).size > 1)
}

/** Whether the column has Unix times that lie so close together that one run of a suite may have written them. */
export function isOneSession({ role, cells }: TableColumn): boolean {
  const secondOf = (cell = ''): number => Number(cell.slice(0, 10))
  return (
    role === 'date' &&
    cells.every(
      (cell) => isUnixTime(cell) && Math.abs(secondOf(cell) - secondOf(cells[0])) < SESSION_MAX_S,
    )
  )
}

/** The day or the revision of each row. Empty for other columns. */
export function runMarks({ role, cells }: TableColumn): readonly string[] {
  if (role === 'date') return cells.map((cell) => cell.slice(0, 10))
  return role === 'revision' ? cells : []
}

export function leavesSinglePoints(keys: readonly TableColumn[]): boolean {
  const series = [...Map.groupBy(rowKeys(keys), String).values()]
  return series.filter(({ length }) => length === 1).length > SINGLES_MAX * series.length
}

/** Whether the column says of each attempt at an optimization if it was kept. */
export function judgesAttempts({ cells }: Pick<TableColumn, 'cells'>): boolean {
  return cells.includes('keep') && cells.includes('discard')
}
