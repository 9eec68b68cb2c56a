/**
 * Collects the samples of one latency as a stream. Every sample is stored until `coarsen` is called. From then on samples
 * are counted in bins, so that memory stops growing. The count, extremes, mean and sums stay exact.
 */
import { Bins } from './bins.ts'

const INITIAL_CAPACITY = 8

export class Samples {
  count = 0
  minS = Number.POSITIVE_INFINITY
  maxS = Number.NEGATIVE_INFINITY
  meanS = 0
  /** Sum of squared deviations from the mean (Welford's algorithm). */
  squares = 0
  /** Sum and count of absolute differences between successive samples. */
  stepsS = 0
  steps = 0
  #lastS = Number.NaN
  #kept = new Float64Array(INITIAL_CAPACITY)
  #bins: Bins | undefined

  /** Adds a sample with weight `times`. */
  take(sampleS: number, times = 1): void {
    if (this.count > 0) {
      this.stepsS += Math.abs(sampleS - this.#lastS)
      this.steps += 1
    }
    this.#lastS = sampleS
    if (times > 1) this.coarsen()
    if (this.#bins === undefined) this.#keep(sampleS)
    else this.#bins.add(sampleS, times)
    this.count += times
    const deviationS = sampleS - this.meanS
    this.meanS += (deviationS * times) / this.count
    this.squares += times * deviationS * (sampleS - this.meanS)
    if (sampleS < this.minS) this.minS = sampleS
    if (sampleS > this.maxS) this.maxS = sampleS
  }

  /** Switches from storing samples to counting them in bins. */
  coarsen(): void {
    if (this.#bins !== undefined) return
    this.#bins = this.inBins()
    this.#kept = new Float64Array(0)
  }

  /** The samples in arrival order; undefined if they are no longer stored. */
  get kept(): Float64Array | undefined {
    return this.#bins === undefined ? this.#kept.subarray(0, this.count) : undefined
  }

  inBins(): Bins {
    if (this.#bins !== undefined) return this.#bins
    const bins = new Bins()
    for (const sampleS of this.#kept.subarray(0, this.count)) bins.add(sampleS, 1)
    return bins
  }

  #keep(sampleS: number): void {
    if (this.count === this.#kept.length) {
      const grown = new Float64Array(2 * this.count)
      grown.set(this.#kept)
      this.#kept = grown
    }
    this.#kept[this.count] = sampleS
  }
}

export function samplesOf(sequence: Iterable<number>): Samples {
  const samples = new Samples()
  for (const sampleS of sequence) samples.take(sampleS)
  return samples
}
