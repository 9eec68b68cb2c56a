/** When timings that have no verdict still answer the question, and when they need more time. */
import type { Comparison, MetricComparison, Row } from '../../records/comparison.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { isNotWorse, leaningOf, reachesMargin } from '../metrics/leaning.ts'

/** Two-sided, so about one no-op in ten gets a further look. */
const HINT_P_MAX = 0.2

/**
 * A p99 need not be shown equivalent, and the median is often settled before a slower tail is significant. A hint of one
 * therefore earns another look. The significance level already allows for every look, so that adds no false claims.
 */
export function hintsAtRegression(metric: MetricComparison): boolean {
  const { verdict, better, change, p } = metric
  const isWorse = (change ?? 0) > 0 === (better === 'lower')
  return verdict === 'inconclusive' && isWorse && reachesMargin(metric) && (p ?? 1) <= HINT_P_MAX
}

/** Whether an undecided row is probably a regression. */
export function looksWorse(row: Row): boolean {
  if (row.verdict !== 'inconclusive') return false
  return row.looksWorse ?? (leaningOf(row) === 'worse' && reachesMargin(row))
}

/**
 * Whether an open verdict still rules out a regression, because each decisive metric is open only between equivalence and an
 * improvement. Runs that were not interleaved cannot show this, because the machine may have become faster between them.
 */
export function rulesOutRegression(comparison: Comparison): boolean {
  const { verdict, reason, failures, sections, metrics = [], options } = comparison
  if (verdict !== 'inconclusive' || reason || failures || sections) return false
  const { evidence = [], flaws = [] } = comparison
  if (evidence.some((one) => !one.isPresent) || flaws.some((one) => one.isUnmeasured)) return false
  const decisive = metrics.filter((metric) => countsForVerdict(metric, options))
  return decisive.length > 0 && options.design === 'interleaved' && decisive.every(isNotWorse)
}
