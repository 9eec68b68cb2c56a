/**
 * The percentiles of a *recording*: many single values of one run. They are selected in linear time, without sorting.
 *
 * A percentile's interval comes from the uncertainty of the share of values below it (R. Woodruff, *Confidence Intervals
 * for Medians and Other Position Measures*, JASA 47, 1952). Slow values come in bursts, so that uncertainty is taken
 * from the differences between ten stretches of the recording. It says nothing about how much another run would differ.
 */
import { mean, median, quickselect, sampleStandardDeviation } from 'simple-statistics'
import type { RecordedPercentile } from '../../records/quantity.ts'
import { effectiveCount, isSorted } from '../../statistics/dependence.ts'
import { RECORDING_DEGREES } from '../../statistics/effect.ts'
import { studentTQuantile, studentTWithin } from '../../statistics/student-t.ts'
import { RUNS_MAX, type Series } from './series.ts'

/** A shorter list is taken for one value of each run. */
const RECORDING_MIN = 100
const STRETCHES = 10
const CONFIDENCE = 0.95
/** The standard normal quantile for that confidence. */
const Z = 1.96
/** With this many degrees of freedom, Student's distribution is the normal one. */
const NORMAL_DEGREES = 1000
/** About this many values at even distances show whether the level wanders. */
const THINNED = 1000

/** The percentiles by which two columns are compared. Empty if they are no recordings. */
export function percentilesOf(base: Series, candidate: Series): number[] {
  const counts = [base, candidate].map(({ shape, lists }) =>
    shape === 'values' ? (lists[0]?.length ?? 0) : 0,
  )
  if (counts.includes(0)) return []
  const mayBeLatency = base.better !== 'higher' && (base.unit?.kind ?? 'seconds') === 'seconds'
  if (Math.max(...counts) > RUNS_MAX) return mayBeLatency ? [50, 95, 99] : [50]
  return mayBeLatency && Math.min(...counts) >= RECORDING_MIN ? [50, 95, 99] : []
}

/** The series, and if it is a recording of latencies that is long enough, its p99 as a series of one value. */
export function withTail(series: Series): Series[] {
  if (!percentilesOf(series, series).includes(99)) return [series]
  const [tail] = recordedPercentiles(series.lists[0] ?? [], [99], 1)
  if (!tail?.interval) return [series]
  const name = `${series.name ?? series.listedAs} p99`
  const keys = series.keys.map((key) => key && `${key} p99`)
  return [series, { ...series, name, listedAs: name, keys, lists: [[tail.value]] }]
}

/**
 * For a verdict, which must also allow for where a wandering level might go next. Its intervals can therefore reach beyond
 * the values. `factor` converts those to their base unit.
 */
export function recordedPercentiles(
  values: readonly number[],
  percentiles: readonly number[],
  factor: number,
): RecordedPercentile[] {
  const wander = wanderOf(thinned(values))
  return observedPercentiles(values, percentiles).map(({ count, value, interval }) => ({
    count,
    value: value * factor,
    interval: interval && [
      Math.min(interval[0], value / wander) * factor,
      Math.max(interval[1], value * wander) * factor,
    ],
  }))
}

/** The ends of each interval are values of the recording. */
export function observedPercentiles(
  values: readonly number[],
  percentiles: readonly number[],
): RecordedPercentile[] {
  const count = values.length
  const scratch = values.slice()
  const valueAt = (share: number): number => {
    const index = Math.min(count - 1, Math.max(0, Math.ceil(share * count - 1e-9) - 1))
    quickselect(scratch, index)
    return scratch[index] ?? 0
  }
  return percentiles.map((percentile) => {
    const share = percentile / 100
    const value = valueAt(share)
    // With fewer values, even the largest one is too often below the true percentile.
    if (share ** count > (1 - CONFIDENCE) / 2) return { count, value, interval: null }
    const ofChance = Z * Math.sqrt((share * (1 - share)) / count) + 1 / count
    const ofBursts = studentTQuantile(CONFIDENCE, STRETCHES - 1) * shareAbove(values, value).error
    const reach = Math.max(ofChance, ofBursts)
    return { count, value, interval: [valueAt(share - reach), valueAt(share + reach)] }
  })
}

/**
 * The p-value for equal shares of values above `limit`, which lies between the two sides' percentiles. This sees a new
 * group of slow values even where the percentile is at the edge of that group, and so has a wide interval.
 */
export function sameShareP(
  base: readonly number[],
  candidate: readonly number[],
  limit: number,
): number {
  const [one, other] = [shareAbove(base, limit), shareAbove(candidate, limit)]
  const distance = Math.abs(other.share - one.share)
  if (distance === 0) return 1
  const pooled =
    (one.share * base.length + other.share * candidate.length) / (base.length + candidate.length)
  const ofChance = Math.sqrt(pooled * (1 - pooled) * (1 / base.length + 1 / candidate.length))
  const ofBursts = Math.hypot(one.error, other.error) || Number.EPSILON
  return Math.max(
    0,
    1 - studentTWithin(distance / ofChance, NORMAL_DEGREES),
    1 - studentTWithin(distance / ofBursts, STRETCHES - 1),
  )
}

/** The standard error comes from the stretches. A sorted list has lost those, and gets zero. */
function shareAbove(values: readonly number[], limit: number): { share: number; error: number } {
  const shares = stretchesOf(values).map(([start, end]) => {
    let above = 0
    for (let at = start; at < end; at += 1) if ((values[at] ?? 0) > limit) above += 1
    return above / Math.max(1, end - start)
  })
  const deviation = isSorted(thinned(values)) ? 0 : sampleStandardDeviation(shares)
  return { share: mean(shares), error: deviation / Math.sqrt(STRETCHES) }
}

function thinned(values: readonly number[]): number[] {
  const step = Math.ceil(values.length / THINNED)
  return Array.from({ length: Math.floor(values.length / step) }, (_, at) => values[at * step] ?? 0)
}

/** If the level moves too slowly for the stretches to be independent: the factor by which it might go on to move. Otherwise 1. */
function wanderOf(values: readonly number[]): number {
  if (values.length < STRETCHES || effectiveCount(values) > 1) return 1
  const levels = stretchesOf(values).map(([start, end]) => median(values.slice(start, end)))
  if (levels.some((level) => level <= 0)) return 1
  return Math.exp(
    studentTQuantile(CONFIDENCE, RECORDING_DEGREES) * sampleStandardDeviation(levels.map(Math.log)),
  )
}

function stretchesOf({ length }: readonly number[]): [start: number, end: number][] {
  const edge = (index: number): number => Math.floor((index * length) / STRETCHES)
  return Array.from({ length: STRETCHES }, (_, index) => [edge(index), edge(index + 1)])
}
