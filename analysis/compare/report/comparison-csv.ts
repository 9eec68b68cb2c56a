/** A comparison for spreadsheets: a row per metric, in base units, an empty cell where nothing was measured. */

import { type CostCell, cellsOf } from '../../cost/judgement/cost-cells.ts'
import { costMetricId } from '../../cost/metrics/cost-metrics.ts'
import { MEASURES } from '../../cost/metrics/measures.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { exportedField } from '../../records/csv.ts'
import { isCostAlone } from '../judgement/comparison.ts'

const COLUMNS: Readonly<Record<string, (metric: MetricComparison) => string | number | null>> = {
  metric: ({ metric }) => metric,
  unit: ({ unit }) => unit,
  role: ({ role }) => role,
  ...spreadColumns('base'),
  ...spreadColumns('candidate'),
  scale: ({ scale }) => scale,
  base_level: ({ baseLevel }) => baseLevel,
  candidate_level: ({ candidateLevel }) => candidateLevel,
  change: ({ change }) => change,
  interval_low: ({ interval }) => interval?.[0] ?? null,
  interval_high: ({ interval }) => interval?.[1] ?? null,
  margin: ({ margin }) => margin,
  p: ({ p }) => p,
  p_adjusted: ({ pAdjusted }) => pAdjusted,
  q: ({ q }) => q,
  verdict: ({ verdict }) => verdict,
  blocks_to_decide: ({ blocksToDecide }) => blocksToDecide,
}

export function comparisonCsv(comparison: Comparison): string {
  const { metrics, cost } = comparison
  const costRole = comparison.sections || isCostAlone(comparison) ? 'primary' : 'exploratory'
  const rows = [
    ...metrics.map((metric) => Object.values(COLUMNS).map((of) => exportedField(of(metric)))),
    ...(cost ? cellsOf(cost) : []).map((cell) => costRow(cell, costRole)),
  ]
  return [Object.keys(COLUMNS), ...rows].map((cells) => `${cells.join(',')}\n`).join('')
}

/** A cost has the columns that describe a change, and none of a test's. */
function costRow(cell: CostCell, role: MetricComparison['role']): string[] {
  const values: Readonly<Record<string, string | number>> = {
    metric: costMetricId(cell),
    unit: MEASURES[cell.measure].unit,
    role,
    scale: 'ratio',
    base_level: cell.base,
    candidate_level: cell.candidate,
    change: cell.change,
    interval_low: cell.interval[0],
    interval_high: cell.interval[1],
    margin: cell.margin,
    verdict: cell.verdict,
  }
  return Object.keys(COLUMNS).map((name) => exportedField(values[name] ?? null))
}

function spreadColumns(side: 'base' | 'candidate') {
  const keys = ['runs', 'median', 'low', 'high'] as const
  return Object.fromEntries(
    keys.map((key) => [`${side}_${key}`, (one: MetricComparison) => one[side][key]]),
  )
}
