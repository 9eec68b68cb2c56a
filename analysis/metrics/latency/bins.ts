/** A histogram of durations with logarithmic bins, each 0.14 % wide. */

const BINS_PER_DOUBLING = 512
/** Shorter durations are counted as this long. */
const SHORTEST_S = 1e-9
/** Extra bins allocated on both sides, so that the array does not have to grow for every new extreme. */
const SPARE_BINS = 256

export class Bins {
  #first = 0
  #counts = new Uint32Array(0)

  add(valueS: number, times: number): void {
    this.#count(Math.floor(Math.log2(Math.max(SHORTEST_S, valueS)) * BINS_PER_DOUBLING), times)
  }

  addAll(other: Bins): void {
    other.#counts.forEach((times, index) => {
      if (times > 0) this.#count(other.#first + index, times)
    })
  }

  /** Yields the midpoint and count of each non-empty bin, shortest first. */
  *[Symbol.iterator](): Generator<readonly [valueS: number, times: number]> {
    for (const [index, times] of this.#counts.entries()) {
      if (times > 0) yield [2 ** ((this.#first + index + 0.5) / BINS_PER_DOUBLING), times]
    }
  }

  #count(bin: number, times: number): void {
    const { length } = this.#counts
    if (length === 0 || bin < this.#first || bin >= this.#first + length) this.#growTo(bin)
    const index = bin - this.#first
    this.#counts[index] = (this.#counts[index] as number) + times
  }

  #growTo(bin: number): void {
    const { length } = this.#counts
    const first = length === 0 ? bin : Math.min(bin, this.#first)
    const last = length === 0 ? bin : Math.max(bin, this.#first + length - 1)
    const counts = new Uint32Array(last - first + 1 + 2 * SPARE_BINS)
    counts.set(this.#counts, length === 0 ? 0 : this.#first - first + SPARE_BINS)
    this.#first = first - SPARE_BINS
    this.#counts = counts
  }
}
