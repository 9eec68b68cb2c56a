/** Finds out whether parts of a recording have clearly different latencies, so that one percentile describes none of them. */
import { isSorted } from '../../statistics/dependence.ts'

/** The median of some values, and the range in which the true median lies almost certainly. */
export type Level = { readonly median: number; readonly low: number; readonly high: number }

export type Drift = {
  /** `sorted`: the values never step back, so the file may have lost the order of its measurements. */
  readonly course: 'rises' | 'falls' | 'changes' | 'sorted'
  /** The medians of two stretches, the earlier first. */
  readonly from: number
  readonly to: number
}

/** The standard normal quantile for one error in a thousand, because many parts are compared with each other. */
const Z = 3.3
/** With fewer values, even their whole range misses the median too often, so it is widened. */
const VALUES_MIN = 10
const FEW_VALUES_MARGIN = 1.5
const STRETCHES_MIN = 3
const STRETCHES_MAX = 10
/** A level that ends elsewhere than it began is named from this factor on, and one that only wanders from the second. */
const TREND_MIN = 1.25
const WANDER_MIN = 2

export function levelOf(values: ArrayLike<number>): Level {
  const sorted = Float64Array.from(values).sort()
  const last = sorted.length - 1
  // The number of values below the true median is binomial.
  const outer = Math.max(0, Math.floor((last - Z * Math.sqrt(sorted.length)) / 2))
  const margin = sorted.length < VALUES_MIN ? FEW_VALUES_MARGIN : 1
  return {
    median: sorted[Math.floor(last / 2)] ?? 0,
    low: (sorted[outer] ?? 0) / margin,
    high: (sorted[last - outer] ?? 0) * margin,
  }
}

export function isClearlyAbove(one: Level, other: Level, factor: number): boolean {
  return one.low > other.high && one.median >= factor * other.median
}

/** `values` are in the order of their measurement. */
export function driftOf(values: readonly number[]): Drift | undefined {
  const count = Math.min(STRETCHES_MAX, Math.floor(values.length / VALUES_MIN))
  if (count < STRETCHES_MIN) return undefined
  const edge = (index: number): number => Math.floor((index * values.length) / count)
  const levels = Array.from({ length: count }, (_, at) =>
    levelOf(values.slice(edge(at), edge(at + 1))),
  )
  const ranked = levels.toSorted((a, b) => a.median - b.median)
  const [first, last, lowest, highest] = [levels[0], levels.at(-1), ranked[0], ranked.at(-1)]
  if (!first || !last || !lowest || !highest) return undefined
  const ends = { from: first.median, to: last.median }
  const isTrend = (top: Level, bottom: Level): boolean =>
    isClearlyAbove(top, bottom, TREND_MIN) && TREND_MIN * top.median >= highest.median
  if (isTrend(last, first)) return { course: isSorted(values) ? 'sorted' : 'rises', ...ends }
  if (isTrend(first, last)) return { course: isSorted(values) ? 'sorted' : 'falls', ...ends }
  if (!isClearlyAbove(highest, lowest, WANDER_MIN)) return undefined
  const [earlier = lowest, later = highest] = levels.filter((it) => it === lowest || it === highest)
  return { course: 'changes', from: earlier.median, to: later.median }
}
