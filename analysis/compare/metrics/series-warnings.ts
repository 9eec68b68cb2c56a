/** The warnings about series from another tool's files. */

import { firstFew } from '../../formatting/format.ts'
import { differencePhrase } from '../../formatting/metric-text.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { MetricComparison } from '../../records/comparison.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { effectiveCount } from '../../statistics/dependence.ts'
import { isCompared, worstFirst } from './series-rules.ts'

export function directionWarnings(metrics: readonly MetricComparison[]): Finding[] {
  return worstFirst(metrics.filter(({ series }) => series?.hasMoved))
    .slice(0, 1)
    .map((metric) => ({
      code: 'direction-unknown',
      message: `${metric.title} is ${differencePhrase(metric)}, and the files do not say whether that is better`,
      advice: metric.series?.measure
        ? `Add the line "Unit ${metric.series.measure} better=higher", or better=lower, to a file.`
        : 'Give the better direction as LABEL:higher=FILE or LABEL:lower=FILE. Until then, a rise fails --fail-on regression.',
    }))
}

/** Whether a side's numbers follow each other, as those of one recording do. */
export function isDependent(metric: MetricComparison): boolean {
  if (!metric.series?.areRunsAssumed || !isCompared(metric)) return false
  return [metric.base, metric.candidate].some(
    ({ values }) => effectiveCount(values) < values.length,
  )
}

export function dependenceWarnings(metrics: readonly MetricComparison[]): Finding[] {
  const titles = metrics.filter(isDependent).map(({ title }) => title)
  return when(
    titles.length > 0,
    'dependent-samples',
    `each number follows its neighbour (${firstFew(titles, 3)}), as in one recording, so they prove less than separate runs would`,
    "Measure several runs, and pass one file for each: 'old-*.csv' 'new-*.csv'.",
  )
}
