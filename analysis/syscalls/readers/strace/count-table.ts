/** Parses the summary table of `strace -c` and `-C`, which has strace's own count of each system call. */

export type CountedCall = {
  readonly name: string
  readonly calls: number
  readonly errors: number
  /** Time in the kernel, or with -w on the wall clock. */
  readonly seconds: number
}

const WORD = '% time|seconds|usecs/call|calls|errors|syscall|shortest|longest|wall-\\w+'
const HEADING = new RegExp(`^[ \\t]*(?:${WORD})(?:[ \\t]+(?:${WORD}))* *$`)
/** What a terminal shows before the heading: the echo of Ctrl-C, or output of the program without a line break. */
const BEFORE_HEADING = /^.{1,200}?(?=% time +seconds )/
const WORDS = new RegExp(WORD, 'g')
/** A paste may have lost the rule's spaces, or some of its dashes. */
const RULE = /^\s*-[\s-]*$/
/** Rows that the author of a paste left out. */
const OMISSION = /^\s*[[(]?(?:\.{3,}|snip)[\])]?$/
/** Old versions print a share of `nan` if no call took any time. */
const NUMBER = /^(?:\d+(?:[.,]\d+)?|-?nan)$/
/** A row with the default columns, whose six decimals identify it even without the heading. */
const DEFAULT_ROW = /^\s*(?:\d{1,3}[.,]\d\d|-?nan)\s+\d+[.,]\d{6}(?:\s+\d+){2,3}\s+[a-z_]\w*$/
const DEFAULT_HEADINGS = ['% time', 'seconds', 'usecs/call', 'calls', 'errors', 'syscall']
/** The program's own output may come between the rows. After this many attempts without a row, the table has ended. */
const STRAY_LINES_MAX = 8
/** More than the number of system calls on all architectures together. */
const CALLS_MAX = 2048

export class CountTable {
  /** Whether the parser is inside a table and expects rows. */
  isOpen = false
  readonly counted: CountedCall[] = []
  /** The calls according to the totals of the tables. It exceeds the sum of `counted` if rows are missing. */
  statedCalls = 0
  #headings: readonly string[] = []
  #strayLines = 0

  /** Consumes the line if it belongs to a table, and returns whether it did. */
  take(line: string): boolean {
    const heading = line.includes('% time') ? line.replace(BEFORE_HEADING, '') : line
    if (HEADING.test(heading)) {
      this.#headings = heading.match(WORDS) ?? []
      this.isOpen = this.#headings.includes('syscall')
      return this.isOpen
    }
    if (!this.isOpen && DEFAULT_ROW.test(line)) {
      if (this.#headings.length === 0) this.#headings = DEFAULT_HEADINGS
      this.isOpen = true
    }
    if (!this.isOpen) return false
    if (RULE.test(line) || OMISSION.test(line)) return true
    const row = this.#row(line)
    this.#strayLines = row === undefined ? this.#strayLines + 1 : 0
    this.isOpen = row === undefined ? this.#strayLines < STRAY_LINES_MAX : row.name !== 'total'
    if (row === undefined) return false
    if (!this.isOpen) this.statedCalls += row.calls || 0
    else if (this.counted.length < CALLS_MAX) this.counted.push(row)
    return true
  }

  /** Splits the row at spaces, because large numbers overflow their columns, and web pages collapse the padding. */
  #row(line: string): CountedCall | undefined {
    const cells = line.trim().split(/\s+/)
    let headings = this.#headings
    // Older versions of strace leave the total's time per call blank. Errors are blank if there are none.
    if (cells.at(-1) === 'total' && lacksMean(cells, headings))
      headings = headings.filter((heading) => heading !== 'usecs/call')
    if (cells.length < headings.length) headings = headings.filter((one) => one !== 'errors')
    if (cells.length !== headings.length) return undefined
    const cellOf = (heading: string) => cells[headings.indexOf(heading)]
    const numberOf = (heading: string) => Number(cellOf(heading)?.replace(',', '.'))
    const name = cellOf('syscall') ?? ''
    const isRow = cells.every((cell) => (cell === name ? /^[a-z_]\w*$/i : NUMBER).test(cell))
    if (!isRow) return undefined
    const isBlank = this.#headings.includes('errors') && !headings.includes('errors')
    return {
      name,
      calls: numberOf('calls'),
      errors: isBlank ? 0 : numberOf('errors'),
      seconds: numberOf('seconds'),
    }
  }
}

/** With one cell missing, the third is the mean if it fits the seconds before it and the calls after it. */
function lacksMean(cells: readonly string[], headings: readonly string[]): boolean {
  const missing = headings.length - cells.length
  if (missing !== 1 || headings[2] !== 'usecs/call') return missing > 1
  const [, seconds = 0, meanUs = 0, calls = 0] = cells.map((cell) => Number(cell.replace(',', '.')))
  return Math.abs((seconds * 1e6) / calls - meanUs) > 1.5
}
