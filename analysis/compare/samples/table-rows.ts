/**
 * Gives a table with one run in each row. A table with a run in each column is turned. Of a long table only a sample is
 * held, from which its layout is found, because ten million rows as objects would not fit in memory.
 */

import {
  areAlike,
  areWords,
  hasRepeats,
  isRevision,
  isRising,
  isSerial,
  isSpreadWidely,
} from './cell-patterns.ts'
import { type Row, splitRows } from './cells.ts'
import { isDate } from './dates.ts'
import { headOf, type Rows, rowsOf } from './rows.ts'
import { chosenIndex, type SeriesChoice, VALUES_MAX } from './series.ts'
import { isNumber, isOrdinaryNumber } from './written-numbers.ts'

export type TableRows = Rows & {
  /** Only for a long table, whose `rows` are a sample. Visits every row, in the order of the file. */
  readonly forEachRow?: (visit: (row: Row) => void) => void
  /** It has more rows than one series may have. */
  readonly isTooLong?: boolean
}

/** More names than this are data, and each would add a cell to every row. */
const ADDED_NAMES_MAX = 50
const RUNS_ACROSS_MIN = 5
const HELD_LINES_MAX = 200_000
/** The sample consists of stretches, because rows at a fixed distance could all be of one benchmark. */
const STRETCHES = 100
const STRETCH_LINES = 100
/** A line that has no quote, comment, rule or bar is split at its delimiters. */
const NEEDS_PARSER = /["#|]|^\s*\/\/|^\W*$/

export function tableRows(text: string, choice: SeriesChoice, splitsAtCommas = false): TableRows {
  if (endOfLines(text, 0, HELD_LINES_MAX) === text.length) {
    const split = rowsOf(text, { splitsAtCommas })
    const rows = choice.isWhole ? withCommentAsHeader(split, text) : split
    const table = padded(rejoined(withNamedValues(rows, text)))
    if (table.header) return turned(table, choice)
    return turnedWithoutHeader(choice.isRecording ? withLostCells(table) : table, choice)
  }
  const sample = rowsOf(sampleOf(text), { isSample: true, splitsAtCommas })
  const body = text.slice(endOfLines(text, 0, (sample.rows[0]?.line ?? 1) - 1))
  const isTooLong = headOf(body, VALUES_MAX + 1) !== undefined
  return { ...sample, isTooLong, forEachRow: (visit) => visitRows(text, sample, visit) }
}

/** For gnuplot and NumPy, the header is a comment. Between spaces, its words could be prose. */
function withCommentAsHeader(table: Rows, text: string): Rows {
  const {
    header,
    delimiter,
    rows: [first],
  } = table
  if (header || !first || !delimiter || delimiter === ' ') return table
  const above = text.split('\n', first.line - 1).at(-1) ?? ''
  const cells = splitRows(above.replace(/^# */, ''), delimiter)[0]?.cells ?? []
  const isProse = above.includes(', ') && !first.text.includes(', ')
  const fits = cells.length === first.cells.length && !cells.some(isNumber)
  return above.startsWith('#') && fits && !isProse ? { ...table, header: cells } : table
}

/** Reads rows such as `name=join wall_s=1.5`, if they all begin with the names of the first, and no number stands alone. */
function withNamedValues(table: Rows, text: string): Rows {
  const { rows, delimiter } = table
  if (!rows[0]?.text.includes('=') || rows.some(({ cells }) => cells.some(isNumber))) return table
  // The first line may have been taken for a header.
  const split = splitRows(text, delimiter).map((row) => {
    const words = row.cells.flatMap((cell) => (cell.includes('=') ? cell.split(/\s+/) : cell))
    const names = words.map((word) => /^(\w+)=/.exec(word)?.[1] ?? '')
    return { names, row: { ...row, cells: words.map((word) => word.replace(/^\w+=/, '')) } }
  })
  const names = split[0]?.names ?? []
  if (
    !names.some(Boolean) ||
    split.some((one) => String(one.names.slice(0, names.length)) !== String(names))
  )
    return table
  const later = split.flatMap((one) => one.names.slice(names.length))
  const added = [...new Set(later)]
  if (added.includes('') || added.length > ADDED_NAMES_MAX) return table
  const aligned = split.map(({ row, names: own }) => ({
    ...row,
    cells: [
      ...row.cells.slice(0, names.length),
      ...added.map((name) => row.cells[own.lastIndexOf(name)] ?? ''),
    ],
  }))
  return { ...table, header: [...names, ...added], rows: aligned }
}

/** Repairs an unquoted name such as `copy (small, aligned)`, if that gives its row the width of the header. */
function rejoined(table: Rows): Rows {
  const { header, rows, delimiter } = table
  if (!header || delimiter !== ',') return table
  const whole = (row: Row): Row => {
    const extra = row.cells.length - header.length
    if (extra <= 0) return row
    const start = row.cells.findIndex((cell) => cell.lastIndexOf('(') > cell.lastIndexOf(')'))
    const end = row.cells.findIndex((cell, at) => at > start && cell.includes(')'))
    if (start === -1 || end - start !== extra) return row
    const name = row.cells.slice(start, end + 1).join(', ')
    return { ...row, cells: row.cells.toSpliced(start, extra + 1, name) }
  }
  return { ...table, rows: rows.map(whole) }
}

/** A history gains columns, which its older rows lack. A single short row is more likely to be broken. */
function padded(table: Rows): Rows {
  const { header = [], rows } = table
  const older = rows.findIndex(({ cells }) => cells.length >= header.length)
  if (older < 2 || !rows[0]?.cells.some(isDate)) return table
  const whole = (row: Row): Row => ({ ...row, cells: header.map((_, at) => row.cells[at] ?? '') })
  return { ...table, rows: rows.map((row, at) => (at < older ? whole(row) : row)) }
}

/** The row of a lost probe may end before its time. Without a header, the rows that have one give the table its width. */
function withLostCells(table: Rows): Rows {
  const { rows, delimiter } = table
  const endsInNumber = ({ cells }: Row): boolean => isOrdinaryNumber(cells.at(-1) ?? '')
  const answered = delimiter === ' ' ? [] : rows.filter(endsInNumber)
  const width = answered[Math.floor(answered.length / 2)]?.cells.length ?? 0
  const whole = (row: Row): Row =>
    row.cells.length === width - 1 && !endsInNumber(row)
      ? { ...row, cells: [...row.cells, ''] }
      : row
  return { ...table, rows: rows.map(whole) }
}

/** Turns `benchmark,v1.0,v1.1,v1.2` into `benchmark,version,value`, unless the user has chosen one of those columns. */
function turned(table: Rows, choice: SeriesChoice): Rows {
  const { header = [], rows } = table
  const isRun = (heading: string): boolean =>
    /^(?:run|trial|rep|iter(?:ation)?|sample)[ _#-]*\d/i.test(heading)
  const runs = header.filter((one) => isDate(one) || isRevision(one) || isRun(one))
  const first = header.indexOf(runs[0] ?? '')
  const names = rows.map(({ cells }) => cells[0] ?? '')
  const areNames = !isSerial(names) && !names.some(isDate)
  if (runs.length < 3 || first < 1 || !areNames || chosenIndex(runs, choice) !== undefined)
    return table
  const unit = runs.every(isRun) ? (runs[0]?.replace(/^\D*\d+/, '') ?? '') : ''
  return {
    ...table,
    header: [
      header[0] || 'name',
      ...header.slice(1, first),
      runs.every(isRun) ? 'run' : 'version',
      `value${unit}`,
    ],
    units: undefined,
    rows: header.flatMap((run, at) =>
      rows
        .filter(({ cells }) => runs.includes(run) && cells[at])
        .map((row) => ({
          ...row,
          cells: [...row.cells.slice(0, first), run, row.cells[at] ?? ''],
        })),
    ),
  }
}

/** Turns rows such as `merge,41,43,42,44,41`, whose numbers are too alike and too unordered to be different measurements. */
function turnedWithoutHeader(table: Rows, choice: SeriesChoice): Rows {
  const names = table.rows.map(({ cells }) => cells[0] ?? '')
  const areNames = !hasRepeats(names) && areWords(names) && !names.some(isDate)
  if (!areNames || /^(?:column )?\d+$/.test(choice.name ?? '')) return table
  const runs = table.rows.map(({ cells }) => cells.slice(1).filter(Boolean))
  const areRuns = (cells: readonly string[]): boolean =>
    cells.length >= RUNS_ACROSS_MIN &&
    cells.every(isNumber) &&
    areAlike(cells) &&
    !isSpreadWidely(cells.slice(1))
  if (!runs.every(areRuns) || runs.every(isRising)) return table
  return {
    ...table,
    header: ['name', 'value'],
    rows: table.rows.flatMap((row, at) =>
      (runs[at] ?? []).map((cell) => ({ ...row, cells: [names[at] ?? '', cell] })),
    ),
  }
}

function endOfLines(text: string, start: number, lines: number): number {
  let end = start
  for (let line = 0; line < lines && end < text.length; line += 1)
    end = text.indexOf('\n', end) + 1 || text.length
  return end
}

function sampleOf(text: string): string {
  return Array.from({ length: STRETCHES }, (_, index) => {
    const start =
      index === 0 ? 0 : endOfLines(text, Math.floor((index * text.length) / STRETCHES), 1)
    return text.slice(start, endOfLines(text, start, STRETCH_LINES))
  }).join('')
}

function visitRows(
  whole: string,
  { rows, header, delimiter }: Rows,
  visit: (row: Row) => void,
): void {
  let line = rows[0]?.line ?? 1
  for (let start = endOfLines(whole, 0, line - 1); start < whole.length; line += 1) {
    const end = endOfLines(whole, start, 1)
    const text = whole.slice(start, end)
    const cells = cellsOf(text, delimiter)
    if (cells && !header?.every((heading, at) => heading === cells[at]))
      visit({ line, text, cells })
    start = end
  }
}

function cellsOf(line: string, delimiter: string | undefined): readonly string[] | undefined {
  // Quotes around a plain cell change nothing, and some programs write them in every row.
  const text = line.includes('"') ? line.replace(/"([\w.:/+-]+)"/g, '$1') : line
  if (delimiter === ' ' || NEEDS_PARSER.test(text)) return splitRows(line, delimiter)[0]?.cells
  return delimiter === undefined ? [text.trim()] : text.split(delimiter).map((cell) => cell.trim())
}
