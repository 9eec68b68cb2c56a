/** Splits a list of numbers, or a table with any usual delimiter, into its header and its rows. */

import { type Row, splitRows } from './cells.ts'
import { isDate } from './dates.ts'
import { isMost, type KnownColumn } from './table-column.ts'
import { joinedSections } from './table-sections.ts'
import { isRate, meaningOf, statedDirection, unitNamed } from './units.ts'
import { BLANK, isNumber, isOrdinaryNumber } from './written-numbers.ts'

export type Rows = {
  readonly header: readonly string[] | undefined
  /** A row of units below the header. */
  readonly units: readonly string[] | undefined
  /** For each heading. */
  readonly known?: readonly (KnownColumn | undefined)[]
  /** A title or a first comment that ends in a rate, such as `# ops/s`, or says that higher is better. Otherwise empty. */
  readonly caption: string
  readonly rows: readonly Row[]
  /** Undefined for one number per line. */
  readonly delimiter: string | undefined
}

/** In order of preference: a comma or a space may also be part of a number. */
const DELIMITERS = ['\t', ';', '|', ',', ' '] as const
/** The delimiter is chosen from this many rows. */
const HEAD_ROWS = 200
/** A header, and the titles above it. */
const HEADER_LINES_MAX = 4
/** From this many lines that count up, the rows are taken as numbered, whatever their header. */
const COUNTED_ROWS_MIN = 5
/** A longer text is a sentence, and no mark for a lost probe. */
const LOST_CHARS_MAX = 30
/** An outage may outlast the rows from which the delimiter is usually chosen. */
const OUTAGE_ROWS_MAX = 5000
/** What a script prints instead of a result. Such a line is a lost sample, even where a header could be. */
export const FAILURE =
  /^(?:[-+?]|n\/?a|nan|[+-]?inf(?:inity)?|null|none|nil|undefined|dnf)$|^#|^[<>~]? ?[\d０-９]|^(?:about|approx\.?|ca\.?|over|under) \d|\w(?:error|exception)\b|\b(?:traceback|e(?:timedout|conn\w+|addr\w+|\w+unreach|pipe|noent|acces)|time[d -]*out|err(?:or)?|fail(?:ed|ure)?|crash(?:ed)?|killed|abort(?:ed)?|refused|panic|oom|hang|hung|lost|exceeded|unreachable|segfault|fault|terminated|skipped|missing|no|not|never)\b/i
/** The state of a peer that did not answer. These words are also names, so `FAILURE` lacks them. */
export const UNANSWERED = /^(?:down|dead|offline|drop(?:ped)?|loss|unhealthy)$/i
/** A spreadsheet's last rows, which repeat the others. */
const SUMMARY = /^(?:(?:grand |sub)?totals?|sum|mean|average|avg|median|min|max|std ?dev)\W?$/i
/** The heading above the names of a table's rows. */
const CORNER =
  /^(?:|name|benchmark|algorithm|method|implementation|date|commit|version|size|threads|n)$/i
/** The start of a row, and not of a number with a decimal comma. */
const UNIX_TIME = /^\d{10,19},/

/** What a probe that got no answer leaves in place of its time. */
export function isLostValue(cell: string): boolean {
  return (
    BLANK.test(cell) ||
    (cell.length <= LOST_CHARS_MAX && FAILURE.test(cell) && !/^\W* ?\d/.test(cell))
  )
}

