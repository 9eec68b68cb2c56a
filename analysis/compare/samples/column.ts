/** Reads one column of a table as a series. Its unit may stand in its cells, in a column of units or in its header. */
import type { Row } from './cells.ts'
import { isIdentifier } from './row-labels.ts'
import type { Column } from './rows.ts'
import { type Origin, type Problems, quoted, type Series } from './series.ts'
import { isFiller, meaningOf, SECONDS, type Unit, unitNamed, withoutUnit } from './units.ts'
import { decimalMarkOf, isNumber, readNumber } from './written-numbers.ts'

/** `position` counts the rows that have no value too. */
export type RunRow = { readonly row: Row; readonly position: number }

export type Table = {
  readonly columns: readonly Column[]
  /** A line above the table that names a rate, or else empty. */
  readonly caption: string
}

type Entry = { readonly value: number; readonly unit: Unit | undefined; readonly origin: Origin }

export function readColumn(
  column: Column,
  table: Table,
  runs: readonly RunRow[],
  problems: Problems,
): Series {
  const description = describe(column, table)
  const ofHeader = meaningOf(description).unit
  const entries = entriesOf(column, table, runs, ofHeader, problems)
  const units = entries.flatMap(({ unit }) => unit ?? [])
  // Cells may differ in their unit, as 900 KB and 1.1 MB do. They are converted to that of the first.
  const [first] = units
  const isInCells = first !== ofHeader
  const isTable = table.columns.length > 1
  const hasTimes = first?.kind === 'seconds' && (isInCells || isTable)
  const target = hasTimes ? SECONDS : first
  const { unit, better } = meaningOf(description, isInCells ? first : undefined)
  const { heading = '' } = column
  return {
    name: withoutUnit(heading) === '' ? undefined : quoted(heading),
    keys: [heading, withoutUnit(heading)],
    unit: hasTimes ? SECONDS : unit,
    better,
    shape: 'values',
    lists: [entries.map((one) => one.value * ((one.unit?.factor ?? 1) / (target?.factor ?? 1)))],
    origins: entries.map(({ origin }) => origin),
    problems,
    ...(isTable && { listedAs: quoted(column.name) }),
    ...(hasTimes && { timeUnits: [...new Set(units.map(({ name }) => name))] }),
  }
}

/** The column that has the unit of each of this column's cells: the next one, or one that is headed "unit". */
export function unitColumnOf({ index }: Column, columns: readonly Column[]): Column | undefined {
  const headed = columns.filter(({ name }) => /^(?:\w+[ _])?units?$/i.test(name))
  const isUnits = (other: Column | undefined): boolean => {
    const words = [...new Set(other?.cells)].filter((word) => word !== '')
    return words.length > 0 && words.every((word) => unitNamed(word) !== undefined)
  }
  return [columns[index + 1], headed.length === 1 ? headed[0] : undefined].find(isUnits)
}

/** The words that say what a column holds. If its header does not, words that recur beside every value may. */
function describe(column: Column, { columns, caption }: Table): string {
  const own = `${column.heading ?? ''} ${column.unitHeading ?? ''}`
  if (!isFiller(own) || meaningOf(own).unit !== undefined) return own
  const before = constantWords(columns.slice(0, column.index).reverse()).reverse()
  const after = constantWords(columns.slice(column.index + 1))
  // In `1007 ops/s errors: 3`, the unit belongs to the first number and the label to the second.
  if (before.length < column.index && unitNamed(before[0] ?? '')) before.shift()
  if (after.at(-1)?.endsWith(':')) after.pop()
  const beside = [caption, ...before, ...after].join(' ')
  // Below a header, a constant cell is as likely to be the name of a host.
  return column.heading === undefined || meaningOf(beside).better !== undefined ? beside : own
}

/** The words of the first columns that have the same one in every row. */
function constantWords(columns: readonly Column[]): string[] {
  const words: string[] = []
  for (const { cells } of columns) {
    const [word = ''] = cells
    if (isNumber(word) || cells.some((cell) => cell !== word && cell !== '')) break
    words.push(word)
  }
  return words
}

/** The numbers whose unit is of the same kind as that of most others. The rest are problems. */
function entriesOf(
  column: Column,
  { columns }: Table,
  runs: readonly RunRow[],
  ofHeader: Unit | undefined,
  problems: Problems,
): Entry[] {
  const cells = runs.map(({ row }) => row.cells[column.index] ?? '')
  const mark = decimalMarkOf(cells)
  if (mark === undefined) {
    const at = cells.findIndex((cell) => cell.includes(',') && isNumber(cell))
    problems.add(
      `line ${runs[at]?.row.line}: the comma in ${cells[at]} may separate thousands or decimals. Remove it, or write a decimal point`,
    )
    return []
  }
  const unitColumn = unitColumnOf(column, columns)
  const identifier = columns.find((other) => other !== column && isIdentifier(other))
  const entries = runs.map(({ row, position }, at): Entry | undefined => {
    const number = readNumber(cells[at] ?? '', mark)
    if (number === undefined) return undefined
    const beside = unitColumn && unitNamed(row.cells[unitColumn.index] ?? '')
    const run = identifier && runName(identifier, row)
    const origin = { position, line: row.line, ...(run && { run }) }
    return { value: number.value, unit: number.unit ?? beside ?? ofHeader, origin }
  })
  const kind = commonestKind(entries)
  return entries.filter((entry, at): entry is Entry => {
    if (entry !== undefined && entry.unit?.kind === kind) return true
    const shown = quoted(cells[at] || 'an empty cell')
    problems.add(`line ${runs[at]?.row.line} ${faultOf(entry, kind)}: ${shown}`)
    return false
  })
}

/** In a tie, the numbers without a unit win. */
function commonestKind(entries: readonly (Entry | undefined)[]): Unit['kind'] | undefined {
  const counts = new Map<Unit['kind'] | undefined, number>([[undefined, 0]])
  for (const entry of entries)
    if (entry) counts.set(entry.unit?.kind, (counts.get(entry.unit?.kind) ?? 0) + 1)
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0]
}

function faultOf(entry: Entry | undefined, kind: Unit['kind'] | undefined): string {
  if (entry === undefined) return 'is not a number'
  if (entry.unit === undefined) return 'has no unit, unlike the others'
  return kind === undefined ? 'has a unit, unlike the others' : 'has another kind of unit'
}

/** `run 41`, a date or an abbreviated commit. Other text is not repeated, because it might be secret. */
function runName({ index, name }: Column, { cells }: Row): string | undefined {
  const cell = cells[index] ?? ''
  if (/^\d{1,6}$/.test(cell)) return `${/^build/i.test(name) ? 'build' : 'run'} ${cell}`
  if (/^(?:commit|sha)/i.test(name) && /^[\da-f]{7,}$/.test(cell)) return cell.slice(0, 8)
  return /^\d{1,4}[-/.:][\d/.:TZ+ -]{1,30}$/.test(cell) ? cell : undefined
}
