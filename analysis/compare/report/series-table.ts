/** One table for all series of two files, with their times, bytes and allocations. The worst comes first. */

import {
  type Cell,
  numberColumn,
  type Table,
  tableOfItems,
  textColumn,
} from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { ABSENT } from '../../formatting/format.ts'
import { changeIntervalText, changeText, metricText } from '../../formatting/metric-text.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { verdictLabel } from '../metrics/leaning.ts'
import { isCompared, isSuite, runsNeeded, worstFirst } from '../metrics/series-rules.ts'
import { isAlwaysZero } from './metric-table.ts'

/** A terminal shows more rows than this only to include every change. The page has them all. */
const ROWS_SHORT = 30

/** Undefined for runs, and for a single series, whose table is that of the primary metrics. */
export function seriesTable(comparison: Comparison): Table | undefined {
  const { metrics } = comparison
  if (!isSuite(metrics) && !metrics.some(({ series }) => series?.measure)) return undefined
  const kind = metrics[0]?.series?.kind ?? 'metric'
  const shown = shownSeries(metrics)
  const lastChange = shown.findLastIndex(
    ({ verdict }) => verdict === 'regression' || verdict === 'improvement',
  )
  const table = tableOfItems(`Each ${kind}`, shown, [
    {
      ...textColumn(kind, 0, ({ title }: MetricComparison) => title),
      mayBeCut: true,
      charsWanted: 60,
      keepsBothEnds: true,
    },
    {
      ...numberColumn('base', 2, ({ unit, baseLevel }: MetricComparison) =>
        metricText(unit, baseLevel),
      ),
      isReserved: true,
    },
    {
      ...numberColumn('candidate', 2, ({ unit, candidateLevel }: MetricComparison) =>
        metricText(unit, candidateLevel),
      ),
      isReserved: true,
    },
    numberColumn('change', 0, (metric) => changeText(metric, metric.change)),
    textColumn('95 % interval', 3, (metric) => changeIntervalText(metric, metric.interval)),
    textColumn('verdict', 0, (metric) => verdictCell(metric, comparison)),
    textColumn('medians', 4, mediansText),
    numberColumn('runs', 5, ({ base, candidate }) => `${base.runs} + ${candidate.runs}`),
  ])
  return { ...table, rowsShort: Math.max(ROWS_SHORT, lastChange + 1) }
}

/** Leaves out measures that are always zero, and Go's MB/s, which repeats the time unless it alone has changed. */
export function shownSeries(metrics: readonly MetricComparison[]): MetricComparison[] {
  const ofTimes = new Map(
    metrics.filter(({ series }) => !series?.measure).map((one) => [one.series?.name, one.verdict]),
  )
  const isRepeated = ({ series, verdict }: MetricComparison): boolean =>
    series?.measure === 'MB/s' &&
    ['equivalent', 'inconclusive', ofTimes.get(series.name)].includes(verdict)
  return worstFirst(
    metrics.filter((one) => one.role === 'primary' || !(isAlwaysZero(one) || isRepeated(one))),
  )
}

function mediansText(metric: MetricComparison): string {
  const { unit, base, candidate } = metric
  return isCompared(metric)
    ? `${metricText(unit, base.median)} → ${metricText(unit, candidate.median)}`
    : ABSENT
}

function verdictCell(metric: MetricComparison, comparison: Comparison): Cell {
  const { verdict, series, base, candidate, pAdjusted, q } = metric
  if (!isCompared(metric))
    return {
      text: `only in ${base.runs > 0 ? comparison.base : comparison.candidate}`,
      look: 'quiet',
    }
  if (series?.hasMoved) return { text: verdictLabel(metric), tone: 'attention' }
  if (verdict !== 'inconclusive') return { text: verdict, tone: VERDICT_TONES[verdict] }
  if (Math.min(base.runs, candidate.runs) < runsNeeded(metric))
    return { text: 'too few runs', look: 'quiet' }
  // In a long table some intervals exclude zero by chance, so a direction needs the adjusted test.
  return { text: (pAdjusted ?? q ?? 1) <= 0.05 ? verdictLabel(metric) : verdict, look: 'quiet' }
}
