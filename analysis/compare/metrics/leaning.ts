/** What a metric's interval suggests, whether or not the stricter tests give it a verdict. */

import { onScaleOf } from '../../metrics/scale.ts'
import type { MetricComparison, Row } from '../../records/comparison.ts'
import { BLOCKS_MIN, type MetricEstimate } from './judge.ts'

/** Undefined unless the whole interval is on one side of zero. */
export function leaningOf({
  interval,
  better,
}: MetricComparison | Row): 'worse' | 'better' | undefined {
  if (!interval || (interval[0] <= 0 && interval[1] >= 0)) return undefined
  return interval[0] > 0 === (better === 'lower') ? 'worse' : 'better'
}

/** Whether the estimate is as large as the margin, in either direction. */
export function reachesMargin({ scale, change, margin }: MetricComparison | Row): boolean {
  const onScale = onScaleOf(scale)
  return change !== null && Math.abs(onScale(change)) >= onScale(margin)
}

/** Whether the interval rules out a change for the worse of the size of the margin, or of the bound. */
export function isNotWorse(metric: MetricComparison): boolean {
  const { base, candidate, blocks = [], series } = metric
  if (series?.isDirectionUnknown) return false
  const runs = blocks.length || Math.min(base.runs, candidate.runs)
  if (runs < BLOCKS_MIN) return false
  return isWithinBound(metric) || worseningsOf(metric)?.every((end) => end <= 1) === true
}

/** A slowdown that only lacks its confirmation gets no ✓, however few microseconds it is. */
function isWithinBound(metric: MetricComparison): boolean {
  const { bound } = metric
  const isProbablyWorse = leaningOf(metric) === 'worse' && reachesMargin(metric)
  return bound !== undefined && bound.reached <= bound.limit && !isProbablyWorse
}

/** The direction in which the whole interval lies beyond the margin, if it does. */
export function beyondMargin(metric: MetricEstimate): 'regression' | 'improvement' | undefined {
  const ends = worseningsOf(metric)
  if (ends?.every((end) => end > 1)) return 'regression'
  return ends?.every((end) => end < -1) ? 'improvement' : undefined
}

/** The ends of the interval in multiples of the margin. A change for the worse is positive. */
function worseningsOf({ interval, better, scale, margin }: MetricEstimate): number[] | undefined {
  const onScale = onScaleOf(scale)
  const sign = better === 'lower' ? 1 : -1
  return interval?.map((end) => (sign * onScale(end)) / onScale(margin))
}

/** `compare --all` shows equivalence by a one-sided test, which a metric also passes if it seems much better. */
export function isOnlyNotWorse(metric: MetricComparison): boolean {
  return metric.verdict === 'equivalent' && reachesMargin(metric)
}

/** The verdict as tables and charts state it beside the interval, which the bare word could seem to contradict. */
export function verdictLabel(metric: MetricComparison): string {
  const { verdict, role, change, q } = metric
  const direction = (change ?? 0) > 0 ? 'higher' : 'lower'
  if (metric.series?.hasMoved) return direction
  if (isOnlyNotWorse(metric)) return 'not worse'
  if (verdict !== 'inconclusive') return verdict
  if (leaningOf(metric) === undefined) return isNotWorse(metric) ? 'not worse' : verdict
  const isProbable = role === 'primary' || (q ?? 1) <= 0.05
  return `${isProbable ? 'probably' : 'possibly'} ${direction}`
}
