/** Splits a list of numbers, or a table with any usual delimiter, into its header and its rows. */
import { isNumber } from './written-numbers.ts'

export type Row = {
  /** Counted from 1. */
  readonly line: number
  readonly cells: readonly string[]
}

export type Column = {
  readonly index: number
  readonly name: string
  readonly cells: readonly string[]
}

export type Rows = { readonly header: readonly string[] | undefined; readonly rows: readonly Row[] }

type Line = { readonly line: number; readonly text: string }

/** In order of preference: a comma or a space may also be part of a number. */
const DELIMITERS = ['\t', ';', '|', ',', ' '] as const
/** The delimiter is chosen from this many lines. */
const HEAD_LINES = 200
/** A header, and the titles above it. */
const HEADER_LINES_MAX = 4
/** From this many lines that count up, the rows are taken as numbered, whatever their header. */
const COUNTED_ROWS_MIN = 5
/** What a script prints instead of a result. Such a line is a lost sample, even where a header could be. */
export const FAILURE =
  /^(?:[-+?]|n\/?a|nan|[+-]?inf(?:inity)?|null|none|nil|undefined|dnf)$|^#|^[<>~]? ?[\d０-９]|^(?:about|approx\.?|ca\.?|over|under) \d|\w(?:error|exception)\b|\b(?:traceback|e(?:timedout|conn\w+|addr\w+|\w+unreach|pipe|noent|acces)|time[d -]*out|err(?:or)?|fail(?:ed|ure)?|crash(?:ed)?|killed|abort(?:ed)?|refused|panic|oom|hang|hung|lost|exceeded|unreachable|segfault|fault|terminated|skipped|missing|no|not|never)\b/i
/** A spreadsheet's last rows, which repeat the others. */
const SUMMARY = /^(?:(?:grand |sub)?totals?|sum|mean|average|avg|median|min|max|std ?dev)\W?$/i
const COMMENT = /(?:^|(?<=[\s\d]))#.*/
/** `#N/A` or `#DIV/0!` as a line's first cell is a lost sample. In a later cell, it leaves the row short, which is noticed. */
const SHEET_ERROR = /^\s*#(?:N\/?[ADV]\b|[A-Z/0]{3,8}[!?]\s*(?:$|[\t;|,]))/
/** The start of a row, and not of a number with a decimal comma. */
const UNIX_TIME = /^\d{10,19},/
const NOT_DATA = /^(?:$|\/\/|sep=.$|[-=+:| ]{3,}$)/

export function rowsOf(text: string): Rows {
  const lines = text.split(/\r\n|\n|\r/).flatMap((raw, index): Line[] => {
    const uncommented = SHEET_ERROR.test(raw) ? raw : raw.replace(COMMENT, '')
    return NOT_DATA.test(uncommented.trim()) ? [] : [{ line: index + 1, text: uncommented }]
  })
  const delimiter = delimiterOf(lines.slice(0, HEAD_LINES).map((one) => one.text))
  const all = lines
    .map(({ line, text }) => ({ line, cells: cellsOf(text, delimiter) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''))
  const headings = headingsOf(all)
  const header =
    headings.at(-1)?.cells.length === 1 && delimiter ? undefined : headings.at(-1)?.cells
  const isData = (row: Row) =>
    !headings.includes(row) && !(delimiter && String(row.cells) === String(header))
  const rows = all.filter(isData)
  while (delimiter && isSummary(rows.at(-1), rows[0])) rows.pop()
  return { header, rows }
}

/** The titles, and then the header. A table's header is its first widest row without a number. */
function headingsOf(all: readonly Row[]): Row[] {
  if (!all.some(({ cells }) => cells.some(isNumber))) return []
  const head = all.slice(0, HEADER_LINES_MAX + 1)
  const firstData = head.findIndex(({ cells }) => cells.some(isNumber))
  const leading = head.slice(0, firstData === -1 ? HEADER_LINES_MAX : firstData)
  const filled = ({ cells }: Row) => cells.filter((cell) => cell !== '')
  const widths = leading.map((row) => filled(row).length)
  const widest = Math.max(1, ...widths)
  return leading.slice(0, widest > 1 ? widths.indexOf(widest) + 1 : undefined).filter((row) => {
    const [first = '', ...others] = filled(row)
    if (others.length > 0) return !others.every((cell) => FAILURE.test(cell))
    return !FAILURE.test(first) && !all.some((other) => other !== row && other.cells[0] === first)
  })
}

function isSummary(last: Row | undefined, first: Row | undefined): boolean {
  return SUMMARY.test(last?.cells[0] ?? '') && !SUMMARY.test(first?.cells[0] ?? '')
}

/** Undefined for one number per line. */
function delimiterOf(lines: readonly string[]): string | undefined {
  const isMost = (test: (line: string) => boolean) => lines.filter(test).length > lines.length / 2
  return DELIMITERS.find((delimiter) => {
    if (delimiter === ',' && hasDecimalCommas(lines)) return false
    const isRow = (line: string) => {
      const cells = cellsOf(line, delimiter)
      return cells.length > 1 && cells.some(isNumber)
    }
    const [first = [], ...rest] = lines.map((line) => cellsOf(line, delimiter))
    const hasHeader =
      first.length > 1 && !first.some(isNumber) && rest.every((one) => one.length === first.length)
    if (hasHeader && delimiter !== ' ' && rest.length > 0) return true
    if (!isMost(isRow)) return false
    // `2,405` is a row, and not a number, below a header with two names or if the rows are numbered.
    if (!isMost((line) => isNumber(line.trim()))) return true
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

/**
 * Whether lines such as `0,95` are numbers, although they could be rows of two cells. No cell is written `02`, a table's
 * header has the delimiter of its rows, and a few numbers can begin with 0, 1 and 2 by chance.
 */
function hasDecimalCommas([first = '', ...rest]: readonly string[]): boolean {
  const numbers = [first, ...rest].map((line) => line.trim()).filter(isNumber)
  if (numbers.length === 0 || numbers.length <= rest.length / 2) return false
  if (numbers.some((line) => /^\d+,0\d/.test(line))) return true
  if (isNumber(first.trim()) || /,\S/.test(first)) return false
  const wholeParts = numbers.map((line) => line.split(',')[0] ?? '')
  return numbers.length < COUNTED_ROWS_MIN || !isCounter(wholeParts)
}

/** Whether the cells count up by one from 0 or 1, as the numbers of rows do. */
export function isCounter(cells: readonly string[]): boolean {
  const start = Number(cells[0])
  const isFromStart = cells.length >= 3 && (start === 0 || start === 1)
  return isFromStart && cells.every((cell, index) => cell === String(start + index))
}

function cellsOf(line: string, delimiter: string | undefined): string[] {
  if (delimiter === undefined) return [unquoted(line)]
  if (delimiter === ' ') return line.trim().split(/\s+(?![nuµμm]?s(?:\s|$))/)
  const cells = ['']
  let isQuoted = false
  for (const character of delimiter === '|' ? line.replace(/^\s*\||\|\s*$/g, '') : line) {
    if (character === '"') isQuoted = !isQuoted
    if (character === delimiter && !isQuoted) cells.push('')
    else cells[cells.length - 1] += character
  }
  return cells.map(unquoted)
}

function unquoted(cell: string): string {
  return cell
    .trim()
    .replace(/^=?"(.*)"$/, '$1')
    .trim()
}
