/** Splits text into rows of cells. Papa Parse reads CSV, once the comments and the loose quoting that people add are gone. */
import Papa from 'papaparse'
import { isDate } from './dates.ts'

export type Row = {
  /** The row's first line, counted from 1. */
  readonly line: number
  /** The row as it is written, without its comment. */
  readonly text: string
  readonly cells: readonly string[]
  /** In a file of several tables: the columns that the row's own table lacks. */
  readonly absent?: ReadonlySet<number>
}

/** A quote that stays open for longer is a stray one. */
const QUOTED_CHARS_MAX = 10_000
const COMMENT = /(?<=^|[\s\d])#.*|^[ \t]*\/\/.*/.source
/** `#N/A` or `#DIV/0!` as a line's first cell is a lost sample. In a later cell, it leaves the row short, which is noticed. */
const SHEET_ERROR = /^[ \t]*#(?:N\/?[ADV]\b|[A-Z/0]{3,8}[!?] *(?=$|[\t;|,]))/.source
/** Spaces separate cells, except before a unit and within `[2026-03-01 12:00]`. */
const SPACES = /\s+(?!(?:[nuµμm]?s|%)(?:\s|$)|[^[\]]{0,30}\])/
const NOT_DATA = /^(?:$|sep=.$|[-=+:| ]{3,}$)/

/** `text` has LF line ends. Without a delimiter, each line is one cell. */
export function splitRows(text: string, delimiter: string | undefined): Row[] {
  const rows =
    delimiter === undefined || delimiter === ' '
      ? lineRows(text, delimiter === ' ')
      : delimitedRows(strictCsv(text, delimiter), delimiter)
  return rows.filter((row) => !NOT_DATA.test(row.text) && row.cells.some((cell) => cell !== ''))
}

function lineRows(text: string, isSpaced: boolean): Row[] {
  const lines = text.replace(new RegExp(`(${SHEET_ERROR})|${COMMENT}`, 'gm'), '$1').split('\n')
  return lines.map((raw, index) => {
    const line = raw.trim()
    const cells = isSpaced
      ? line.split(SPACES).map(unbracketed)
      : [line.replace(/^=?"(.*)"$/, '$1').trim()]
    return { line: index + 1, text: line, cells }
  })
}

/** A log has its date in brackets. */
function unbracketed(cell: string): string {
  return cell.startsWith('[') && cell.endsWith(']') && isDate(cell.slice(1))
    ? cell.slice(1, -1)
    : cell
}

function delimitedRows(csv: string, delimiter: string): Row[] {
  const rows: Row[] = []
  let start = 0
  let line = 1
  Papa.parse<string[]>(csv, {
    delimiter,
    newline: '\n',
    step({ data, meta }) {
      const text = csv.slice(start, meta.cursor).trim()
      const cells = data.map((cell) => unbracketed(cell.trim().replaceAll('\n', ' ')))
      // A Markdown table has a bar at each end of a row.
      if (delimiter === '|' && text.startsWith('|')) cells.shift()
      if (delimiter === '|' && text.endsWith('|')) cells.pop()
      rows.push({ line, text, cells })
      line += text.includes('\n') ? text.split('\n').length : 1
      start = meta.cursor
    },
  })
  return rows
}

/**
 * Removes comments outside quotes, and the spaces or the `=` around a quoted cell. A stray quote would swallow the rows
 * below it, so a space before it makes it plain text. Every line keeps its number.
 */
function strictCsv(text: string, delimiter: string): string {
  const separator = `[${delimiter}]`
  const cellStart = `(?<=^|${separator})`
  const quoted = `${cellStart} *=?("(?:[^"]|""){0,${QUOTED_CHARS_MAX}}") *(?=$|${separator}|(?<= )#)`
  // `#,time_ms`, `Run #,time_ms` and `run #1,410` number their rows, and JMeter has `# Samples`.
  const numberSign = `#(?<=Label${separator} ?#)(?= Samples)|^[| ]*#(?= *${separator})|#(?<=${cellStart}[A-Za-z ]{0,40}[A-Za-z] #)\\d*(?= *${separator})`
  // In `Fix issue #12 again,410`, the row goes on.
  const signInName = `#(?<=[A-Za-z]:? #)(?=[^\\sA-Za-z][^\\n${delimiter}]{0,200}${separator}\\S)`
  const pattern = `${quoted}|(${SHEET_ERROR}|${numberSign}|${signInName})|${cellStart}(")|${COMMENT}`
  return text.replace(
    new RegExp(pattern, 'gm'),
    (_, cell?: string, kept?: string, stray?: string) => cell ?? kept ?? (stray ? ' "' : ''),
  )
}
