/** The estimators of a field comparison. Each run is one observation, and a wait that timed out counts as infinite. */
import { sum } from 'simple-statistics'
import { estimateRate } from '../statistics/event-rate.ts'
import { estimateMeanDuration } from '../statistics/student-t.ts'

export type Interval = readonly [number, number]

export type Estimate = {
  /** Infinite if the median is a wait that timed out. */
  readonly value: number
  readonly interval: Interval | undefined
  /** The value of each run. */
  readonly runs: readonly number[]
  /** The number of waits that timed out (`count`), and the total number of waits (`of`). */
  readonly missed?: { readonly count: number; readonly of: number }
}

type Samples = readonly (readonly (number | null)[])[]
type Count = { readonly events: number; readonly hours: number }

/** The fewest runs that give an interval. */
export const RUNS_MIN = 3
const TAIL = 0.025
/** Beyond this many runs on a side, the rank-sum test uses the first ones only, to bound its cost. */
const TESTED_RUNS_MAX = 25

/** The median of the runs' medians. Up to eight runs, the interval is their range. */
export function medianOfRuns(samples: Samples): Estimate {
  const runs = samples.map((run) => median(run.map((one) => one ?? Number.POSITIVE_INFINITY)))
  const sorted = runs.toSorted(ascending)
  const outsideCount = outsideInterval(runs.length)
  const [low = 0, high = 0] = [sorted[outsideCount], sorted.at(-1 - outsideCount)]
  const all = samples.flat()
  const count = all.filter((one) => one === null).length
  return {
    value: median(runs),
    interval: runs.length < RUNS_MIN ? undefined : [low, high],
    runs,
    ...(count > 0 && { missed: { count, of: all.length } }),
  }
}

export function meanOfRuns(samples: Samples, scale: number): Estimate {
  const runs = samples.map((run) => (scale * sum(run.map((one) => one ?? 0))) / run.length)
  const { mean = 0, interval } = estimateMeanDuration(runs) ?? {}
  return {
    value: mean,
    interval: runs.length < RUNS_MIN || mean === 0 ? undefined : interval,
    runs,
  }
}

/**
 * Events per hour. One false death can spread to every peer, and each peer counts it, so the Poisson interval is computed
 * for the number of bursts. The same burst size is used for zero events and for few, so that the bounds are monotonic.
 */
export function rateOfRuns(counts: readonly Count[], burstMin: number): Estimate {
  const events = sum(counts.map((run) => run.events))
  const hours = sum(counts.map((run) => run.hours))
  const value = events / hours
  const runs = counts.map((run) => run.events / run.hours)
  if (runs.length < RUNS_MIN) return { value, interval: undefined, runs }
  const squaredResiduals = sum(
    counts.map((run) => (run.events - value * run.hours) ** 2 / run.hours),
  )
  const burst = Math.max(
    1,
    burstMin,
    events === 0 ? 0 : squaredResiduals / value / (runs.length - 1),
  )
  const bound = (count: number, end: 0 | 1): number =>
    burst * (estimateRate([{ events: count, hours }])?.interval[end] ?? 0)
  // Rounding errors must not turn one burst into two.
  const bursts = Number((events / burst).toPrecision(10))
  const interval = [bound(Math.floor(bursts), 0), bound(Math.ceil(bursts), 1)] as const
  return { value, interval, runs }
}

/** The exact one-sided p-value of Wilcoxon's rank-sum test, with ties, for `lower` having the lower values. */
export function rankSumP(lower: readonly number[], higher: readonly number[]): number {
  const lowerValues = lower.slice(0, TESTED_RUNS_MAX)
  const all = [...lowerValues, ...higher.slice(0, TESTED_RUNS_MAX)].sort(ascending)
  // Twice the mid-rank, which is a whole number.
  const rankOf = (value: number): number => all.indexOf(value) + all.lastIndexOf(value)
  // ways[k][s] counts the choices of k values whose ranks add up to s.
  const ways = Array.from(
    { length: lowerValues.length + 1 },
    (_, k) => new Map(k === 0 ? [[0, 1]] : []),
  )
  for (const rank of all.map(rankOf)) {
    for (let k = lowerValues.length; k > 0; k--) {
      for (const [total, count] of ways[k - 1] ?? []) {
        ways[k]?.set(total + rank, (ways[k]?.get(total + rank) ?? 0) + count)
      }
    }
  }
  const observed = sum(lowerValues.map(rankOf))
  const choices = [...(ways.at(-1) ?? [])]
  return (
    sum(choices.map(([total, count]) => (total <= observed ? count : 0))) /
    sum(choices.map(([, count]) => count))
  )
}

/** How many of the lowest values, and as many of the highest, lie outside the median's 95 % interval. */
function outsideInterval(count: number): number {
  let term = 0.5 ** count
  let tail = term
  for (let outsideCount = 0; ; outsideCount++) {
    term *= (count - outsideCount) / (outsideCount + 1)
    tail += term
    if (!(tail <= TAIL) || tail === 0) return outsideCount
  }
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted(ascending)
  return ((sorted[(sorted.length - 1) >> 1] ?? 0) + (sorted[sorted.length >> 1] ?? 0)) / 2
}

/** An ascending comparator. Plain subtraction would give NaN for two timeouts (Infinity − Infinity). */
export function ascending(a: number, b: number): number {
  return a === b ? 0 : a - b
}
