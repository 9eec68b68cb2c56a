/** The smallest change that a machine can tell, from a comparison of a build with itself. */

import type { CompareOptions, Comparison, MetricComparison } from '../../records/comparison.ts'
import { formatPercent } from '../format.ts'
import { BLOCKS_MIN } from './judge.ts'
import { METRICS } from './metrics.ts'

const PRIMARY_MAX = 3

/**
 * Each metric's noise floor from an A/A comparison: the smallest relative margin at which the identical builds
 * count as equivalent. Covers only ratio metrics with enough blocks for a verdict.
 */
export function noiseFloors(aa: Comparison): ReadonlyMap<string, number> {
  return new Map(
    aa.metrics.flatMap((metric): [string, number][] => {
      const floor = noiseFloorOf(metric)
      return floor === undefined ? [] : [[metric.metric, floor]]
    }),
  )
}

function noiseFloorOf(metric: MetricComparison): number | undefined {
  const { scale, interval, base, candidate, blocks } = metric
  const count = metric.test === 'welch' ? Math.min(base.runs, candidate.runs) : blocks.length
  if (scale !== 'ratio' || interval === null || count < BLOCKS_MIN) return undefined
  const reach = Math.max(...interval.map((end) => Math.abs(Math.log1p(end))))
  return Math.expm1(reach)
}

/** An error message if the options are invalid, otherwise undefined. */
export function optionsProblem(options: CompareOptions): string | undefined {
  const { margin, primary, noiseFloor, metrics = METRICS } = options
  if (!(margin > 0 && Number.isFinite(margin))) return 'the margin must be more than 0 %'
  if (primary.length === 0 || primary.length > PRIMARY_MAX) {
    return `expected 1 to ${PRIMARY_MAX} primary metrics, got ${primary.length}`
  }
  const unknown = primary.find((id) => !metrics.some((metric) => metric.id === id))
  if (unknown !== undefined) return `unknown metric ${unknown}`
  if (new Set(primary).size < primary.length) return 'a primary metric is named twice'
  if (noiseFloor !== undefined && margin < noiseFloor) {
    return `a margin of ${formatPercent(margin)} is below this machine's noise floor: identical builds differed by up to ${formatPercent(noiseFloor)}`
  }
  return undefined
}
