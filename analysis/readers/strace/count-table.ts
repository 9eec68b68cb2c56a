/** Parses the summary table of `strace -c` and `-C`, which has strace's own count of each system call. */

export type CountedCall = {
  readonly name: string
  readonly calls: number
  readonly errors: number
  /** Time in the kernel, or with -w on the wall clock. */
  readonly seconds: number
}

const WORD = '% time|seconds|usecs/call|calls|errors|syscall|shortest|longest|wall-\\w+'
const HEADING = new RegExp(`^ *(?:${WORD})(?: +(?:${WORD}))* *$`)
const WORDS = new RegExp(WORD, 'g')
const RULE = /^-+(?: -+)*$/
/** More than the number of system calls on all architectures together. */
const CALLS_MAX = 2048

export class CountTable {
  /** Whether the parser is inside a table and expects rows. */
  isOpen = false
  readonly counted: CountedCall[] = []
  #headings: readonly string[] = []
  #widths: readonly number[] = []
  #isTotal = false

  /** Consumes the line if it belongs to a table, and returns whether it did. */
  take(line: string): boolean {
    if (HEADING.test(line)) {
      this.#headings = line.match(WORDS) ?? []
      this.#widths = []
      this.#isTotal = false
      this.isOpen = this.#headings.includes('syscall')
      return this.isOpen
    }
    if (!this.isOpen) return false
    if (RULE.test(line)) {
      // The second rule of dashes precedes the totals.
      this.#isTotal = this.#widths.length > 0
      this.#widths = line.split(' ').map((dashes) => dashes.length)
      return true
    }
    const row = this.#row(line)
    this.isOpen = row !== undefined && !this.#isTotal
    if (row === undefined) return false
    if (!this.#isTotal && this.counted.length < CALLS_MAX) this.counted.push(row)
    return true
  }

  /** Splits the row by column widths instead of spaces, because a cell with the value 0 may be blank. */
  #row(line: string): CountedCall | undefined {
    const cells = new Map<string, string>()
    let at = 0
    for (const [index, width] of this.#widths.entries()) {
      const isLast = index === this.#widths.length - 1
      const cell = isLast ? line.slice(at) : line.slice(at, at + width)
      cells.set(this.#headings[index] ?? '', cell.trim().replace(',', '.'))
      at += width + 1
    }
    const name = cells.get('syscall') ?? ''
    const numbers = [...cells].filter(([heading]) => heading !== 'syscall')
    if (!/^\w+$/.test(name) || numbers.some(([, cell]) => !/^[\d.]*$/.test(cell))) return undefined
    return {
      name,
      calls: Number(cells.get('calls') ?? Number.NaN),
      errors: Number(cells.get('errors') ?? Number.NaN),
      seconds: Number(cells.get('seconds') ?? Number.NaN),
    }
  }
}
