/** Sorted samples that can be looked up by rank, whether they were stored individually or counted in bins. */
import { firstWhere } from '../../statistics/first-where.ts'
import { Bins } from './bins.ts'
import type { Samples } from './samples.ts'

export class Ranked {
  readonly count: number
  /** Ascending. */
  readonly #valuesS: Float64Array
  /** The cumulative sample count at each value. Undefined if every value is a single sample. */
  readonly #cumulativeCounts: Float64Array | undefined

  constructor(valuesS: Float64Array, cumulative?: Float64Array) {
    this.#valuesS = valuesS
    this.#cumulativeCounts = cumulative
    this.count = cumulative === undefined ? valuesS.length : (cumulative.at(-1) ?? 0)
  }

  /** The sample of this rank; the shortest has rank 1. */
  at(rank: number): number {
    const cumulative = this.#cumulativeCounts
    if (cumulative === undefined) return this.#valuesS[rank - 1] as number
    const index = firstWhere(0, cumulative.length - 1, (one) => (cumulative[one] as number) >= rank)
    return this.#valuesS[index] as number
  }

  /**
   * The nearest-rank quantile: the smallest sample such that at least the share `q` of all samples are at or below it.
   * This is definition 1 of Hyndman & Fan (1996), which HdrHistogram also uses. There must be at least one sample.
   */
  quantile(q: number): number {
    // The epsilon absorbs rounding errors: 0.07 · 100 evaluates to 7.000000000000001, but its rank must be 7.
    return this.at(Math.min(this.count, Math.max(1, Math.ceil(q * this.count - 1e-9))))
  }

  /** Yields each value with its number of samples, shortest first. */
  *[Symbol.iterator](): Generator<readonly [valueS: number, times: number]> {
    let before = 0
    for (const [index, valueS] of this.#valuesS.entries()) {
      const cumulative = this.#cumulativeCounts?.[index] ?? index + 1
      yield [valueS, cumulative - before]
      before = cumulative
    }
  }
}

/** Pools several sets of samples and ranks them. */
export function rank(sampleSets: readonly Samples[]): Ranked {
  const kept = sampleSets.flatMap((samples) => samples.kept ?? [])
  return kept.length === sampleSets.length ? new Ranked(joined(kept).sort()) : rankBins(sampleSets)
}

function joined(sequences: readonly Float64Array[]): Float64Array {
  const result = new Float64Array(sequences.reduce((total, { length }) => total + length, 0))
  let offset = 0
  for (const sequence of sequences) {
    result.set(sequence, offset)
    offset += sequence.length
  }
  return result
}

function rankBins(sampleSets: readonly Samples[]): Ranked {
  const pooledBins = new Bins()
  for (const samples of sampleSets) pooledBins.addAll(samples.inBins())
  const bins = [...pooledBins]
  const valuesS = Float64Array.from(bins, ([valueS]) => valueS)
  let count = 0
  const cumulative = Float64Array.from(bins, ([, times]) => {
    count += times
    return count
  })
  // The minimum and maximum are known exactly, even if both fall into one bin.
  const minS = Math.min(...sampleSets.map((samples) => samples.minS))
  const maxS = Math.max(...sampleSets.map((samples) => samples.maxS))
  if (bins.length === 1 && count > 1) {
    return new Ranked(Float64Array.of(minS, maxS), Float64Array.of(count - 1, count))
  }
  valuesS[0] = minS
  valuesS[valuesS.length - 1] = maxS
  return new Ranked(valuesS, cumulative)
}
