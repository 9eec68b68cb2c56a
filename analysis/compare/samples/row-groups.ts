/** Divides a table's rows by what they measured, and finds the run that each row belongs to. */
import { getOrInsert } from '../../records/get-or-insert.ts'
import { isHash, isLooped, recurs } from './cell-patterns.ts'
import type { Row } from './cells.ts'
import { isDate, type Moment, momentsOf } from './dates.ts'
import { isHeaded } from './headings.ts'
import { type Origin, quoted, shownName } from './series.ts'
import { columnsWith, type TableColumn } from './table-column.ts'

export type RunRow = {
  readonly row: Row
  readonly origin: Origin
  /** 2 for the second of two benchmarks that have one name, and otherwise 1. */
  readonly namesake: number
}

/** `stamp` identifies a row's run and `group` its benchmark. `repeat` counts the rows that share both. */
type Entry = { readonly stamp: string; readonly group: string; readonly repeat: number }

const SHA_SHOWN = 8

/** The keys that tell rows apart. One that adds nothing to the others, as a benchmark's category, is left out. */
export function dividingKeys(table: readonly TableColumn[], rows: readonly Row[]): TableColumn[] {
  const namesFirst = columnsWith('key', table).sort(
    (a, b) => Number(isHeaded(b, 'name')) - Number(isHeaded(a, 'name')),
  )
  const keys: TableColumn[] = []
  let groups = 1
  for (const key of namesFirst) {
    const { size } = new Set(rows.map((row) => cellsIn(row, [...keys, key])))
    if (size > groups || key.decidedBy === 'user') keys.push(key)
    groups = size
  }
  return keys.sort((a, b) => a.index - b.index)
}

/** The row's cells in these columns, as one text by which rows can be grouped. `100.0` is the same setting as `100`. */
export function cellsIn({ cells }: Row, columns: readonly TableColumn[]): string {
  return columns
    .map(({ index, role }) =>
      role === 'key' ? cells[index]?.replace(/^(\d+)\.0+$/, '$1') : cells[index],
    )
    .join('\n')
    .normalize('NFKC')
}

/** `merge/threads=4`. The heading is added where the cell alone says nothing. */
export function groupName({ cells }: Row, keys: readonly TableColumn[]): string {
  const parts = keys.flatMap(({ index, heading }) => {
    const cell = cells[index] ?? ''
    if (cell === '') return []
    if (heading === undefined) return shownName(cell)
    const named = shownName(`${heading}=${cell}`)
    const needsHeading = /^(?:[\d.]+ ?\w{0,3}|true|false|yes|no|on|off)$/i.test(cell)
    return needsHeading ? named.replace(/^Param: /, '') : named.replace(`${heading}=`, '')
  })
  return parts.join('/')
}

/**
 * Orders the rows by date, and numbers their runs. Rows with different keys are of one run if they have the same
 * day and revision, and the same time or counter where rows share those. Keys that recur there begin another run.
 */
export function runRows(
  rows: readonly Row[],
  table: readonly TableColumn[],
  keys: readonly TableColumn[],
  isHistory = false,
): RunRow[] {
  const dates = columnsWith('date', table)
  const moments = dates.map((date) => momentsOf(datesIn(rows, date))).find(Boolean)
  let dated = rows.map((row, at) => ({ row, moment: moments?.[at] }))
  const counters = columnsWith('counter', table)
  const revisions = columnsWith('revision', table)
  const order =
    isHistory && !moments
      ? [...dates, ...revisions, ...counters].map(orderIn).find(Boolean)
      : undefined
  if (order === 'falling' || (moments?.[0]?.ms ?? 0) > (moments?.at(-1)?.ms ?? 0)) dated.reverse()
  dated.sort((a, b) => (a.moment?.ms ?? 0) - (b.moment?.ms ?? 0))

  // A script that loops over the versions several times leaves the runs of each far apart.
  const looped = revisions.find(({ cells }) => isLooped(cells))
  if (isHistory && looped && !moments && keys.length === 0)
    dated = [...Map.groupBy(dated, ({ row }) => row.cells[looped.index]).values()].flat()
  // Quick benchmarks share a second by chance, which must not divide the only run of a revision.
  const isRunPerRevision =
    revisions.length > 0 &&
    new Set(rows.map((row) => cellsIn(row, [...revisions, ...keys]))).size === rows.length
  const stamps = isRunPerRevision ? counters : [...dates, ...counters]
  const shared = [...revisions, ...stamps.filter(({ cells }) => recurs(cells))]
  const naming = {
    date: dates[0],
    counter: counters.find(({ name }) => !/^seed/i.test(name)),
    revision: revisions
      .toSorted((a, b) => new Set(b.cells).size - new Set(a.cells).size)
      .find(({ cells }) => new Set(cells).size > 1),
  }
  const originOf = (row: Row, moment: Moment | undefined, position: number): Origin => {
    const run = runName(row, moment, naming)
    return {
      position,
      line: row.line,
      ...(run && { run }),
      ...(moment && { atMs: moment.ms }),
      ...(isHistory && !moment && !order && isHash(run ?? '') && { isBareCommit: true }),
    }
  }
  if (keys.length === 0)
    return dated.map(({ row, moment }, at) => ({
      row,
      origin: originOf(row, moment, at + 1),
      namesake: 1,
    }))

  const repeats = new Map<string, number>()
  const entries = dated.map(({ row, moment }) => {
    const [stamp, group] = [`${moment?.day}\n${cellsIn(row, shared)}`, cellsIn(row, keys)]
    const repeat = (repeats.get(`${stamp}\n${group}`) ?? 0) + 1
    repeats.set(`${stamp}\n${group}`, repeat)
    return { row, moment, stamp, group, repeat }
  })
  const twice = namesUsedTwice(entries)
  const positions = new Map<string, number>()
  const hasOwnTimes = dates.some(({ cells }) => !recurs(cells))
  const rounds = isHistory && hasOwnTimes && twice.size === 0 ? roundsInTime(entries) : []
  return entries.map(({ row, moment, stamp, group, repeat }, at) => {
    const [namesake, round] = twice.has(group) ? [repeat, 1] : [1, rounds[at] ?? repeat]
    const position = getOrInsert(positions, `${stamp}\n${round}`, () => positions.size + 1)
    return { row, origin: originOf(row, moment, position), namesake }
  })
}

