/** The subset of CSV (RFC 4180) that our tables need: quoting a field, splitting a line and reading rows. */
import { TextLines } from './text-lines.ts'

/** Spreadsheets may also split fields at semicolons and tabs. */
const NEEDS_QUOTES = /[",;\t\r\n]/
/** Text that a spreadsheet would evaluate. Leading apostrophes match too, which makes the guard reversible. */
const FORMULA = /^'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/
const CONTROL = /(?![\t\r\n])\p{Cc}/gu

/** Formats one field. Text that looks like a formula gets a leading apostrophe, which `splitCsvLine` removes. */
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

/** Undefined when the quotes do not match. */
export function splitCsvLine(line: string): string[] | undefined {
  const fields = line.includes('"') ? splitQuoted(line) : line.split(',')
  return line.includes("'") ? fields?.map(withoutFormulaGuard) : fields
}

function splitQuoted(line: string): string[] | undefined {
  const fields: string[] = []
  let position = 0
  for (;;) {
    if (line[position] === '"') {
      let field = ''
      for (;;) {
        const close = line.indexOf('"', position + 1)
        if (close === -1) return undefined
        field += line.slice(position + 1, close)
        position = close + 1
        if (line[position] !== '"') break
        field += '"'
      }
      if (position < line.length && line[position] !== ',') return undefined
      fields.push(field)
    } else {
      const comma = line.indexOf(',', position)
      const field = line.slice(position, comma === -1 ? undefined : comma)
      if (field.includes('"')) return undefined
      fields.push(field)
      position = comma === -1 ? line.length : comma
    }
    if (position >= line.length) return fields
    position += 1
  }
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
  /** The number of the row's first line, counted from 1. */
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

/** The maximum length of a row. A quote that stays open for longer is treated as a stray quote. */
const ROW_CHARS_MAX = 65_536

/**
 * A streaming CSV reader. An invalid row is reported as a problem and does not affect other rows. An unclosed quote would
 * absorb all following lines into its field, so those lines are then parsed again without it.
 */
export class TableReader {
  readonly #headers: readonly string[]
  readonly #take: (fields: readonly string[]) => string | undefined
  readonly #lines = new TextLines()
  readonly #problems = new ProblemList()
  /** The number of columns in the header, or 0 before it has been read. */
  #columns = 0
  /** The lines of a row whose quotes are still open, and the number of the first. */
  #row = ''
  #hasOpenQuote = false
  #lineNumber = 1
  /** The text up to the end of the header, which shows whether CR ends lines or is data in quoted fields. */
  #head: string | undefined = ''
  #hasCrLineEnds = false

  /**
   * The table must start with one of `headers`. `take` receives each row's fields, and returns a reason if they are
   * invalid.
   */
  constructor(
    headers: readonly [string, ...string[]],
    take: (fields: readonly string[]) => string | undefined,
  ) {
    this.#headers = headers
    this.#take = take
  }

  push(chunk: string): void {
    let text = chunk
    if (this.#head !== undefined) {
      this.#head += chunk
      const lineEnd = /\n|\r(?=[^\n])/.exec(this.#head)?.[0]
      if (lineEnd === undefined && this.#head.length <= ROW_CHARS_MAX) return
      this.#hasCrLineEnds = lineEnd === '\r'
      text = this.#head
      this.#head = undefined
    }
    if (this.#hasCrLineEnds) text = text.replaceAll('\r', '\n')
    for (const line of this.#lines.push(text)) this.#line(line)
  }

  end(): { readonly problems: readonly LineProblem[]; readonly problemCount: number } {
    if (this.#head) this.#line(this.#head)
    for (const line of this.#lines.end()) this.#line(line)
    if (this.#row !== '') this.#endRow()
    if (this.#columns === 0) this.#problems.add(1, 'the text is empty')
    return { problems: this.#problems.kept, problemCount: this.#problems.count }
  }

  /** A line break ends the row unless it is inside quotes, which is the case after an odd number of them. */
  #line(line: string): void {
    this.#row = this.#row === '' ? line : `${this.#row}\n${line}`
    if (hasOddQuotes(line)) this.#hasOpenQuote = !this.#hasOpenQuote
    if (!this.#hasOpenQuote || this.#row.length > ROW_CHARS_MAX) this.#endRow()
  }

  #endRow(): void {
    const row = this.#row
    const problem = this.#hasOpenQuote ? MISMATCH : this.#problemOf(row)
    this.#row = ''
    this.#hasOpenQuote = false
    if (problem === undefined) {
      this.#lineNumber += row.includes('\n') ? row.split('\n').length : 1
      return
    }
    this.#problems.add(this.#lineNumber, problem)
    this.#lineNumber += 1
    if (row.includes('\n')) for (const line of row.split('\n').slice(1)) this.#line(line)
  }

  #problemOf(row: string): string | undefined {
    const text = row.endsWith('\r') ? row.slice(0, -1) : row
    if (text === '') return undefined
    if (this.#columns === 0) {
      const [usual = ''] = this.#headers
      const isHeader = this.#headers.includes(text)
      this.#columns = (isHeader ? text : usual).split(',').length
      if (isHeader) return undefined
      this.#problems.add(this.#lineNumber, `the first line is not "${usual}"`)
    }
    const fields = splitCsvLine(text)
    if (fields === undefined) return MISMATCH
    return fields.length === this.#columns
      ? this.#take(fields)
      : `${fields.length} fields instead of ${this.#columns}`
  }
}

const MISMATCH = 'quotes do not match'

function hasOddQuotes(line: string): boolean {
  let isOdd = false
  for (let at = line.indexOf('"'); at !== -1; at = line.indexOf('"', at + 1)) isOdd = !isOdd
  return isOdd
}
