/** Writes the fields of our CSV tables, and reads their rows. */
import Papa from 'papaparse'

/** Spreadsheets may also split fields at semicolons and tabs. */
const NEEDS_QUOTES = /[",;\t\r\n]/
/** Text that a spreadsheet would evaluate. Leading apostrophes match too, which makes the guard reversible. */
const FORMULA = /^'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/
const CONTROL = /(?![\t\r\n])\p{Cc}/gu

/** Formats one field. Text that looks like a formula gets a leading apostrophe, which `readTable` removes. */
export function csvField(value: string | number | boolean | null | undefined): string {
  if (typeof value !== 'string') return String(value ?? '')
  const text = FORMULA.test(value) ? `'${value}` : value
  return NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/** A field of a table that is exported and never read back. A name in it must not control the terminal that shows the file. */
export function exportedField(value: Parameters<typeof csvField>[0]): string {
  return csvField(typeof value === 'string' ? value.replace(CONTROL, '\ufffd') : value)
}

function withoutFormulaGuard(field: string): string {
  return field.startsWith("'") && FORMULA.test(field) ? field.slice(1) : field
}

const ZERO = 48

/**
 * Parses seconds as `toFixed(9)` writes them, and returns NaN for anything else. Up to 2⁵³ nanoseconds both operands of the
 * division are exact, so the result is the double nearest to the text. Tables have millions of these values, so they are
 * read digit by digit for speed.
 */
export function secondsIn(text: string): number {
  const isNegative = text.charCodeAt(0) === 45
  const start = isNegative ? 1 : 0
  let digits = 0
  let decimals = -1
  for (let index = start; index < text.length; index += 1) {
    const code = text.charCodeAt(index)
    if (code === 46 && decimals === -1 && index > start) {
      decimals = 0
      continue
    }
    const digit = code - ZERO
    if (digit < 0 || digit > 9) return Number.NaN
    digits = digits * 10 + digit
    if (decimals !== -1) decimals += 1
  }
  const nanoseconds = digits * 10 ** (9 - Math.max(0, decimals))
  if (text.length === start || !Number.isSafeInteger(nanoseconds)) return Number.NaN
  // Subtraction instead of negation avoids −0.
  return isNegative ? 0 - nanoseconds / 1e9 : nanoseconds / 1e9
}

/** A parse error. */
export type LineProblem = {
  /** Counted from 1. */
  readonly line: number
  readonly reason: string
}

/** Problems kept per text; the rest are only counted. */
const PROBLEMS_KEPT = 20

/** Collects problems without letting a wholly broken file fill the memory. */
export class ProblemList {
  readonly kept: LineProblem[] = []
  count = 0

  add(line: number, reason: string): void {
    this.count += 1
    if (this.kept.length < PROBLEMS_KEPT) this.kept.push({ line, reason })
  }
}

export type TableProblems = {
  /** The first few; `problemCount` is the number of lines that were not read. */
  readonly problems: readonly LineProblem[]
  readonly problemCount: number
}

/**
 * Reads a table that starts with one of `headers`. `take` receives each row's fields, and returns a reason if they are
 * invalid. An invalid row is a problem, and the other rows are still read.
 */
export function readTable(
  text: string,
  headers: readonly [string, ...string[]],
  take: (fields: readonly string[]) => string | undefined,
): TableProblems {
  const problems = new ProblemList()
  let columns = 0
  let line = 1
  let lineStart = 0
  const problemOf = (fields: readonly string[]): string | undefined => {
    if (fields.length === 1 && fields[0] === '') return undefined
    if (columns === 0) {
      const isHeader = headers.includes(fields.join())
      columns = (isHeader ? fields : headers[0].split(',')).length
      if (isHeader) return undefined
      problems.add(line, `the first line is not "${headers[0]}"`)
    }
    if (fields.length !== columns) return `${fields.length} fields instead of ${columns}`
    return take(fields.map(withoutFormulaGuard))
  }
  Papa.parse<string[]>(text, {
    delimiter: ',',
    step({ data: fields, errors, meta: { cursor, linebreak } }) {
      const problem = errors.length > 0 ? 'quotes do not match' : problemOf(fields)
      // A stray quote takes the following lines into its field, and each of them is lost.
      for (; lineStart < cursor; line++) {
        if (problem !== undefined) problems.add(line, problem)
        const lineEnd = text.indexOf(linebreak, lineStart)
        lineStart = lineEnd < 0 ? cursor : lineEnd + linebreak.length
      }
    },
  })
  if (columns === 0 && problems.count === 0) problems.add(1, 'the text is empty')
  return { problems: problems.kept, problemCount: problems.count }
}