/** The way in which most of a column's versions, builds or dates follow each other. Hashes have none. */
function orderIn({ cells }: TableColumn): 'rising' | 'falling' | undefined {
  if (cells.some(isHash)) return undefined
  const { compare } = new Intl.Collator('en', { numeric: true })
  const names = cells.filter((cell) => /\d/.test(cell))
  const steps = names.map((name, at) => compare(name, names[at - 1] ?? name)).filter(Boolean)
  const risingShare = steps.filter((step) => step > 0).length / steps.length
  if (risingShare > 0.75) return 'rising'
  return risingShare < 0.25 ? 'falling' : undefined
}

/** A broken row that ends before its date stays beside the row above it, so that the others are still sorted. */
function datesIn(rows: readonly Row[], { index }: TableColumn): string[] {
  let date = ''
  return rows.map(({ cells }) => {
    date = cells[index] ?? date
    return date.normalize('NFKC')
  })
}

/**
 * Where some benchmarks ran more often than others, the second result of one need not belong with the second of another.
 * A run then lasts until a benchmark recurs. If that leaves hardly a suite, each row is a run.
 */
function roundsInTime(entries: readonly Entry[]): number[] {
  const stamps = [...Map.groupBy(entries, ({ stamp }) => stamp).values()]
  if (
    stamps.every(hasEvenGroups) &&
    (stamps.length <= entries.length / 2 || hasEvenGroups(entries))
  )
    return []
  let round = 1
  const lastRounds = new Map<string, number>()
  const rounds = entries.map(({ stamp, group }, at) => {
    if (lastRounds.get(group) === round || stamp !== entries[at - 1]?.stamp) round += 1
    lastRounds.set(group, round)
    return round
  })
  return recurs(rounds.map(String)) ? rounds : [...entries.keys()]
}

function hasEvenGroups(entries: readonly Entry[]): boolean {
  const groups = [...Map.groupBy(entries, ({ group }) => group).values()]
  return groups.every(({ length }) => length === groups[0]?.length)
}

/** If a few names recur in run after run, and the others do not, each of those stands for two benchmarks. */
function namesUsedTwice(entries: readonly Entry[]): Set<string> {
  const groups = [...Map.groupBy(entries, ({ group }) => group)]
  const doubled = groups.filter(([, rows]) => {
    const count = (wanted: number): number => rows.filter(({ repeat }) => repeat === wanted).length
    // Four rows of one name are repetitions.
    return count(2) >= 2 && count(2) > 0.75 * count(1) && count(4) === 0
  })
  return new Set(doubled.length < groups.length / 3 ? doubled.map(([group]) => group) : [])
}

/** A version or an abbreviated commit, or else a date, or else `run 41`. Other text is not repeated, because it might be secret. */
function runName(
  { cells }: Row,
  moment: Moment | undefined,
  columns: Readonly<Record<'date' | 'revision' | 'counter', TableColumn | undefined>>,
): string | undefined {
  const cellIn = (column: TableColumn | undefined): string => cells[column?.index ?? -1] ?? ''
  const [date, revision] = [cellIn(columns.date), cellIn(columns.revision)]
  if (/^[\da-f]{4,}$/.test(revision)) return revision.slice(0, SHA_SHOWN)
  if (/^(?=.*\d)[\w.+-]{1,20}$/.test(revision)) return quoted(revision)
  if (moment) return moment.day
  if (isDate(date)) return quoted(date)
  const counter = cellIn(columns.counter)
  if (!/^\d{1,6}$/.test(counter)) return undefined
  return `${/^build/i.test(columns.counter?.name ?? '') ? 'build' : 'run'} ${counter}`
}
