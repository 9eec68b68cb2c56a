/** Fixed-width rows of numbers, stored in blocks so that appending never copies earlier rows. */

const BLOCK_ROWS = 4096

export class NumberRows {
  readonly #width: number
  readonly #blocks: Float64Array[] = []
  length = 0

  constructor(width: number) {
    this.#width = width
  }

  /** `row` must have the table's width. */
  push(...row: readonly number[]): void {
    const at = (this.length % BLOCK_ROWS) * this.#width
    if (at === 0) this.#blocks.push(new Float64Array(BLOCK_ROWS * this.#width))
    const block = this.#blocks[this.#blocks.length - 1] as Float64Array
    // For short rows this loop is three times as fast as `set`.
    for (let column = 0; column < row.length; column += 1) {
      block[at + column] = row[column] as number
    }
    this.length += 1
  }

  at(row: number, column: number): number {
    const block = this.#blocks[Math.floor(row / BLOCK_ROWS)]
    return block?.[(row % BLOCK_ROWS) * this.#width + column] ?? Number.NaN
  }

  filter(predicate: (row: number) => boolean): NumberRows {
    const matching = new NumberRows(this.#width)
    const numbers = new Array<number>(this.#width).fill(0)
    for (let row = 0; row < this.length; row += 1) {
      if (predicate(row)) matching.push(...numbers.map((_, column) => this.at(row, column)))
    }
    return matching
  }
}