/** The rows of a sample keep their layout, because the rest of the file is read by position. */
export function rowsOf(text: string, { isSample = false, splitsAtCommas = false } = {}): Rows {
  const usual = splitsAtCommas ? ',' : delimiterOf(headOf(text, HEAD_ROWS) ?? text)
  // A date has spaces and numbers even in a row that has lost its value.
  const delimiter = usual && usual !== ' ' ? usual : (outageDelimiterOf(text) ?? usual)
  const all = withoutSignComments(splitRows(text, delimiter))
  const headings = headingsOf(all)
  const header =
    headings.at(-1)?.cells.length === 1 && delimiter ? undefined : headings.at(-1)?.cells
  const below = all.filter((row) => !headings.includes(row))
  const units = header && isUnitsRow(below) ? below[0]?.cells : undefined
  const repeats = (heading: readonly string[] | undefined, { cells }: Row): boolean =>
    cells.length === heading?.length && cells.every((cell, at) => cell === heading[at])
  const rows = below.filter((row) => !(delimiter && repeats(header, row)) && !repeats(units, row))
  while (delimiter && isSummary(rows.at(-1), rows[0])) rows.pop()
  // A list may end with `avg`, and the average below it.
  while (!delimiter && isSummary(rows.at(-2), rows[0])) rows.splice(-2)
  const titles = headings.filter(({ cells }) => cells !== header).map(({ cells }) => cells[0] ?? '')
  const caption = [...titles, /^#([^\d\n]*)\n/.exec(text)?.[1] ?? ''].find(isCaption)
  const mayBeJoined = header && delimiter && !units && !isSample
  const headerAt = all.findIndex(({ cells }) => cells === header)
  const joined =
    mayBeJoined &&
    joinedSections({ header, rows: all.slice(headerAt + 1) }, all[headerAt - 1]?.cells[0] ?? '')
  return { header, units, caption: caption ?? '', rows, delimiter, ...joined }
}

/** "Throughput test" may stand above times, so that word counts only alone. */
export function isCaption(title: string): boolean {
  if (/^\s*throughput\W*$/i.test(title) || statedDirection(title) === 'higher') return true
  return /(?:\/| per )\w+\W{0,3}$/.test(title) && isRate(meaningOf(title).unit)
}

/** The first lines, without counting empty lines and comments. Undefined if there are fewer. */
export function headOf(text: string, lines: number): string | undefined {
  const filledLine = /^[ \t]*[^\s#].*/gm
  for (let count = 0; count < lines; count += 1) if (!filledLine.test(text)) return undefined
  return text.slice(0, filledLine.lastIndex)
}

/** A row that starts with the cell `#` is the header if it stands where one would. Elsewhere it is a comment. */
function withoutSignComments(rows: readonly Row[]): Row[] {
  const isSigned = ({ cells }: Row): boolean => cells[0] === '#'
  const firstData = rows.findIndex((row) => !isSigned(row) && row.cells.some(isNumber))
  const width = rows[firstData]?.cells.length
  const above = rows
    .slice(0, firstData)
    .filter(({ cells }) => cells.length === width && cells[0] && cells[1] && !cells.some(isNumber))
  const header = above.every(isSigned) ? above.at(-1) : undefined
  return rows.filter((row) => row === header || !isSigned(row))
}

/** Whether the first row has no number, but a unit above a number. */
function isUnitsRow([first, next]: readonly Row[]): boolean {
  if (first === undefined || first.cells.some(isNumber)) return false
  return first.cells.some(
    (cell, at) => (cell === '%' || unitNamed(cell)) && isNumber(next?.cells[at] ?? ''),
  )
}

/** The titles, and then the header. A table's header is its first widest row without a number. */
function headingsOf(all: readonly Row[]): Row[] {
  if (!all.some(({ cells }) => cells.some(isNumber)))
    return all.slice(0, 1).filter(({ cells }) => cells.length > 1)
  const head = all.slice(0, HEADER_LINES_MAX + 1)
  const isValue = head.at(-1)?.cells.some(isOrdinaryNumber) ? isOrdinaryNumber : isNumber
  const firstData = head.findIndex(({ cells }) => cells.some(isValue))
  if (hasNumberHeadings(head)) return all.slice(0, 1)
  const leading = head
    .slice(0, firstData === -1 ? HEADER_LINES_MAX : firstData)
    .filter((row) => !isLostRow(row, all))
  const filled = ({ cells }: Row) => cells.filter((cell) => cell !== '')
  const widths = leading.map((row) => filled(row).length)
  const widest = Math.max(1, ...widths)
  return leading.slice(0, widest > 1 ? widths.indexOf(widest) + 1 : undefined).filter((row) => {
    const [first = '', ...others] = filled(row)
    // `rtt_ms,error` is a header above times, although it looks like a benchmark that failed.
    const headsTimes =
      meaningOf(first).better === 'lower' && isNumber(head[firstData]?.cells[0] ?? '')
    if (others.length > 0 && headsTimes && !FAILURE.test(first)) return true
    if (others.length > 0) return !others.every((cell) => FAILURE.test(cell) && !/^\d/.test(cell))
    return !FAILURE.test(first) && !all.some((other) => other !== row && other.cells[0] === first)
  })
}

/** Whether a row without a number begins like those with one, and lacks their value. A recording may start during an outage. */
function isLostRow({ cells }: Row, all: readonly Row[]): boolean {
  const [start = '', ...others] = cells
  const isAnswered = (row: Row): boolean => row.cells.some(isOrdinaryNumber)
  const last = all.find(isAnswered)?.cells.findLastIndex(isOrdinaryNumber) ?? 0
  if (others.length === 0 || last === 0 || !isLostValue(cells[last] ?? '')) return false
  return isDate(start) || all.some((row) => row.cells[0] === start && isAnswered(row))
}

/** Whether the first row is such as `name,128,256,512`: growing sizes, beside a word that is a heading. */
function hasNumberHeadings([first, ...below]: readonly Row[]): boolean {
  const cells = first?.cells ?? []
  const sizes = cells.filter(isNumber)
  const areSizes = sizes.every(
    (cell, at) => /^\d+$/.test(cell) && Number(cell) > Number(sizes[at - 1] ?? -1),
  )
  const isHeading = (cell: string, at: number): boolean => {
    const others = below.map((row) => row.cells[at] ?? '')
    if (at === 0 && CORNER.test(cell)) return !others.includes(cell)
    return /^\p{L}/u.test(cell) && !FAILURE.test(cell) && others.every(isNumber)
  }
  const isAsWide = below[0]?.cells.length === cells.length
  return sizes.length >= 3 && areSizes && isAsWide && cells.some(isHeading)
}

function isSummary(last: Row | undefined, first: Row | undefined): boolean {
  return SUMMARY.test(last?.cells[0] ?? '') && !SUMMARY.test(first?.cells[0] ?? '')
}

/** Undefined for one number per line. */
function delimiterOf(head: string): string | undefined {
  return DELIMITERS.find((delimiter) => {
    const split = withoutSignComments(splitRows(head, delimiter))
    const lines = split.map(({ text }) => text)
    if (delimiter !== ' ' && hasSeveralHeaders(split)) return true
    if (delimiter === ',' && hasDecimalCommas(lines)) return false
    const isRow = ({ cells }: Row) =>
      cells.length > 1 &&
      cells.some((cell) => isNumber(delimiter === '\t' ? cell.replace(/^\w+=/, '') : cell))
    const [first = [], ...rest] = split.map(({ cells }) => cells)
    const hasHeader =
      first.length > 1 &&
      !first.some(isNumber) &&
      rest.filter((one) => one.length === first.length).length >= 0.9 * rest.length
    if (hasHeader && delimiter !== ' ' && rest.length > 0) return true
    if (!isMost(split, isRow)) return false
    // `2,405` is a row, and not a number, below a header with two names or if the rows are numbered.
    if (!isMost(split, ({ text }) => isNumber(text))) return true
    // `50 400` is a row if no line has a number of another length, or decimals, to show otherwise.
    const numbers = lines.filter((line) => isNumber(line.trim()))
    if (delimiter === ' ' && numbers.every((line) => /^\d+ \d{3}$/.test(line.trim()))) return true
    const rows = [first, ...rest]
    const names = rows.filter((cells) => !cells.some(isNumber) && cells.length > 1)
    if (numbers.every((line) => UNIX_TIME.test(line.trim()))) return true
    const isNamed = delimiter !== ' ' && names.length === 1
    return isNamed || isCounter(rows.flatMap(([cell = '']) => (isNumber(cell) ? cell : [])))
  })
}

/** For a table in which most rows have no number, because they lost it. */
function outageDelimiterOf(text: string): string | undefined {
  const head = headOf(text, OUTAGE_ROWS_MAX) ?? text
  return DELIMITERS.find((delimiter) => {
    if (!head.includes(delimiter)) return false
    const rows = splitRows(head, delimiter)
    const first = rows.find(({ cells }) => cells.length > 1 && cells.some(isOrdinaryNumber))
    if (first === undefined || isNumber(first.text)) return false
    // Between spaces, any sentence has several cells.
    const isRow = ({ cells }: Row): boolean =>
      (delimiter === ' ' ? cells.length === first.cells.length : cells.length > 1) &&
      cells.some((cell) => isNumber(cell) || isLostValue(cell) || UNANSWERED.test(cell))
    return rows.filter(isRow).length >= 0.9 * rows.length
  })
}

/** In short tables below each other, the titles and headers can outnumber the rows. */
function hasSeveralHeaders(rows: readonly Row[]): boolean {
  const [first, ...later] = rows.filter(({ cells }, at) => {
    const below = rows[at + 1]?.cells ?? []
    const isWords = cells.length > 1 && !cells.some((cell) => isNumber(cell) || FAILURE.test(cell))
    return isWords && below.length === cells.length && below.some(isNumber)
  })
  return later.some(({ cells }) => cells[0] === first?.cells[0])
}

/**
 * Whether lines such as `0,95` are numbers, although they could be rows of two cells. No cell is written `02`, a table's
 * header has the delimiter of its rows, and a few numbers can begin with 0, 1 and 2 by chance.
 */
function hasDecimalCommas([first = '', ...rest]: readonly string[]): boolean {
  const numbers = [first, ...rest].map((line) => line.trim()).filter(isNumber)
  if (numbers.length === 0 || numbers.length <= rest.length / 2) return false
  const [, secondHeading = ''] = first.split(',')
  if (/^\p{L}/u.test(secondHeading) && !unitNamed(secondHeading)) return false
  if (numbers.some((line) => /^\d+,0\d/.test(line))) return true
  if (isNumber(first.trim()) || /,\S/.test(first)) return false
  const wholeParts = numbers.map((line) => line.split(',')[0] ?? '')
  return numbers.length < COUNTED_ROWS_MIN || !isCounter(wholeParts)
}

/** Whether the cells count up by one from 0 or 1, as the numbers of rows do. */
export function isCounter(cells: readonly string[]): boolean {
  const start = Number(cells[0])
  const isFromStart = cells.length >= 3 && (start === 0 || start === 1)
  return (
    isFromStart &&
    cells.every((cell, index) => cell === String(start + index).padStart(cell.length, '0'))
  )
}
