/**
 * A histogram of durations with bins less than 1 % wide, in constant memory. A capture has millions of calls, and
 * hdr-histogram-js takes five times as long to record each, so it is not used here. To verify, time a million calls of
 * this class's `record` and of the library's `recordValue`.
 */

import { quantileInterval, samplesNeeded } from '../../metrics/latency/quantile-interval.ts'
import type { CallTiming, SyscallRow } from '../../records/syscall-report.ts'

const NANOSECONDS = 1e9
/**
 * Each doubling of the duration has this many bins. Below twice this number, each nanosecond has a bin of its
 * own.
 */
const BINS_PER_OCTAVE = 128
const OCTAVE_BITS = 7
/** 2^50 ns are thirteen days; longer durations are counted as that long. */
const BITS_MAX = 50
const NS_MAX = 2 ** BITS_MAX - 1
/** Durations too long for 32-bit arithmetic are first shifted right by this many bits. */
const FAR_BITS = 20
const NEAR_NS = 2 ** 31

export class DurationHistogram {
  readonly #counts = new Uint32Array((BITS_MAX - OCTAVE_BITS + 1) * BINS_PER_OCTAVE)
  count = 0
  totalNs = 0
  #minNs = Number.POSITIVE_INFINITY
  #maxNs = 0

  /** A negative duration, caused by a clock adjustment, counts as zero. The duration must not be NaN. */
  record(durationNs: number): void {
    const ns = durationNs < 0 ? 0 : durationNs
    const bin = binOf(ns)
    this.#counts[bin] = (this.#counts[bin] as number) + 1
    this.count += 1
    this.totalNs += ns
    if (ns < this.#minNs) this.#minNs = ns
    if (ns > this.#maxNs) this.#maxNs = ns
  }

  timing(): CallTiming {
    const count = this.count
    const seconds = (ns: number) => (count === 0 ? null : ns / NANOSECONDS)
    const quantile = (q: number) =>
      count < samplesNeeded(q) ? null : this.#atRank(Math.ceil(q * count - 1e-9))
    const intervalOf = (q: number): [number, number] | null => {
      const ranks = quantileInterval(count, q)
      return ranks === undefined ? null : [this.#atRank(ranks.lower), this.#atRank(ranks.upper)]
    }
    return {
      count,
      totalS: this.totalNs / NANOSECONDS,
      meanS: seconds(this.totalNs / count),
      minS: seconds(this.#minNs),
      p50S: quantile(0.5),
      p90S: quantile(0.9),
      p99S: quantile(0.99),
      maxS: seconds(this.#maxNs),
      intervals: { p50: intervalOf(0.5), p90: intervalOf(0.9), p99: intervalOf(0.99) },
    }
  }

  /** The histogram in bins that double in width, from the first non-empty bin to the last. */
  octaves(): SyscallRow['histogram'] {
    const octaves = new Map<number, number>()
    this.#counts.forEach((count, bin) => {
      if (count === 0) return
      const octave = Math.floor(Math.log2(Math.max(1, lowestOf(bin))))
      octaves.set(octave, (octaves.get(octave) ?? 0) + count)
    })
    const first = Math.min(...octaves.keys())
    const length = octaves.size === 0 ? 0 : Math.max(...octaves.keys()) - first + 1
    return Array.from({ length }, (_, index) => ({
      fromS: first + index === 0 ? 0 : 2 ** (first + index) / NANOSECONDS,
      toS: 2 ** (first + index + 1) / NANOSECONDS,
      count: octaves.get(first + index) ?? 0,
    }))
  }

  /** The sample of that rank in seconds: the midpoint of its bin, clamped to the range of the samples. */
  #atRank(rank: number): number {
    let cumulativeCount = 0
    const bin = this.#counts.findIndex((count) => {
      cumulativeCount += count
      return cumulativeCount >= rank
    })
    const middleNs = (lowestOf(bin) + lowestOf(bin + 1) - 1) / 2
    return Math.min(this.#maxNs, Math.max(this.#minNs, middleNs)) / NANOSECONDS
  }
}

function binOf(ns: number): number {
  if (ns < NEAR_NS) return nearBinOf(ns)
  return FAR_BITS * BINS_PER_OCTAVE + nearBinOf(Math.min(ns, NS_MAX) / 2 ** FAR_BITS)
}

/** The bits after the leading one select the bin within the octave. */
function nearBinOf(value: number): number {
  const integer = value | 0
  if (integer < 2 * BINS_PER_OCTAVE) return integer
  const shift = 31 - Math.clz32(integer) - OCTAVE_BITS
  return shift * BINS_PER_OCTAVE + (integer >>> shift)
}

function lowestOf(bin: number): number {
  if (bin < 2 * BINS_PER_OCTAVE) return bin
  const shift = Math.floor(bin / BINS_PER_OCTAVE) - 1
  return (bin - shift * BINS_PER_OCTAVE) * 2 ** shift
}
