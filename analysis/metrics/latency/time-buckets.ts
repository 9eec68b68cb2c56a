/**
 * RTTs over time for charts: equal time buckets, each with its median, 99th percentile and maximum, plus the individual
 * slowest samples. No sample is lost. Each is either summarized in its bucket or listed, and points omitted from a list
 * are counted.
 */
import {
  cyclesWith,
  type ProbeOutcome,
  type ProbeTable,
  rowsWith,
  rttOf,
} from '../../records/probe-table.ts'
import { rank } from './ranked.ts'
import { Samples } from './samples.ts'

/** With fewer samples p99 is the maximum. */
const P99_SAMPLES_MIN = 101

export type TimeRange = { readonly fromS: number; readonly toS: number }

export type RttBucket = {
  readonly fromS: number
  readonly toS: number
  readonly count: number
  /** Cycles that were answered through a relay. They are excluded from the RTT values below. */
  readonly relayed: number
  readonly timedOut: number
  readonly p50S: number
  /** Undefined if there are so few samples that p99 would equal the maximum. */
  readonly p99S: number | undefined
  readonly maxS: number
}

/** Buckets in which nothing was sent are left out. `p50S` and `maxS` are NaN where no RTT was measured. */
export function rttBuckets(table: ProbeTable, range: TimeRange, bucketCount: number): RttBucket[] {
  const widthS = (range.toS - range.fromS) / bucketCount
  const rtts = Array.from({ length: bucketCount }, () => new Samples())
  const relayed = new Float64Array(bucketCount)
  const timedOut = new Float64Array(bucketCount)
  for (let row = 0; row < table.length; row += 1) {
    const index = Math.floor(((table.sentAtS[row] as number) - range.fromS) / widthS)
    const bucket = Math.min(bucketCount - 1, Math.max(0, index))
    const cycles = table.cycles[row] as number
    const rttS = rttOf(table, row)
    if (!Number.isNaN(rttS)) (rtts[bucket] as Samples).take(rttS, cycles)
    else if (Number.isNaN(table.answerS[row]))
      timedOut[bucket] = (timedOut[bucket] as number) + cycles
    else relayed[bucket] = (relayed[bucket] as number) + cycles
  }
  return rtts.flatMap((samples, bucket) => {
    const [relayedCount, timedOutCount] = [relayed[bucket] as number, timedOut[bucket] as number]
    const { count, maxS } = samples
    if (count + relayedCount + timedOutCount === 0) return []
    const ranked = rank([samples])
    return {
      fromS: range.fromS + bucket * widthS,
      toS: range.fromS + (bucket + 1) * widthS,
      count,
      relayed: relayedCount,
      timedOut: timedOutCount,
      p50S: count === 0 ? Number.NaN : ranked.quantile(0.5),
      p99S: count < P99_SAMPLES_MIN ? undefined : ranked.quantile(0.99),
      maxS: count === 0 ? Number.NaN : maxS,
    }
  })
}

export type Points = {
  /** Rows of the table. */
  readonly rows: readonly number[]
  /** The number of further points that were omitted. */
  readonly left: number
}

/** The rows with the highest RTTs, at most `cap` of them. */
export function highestRtts(table: ProbeTable, cap: number): Points {
  const values = table.answerS.filter((_, row) => !Number.isNaN(rttOf(table, row))).sort()
  const from = values.length <= cap ? Number.NEGATIVE_INFINITY : values[values.length - cap]
  const rows: number[] = []
  for (let row = 0; row < table.length && rows.length < cap; row += 1) {
    if (rttOf(table, row) >= (from as number)) rows.push(row)
  }
  return { rows, left: cyclesWith(table, 'acked') - rows.length }
}

/** All RTT samples of the table. */
export function rttsOf(table: ProbeTable): Samples {
  const samples = new Samples()
  for (let row = 0; row < table.length; row += 1) {
    const rttS = rttOf(table, row)
    if (!Number.isNaN(rttS)) samples.take(rttS, table.cycles[row])
  }
  return samples
}

/** The cycles with this outcome, thinned evenly to at most `cap`. */
export function sampleWithOutcome(table: ProbeTable, outcome: ProbeOutcome, cap: number): Points {
  const matchingRows = rowsWith(table, outcome)
  const sampleCount = Math.min(cap, matchingRows.length)
  const rows = Array.from(
    { length: sampleCount },
    (_, index) => matchingRows[Math.floor((index * matchingRows.length) / sampleCount)] as number,
  )
  return { rows, left: cyclesWith(table, outcome) - sampleCount }
}

/** The time range of the measurement, from 0 to `durationS`, extended to include any rows outside it. */
export function rangeOf(table: ProbeTable, durationS: number): TimeRange {
  let fromS = 0
  let toS = durationS
  for (let row = 0; row < table.length; row += 1) {
    const atS = table.sentAtS[row] as number
    if (atS < fromS) fromS = atS
    if (atS > toS) toS = atS
  }
  return { fromS, toS: toS > fromS ? toS : fromS + 1 }
}
