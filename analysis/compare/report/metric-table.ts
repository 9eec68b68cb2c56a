/** The table of a comparison's metrics, one per row. */

import {
  type Cell,
  numberColumn,
  type Table,
  tableOfItems,
  textColumn,
} from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { ABSENT } from '../../formatting/format.ts'
import {
  changeIntervalText,
  changeText,
  levelText,
  marginText,
} from '../../formatting/metric-text.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { leaningOf, verdictLabel } from '../metrics/leaning.ts'

/**
 * The base and candidate columns show means over the compared runs, so they differ by exactly the change shown. Medians
 * could differ in the opposite direction. Metrics that neither side has are omitted unless they are primary. The
 * p-values are Holm-adjusted.
 */
export function metricTable(
  comparison: Comparison,
  role: MetricComparison['role'],
): Table | undefined {
  const { metrics, sections } = comparison
  const listedMetrics = metrics.filter(
    (metric) =>
      metric.role === role &&
      (role === 'primary' || metric.base.runs + metric.candidate.runs > 0) &&
      !isLeftOutAsZero(metric, comparison),
  )
  if (listedMetrics.length === 0) return undefined
  return tableOfItems(role === 'primary' ? 'Primary metrics' : 'Other metrics', listedMetrics, [
    textColumn('metric', 0, ({ title }) => title),
    numberColumn('base', 2, (one) => levelText(one, one.baseLevel)),
    numberColumn('candidate', 2, (one) => levelText(one, one.candidateLevel)),
    numberColumn('change', 0, (metric) => changeText(metric, metric.change)),
    textColumn('95 % interval', 3, (metric) => changeIntervalText(metric, metric.interval)),
    ...(sections && role === 'primary' ? [numberColumn('margin', 3, marginText)] : []),
    textColumn('verdict', 1, (metric) => verdictCell(metric, comparison)),
    textColumn(role === 'primary' ? 'p-value' : 'q-value', 4, significanceText),
    numberColumn('runs', 5, runsText),
  ])
}

/** Names the metrics that have no row because every run measured zero. Empty if there are none. */
export function zerosText(comparison: Comparison): string {
  const titles = comparison.metrics
    .filter((metric) => isLeftOutAsZero(metric, comparison))
    .map(({ title }) => title)
  return titles.length === 0 ? '' : `Zero in every run of both sides: ${titles.join(', ')}.`
}

/** A primary metric that the user asked about keeps its row. Those of `--all` were not chosen by the user. */
function isLeftOutAsZero(metric: MetricComparison, { sections }: Comparison): boolean {
  return isAlwaysZero(metric) && (metric.role !== 'primary' || sections !== undefined)
}

export function isAlwaysZero({ base, candidate }: MetricComparison): boolean {
  return [base, candidate].every(
    ({ values }) => values.length > 0 && values.every((value) => value === 0),
  )
}

export function runsText({ base, candidate }: MetricComparison): string {
  return `${base.runs} + ${candidate.runs}`
}

function significanceText({ role, pAdjusted, q }: MetricComparison): string {
  const value = role === 'primary' ? pAdjusted : q
  if (value === null) return ABSENT
  return value < 0.001 ? '< 0.001' : value.toFixed(3)
}

/** Only the verdicts of primary metrics are coloured, so that exploratory ones do not draw attention. */
function verdictCell(metric: MetricComparison, { options }: Comparison): Cell {
  const { verdict, role, change } = metric
  const text = verdictLabel(metric)
  if (countsForVerdict(metric, options)) return { text, tone: VERDICT_TONES[verdict] }
  if (verdict === 'regression' || verdict === 'improvement') return text
  // A bounded metric need not be shown equivalent, so "inconclusive" would contradict the headline.
  const isUnchanged = role === 'primary' && change !== null && leaningOf(metric) === undefined
  return { text: isUnchanged ? 'no clear change' : text, look: 'quiet' }
}
