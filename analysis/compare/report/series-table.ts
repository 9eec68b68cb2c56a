/** The tables of all series of two files: one for each unit or column, with the worst first. */

import {
  type Block,
  type Cell,
  numberColumn,
  part,
  presentOf,
  type Table,
  tableOfItems,
  textColumn,
} from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { ABSENT } from '../../formatting/format.ts'
import { changeIntervalText, changeText, levelText } from '../../formatting/metric-text.ts'
import { isChange } from '../../judgement/rule.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { leaningOf, reachesMargin, verdictLabel } from '../metrics/leaning.ts'
import {
  hasFewRuns,
  hasPercentiles,
  isCompared,
  isSuite,
  worstFirst,
} from '../metrics/series-rules.ts'
import { isAlwaysZero, runsText } from './metric-table.ts'

/** A summary with more rows than this counts the unchanged ones instead of listing them. */
const ROWS_SHORT = 12
const UNIT_HEADINGS: Readonly<Record<MetricComparison['unit'], string>> = {
  seconds: 'time',
  bytes: 'size',
  share: 'share',
  count: 'count',
  'per-second': 'rate',
  number: 'value',
  'bare-rtts': 'time',
}

/** Undefined for runs, and for a single series, whose table is that of the primary metrics. */
export function seriesBlocks(comparison: Comparison): Block[] | undefined {
  const { metrics } = comparison
  const shown = shownSeries(metrics)
  if (!isSuite(metrics)) {
    if (hasPercentiles(metrics)) return [tableOf('', metrics.toSorted(byPercentile), comparison)]
    return metrics.some(({ series }) => series?.measure)
      ? [tableOf('', shown.toSorted(changedTimeFirst), comparison)]
      : undefined
  }
  const groups = [...Map.groupBy(shown, headingOf)].sort(
    ([, [a]], [, [b]]) => Number(b?.unit === 'seconds') - Number(a?.unit === 'seconds'),
  )
  const whole = groups.map(([heading, rows]) =>
    tableOf(groups.length > 1 ? heading : '', rows, comparison),
  )
  if (shown.length <= ROWS_SHORT) return whole

  const open = new Set(
    shown
      .filter((one) => !isChanged(one) && isWorthARow(one))
      .sort(knownDirectionFirst)
      .slice(0, ROWS_SHORT),
  )
  const isListed = (one: MetricComparison | undefined): boolean =>
    !!one && (isChanged(one) || open.has(one))
  const equal = groups.filter(([, all]) => hasEqualValues(all)).map(([heading]) => heading)
  const short = whole.map((table, index): Block | undefined => {
    const [heading = '', all = []] = groups[index] ?? []
    if (equal.includes(heading)) return undefined
    const rows = table.rows.filter((_, at) => isListed(all[at]))
    const counts = countsText(
      all.filter((one) => !isListed(one)),
      comparison,
    )
    if (rows.length === 0)
      return { kind: 'text', text: `${heading}: ${counts}${hiddenChangeText(all)}` }
    return { ...table, rows, ...(counts && { more: `and ${counts}` }) }
  })
  return presentOf<Block>([
    ...short,
    equal.length === 0
      ? undefined
      : { kind: 'text', text: `Equal in every compared row: ${equal.join(', ')}` },
    part('detail', 'series', 'All rows', whole),
  ])
}

function hasEqualValues(metrics: readonly MetricComparison[]): boolean {
  const compared = metrics.filter(isCompared)
  return compared.length > 0 && compared.every(({ change }) => change === 0)
}

function changedTimeFirst(a: MetricComparison, b: MetricComparison): number {
  const leads = (one: MetricComparison): boolean => !one.series?.measure && isChanged(one)
  return Number(leads(b)) - Number(leads(a))
}

function knownDirectionFirst(a: MetricComparison, b: MetricComparison): number {
  return Number(!b.series?.isDirectionUnknown) - Number(!a.series?.isDirectionUnknown)
}

function byPercentile(a: MetricComparison, b: MetricComparison): number {
  return (a.series?.percentile ?? 100) - (b.series?.percentile ?? 100)
}

function headingOf({ series, unit }: MetricComparison): string {
  return series?.measure ?? series?.column ?? UNIT_HEADINGS[unit]
}

function isChanged({ verdict, series }: MetricComparison): boolean {
  return isChange(verdict) || series?.hasMoved === true
}

function isWorthARow(metric: MetricComparison): boolean {
  const { verdict, change, interval } = metric
  return verdict === 'inconclusive' && !!change && (interval === null || reachesMargin(metric))
}

/** A count alone would hide a large change for which the summary had no room. */
function hiddenChangeText(metrics: readonly MetricComparison[]): string {
  const worst = metrics.find(isWorthARow)
  return worst ? ` (one changed by ${changeText(worst, worst.change)})` : ''
}

/** `31 unchanged, 2 undecided`. */
function countsText(metrics: readonly MetricComparison[], comparison: Comparison): string {
  const groups = Map.groupBy(metrics, (one) => {
    if (lacksValues(one, comparison)) return 'without values'
    if (!isCompared(one)) return 'in one file only'
    if (one.verdict === 'equivalent') return 'unchanged'
    return one.change === 0 ? 'with equal values' : 'undecided'
  })
  return [...groups].map(([word, { length }]) => `${length} ${word}`).join(', ')
}

/** `heading` names the table's unit if there are others, and the rows then do not repeat it. */
function tableOf(
  heading: string,
  shown: readonly MetricComparison[],
  comparison: Comparison,
): Table {
  const kind = shown[0]?.series?.kind ?? 'metric'
  const recorded = new Set(shown.flatMap(({ series }) => (series?.percentile ? series.name : [])))
  const nameOf = ({ title, series, scale }: MetricComparison): string => {
    const isMean = series && !series.percentile && recorded.has(series.name)
    const name = isMean
      ? `${title} ${scale === 'ratio' ? 'geomean' : 'mean'}`.replace(/^value /, '')
      : title
    return heading && (series?.measure ?? series?.column) ? name.replace(` ${heading}`, '') : name
  }
  const levelColumn = (side: 'base' | 'candidate') => ({
    ...numberColumn(side, 2, (one: MetricComparison) => levelText(one, one[`${side}Level`])),
    isReserved: true,
  })
  const table = tableOfItems(`Each ${kind}${heading && `: ${heading}`}`, shown, [
    {
      ...textColumn(heading || kind, 0, nameOf),
      isHeaded: heading !== '',
      holdsNames: true,
      charsWanted: 60,
    },
    levelColumn('base'),
    levelColumn('candidate'),
    numberColumn('change', 0, (metric) => changeText(metric, metric.change)),
    textColumn('95 % interval', 3, (metric) =>
      changeIntervalText(metric, metric.interval, 'very wide'),
    ),
    textColumn('verdict', 0, (metric) => verdictCell(metric, comparison)),
    ...(recorded.size > 0 || shown.every(({ base }) => base.runs <= 1)
      ? []
      : [textColumn('medians', 4, mediansText), numberColumn('runs', 5, runsText)]),
  ])
  return { ...table, rowsShort: shown.length }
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
  const { base, candidate } = metric
  return isCompared(metric)
    ? `${levelText(metric, base.median)} → ${levelText(metric, candidate.median)}`
    : ABSENT
}

/** Whether both files have the series, but all runs of one failed or were unreadable. An unmatched series is not primary, and has a finding. */
function lacksValues(metric: MetricComparison, { warnings, flaws = [] }: Comparison): boolean {
  if (isCompared(metric)) return false
  const hasUnmatched =
    warnings.some(({ code }) => code === 'unmatched-series') ||
    flaws.some(({ kind }) => kind === 'series-missing')
  return metric.role === 'primary' || !hasUnmatched
}

function verdictCell(metric: MetricComparison, comparison: Comparison): Cell {
  const { verdict, series, base, pAdjusted, q } = metric
  if (lacksValues(metric, comparison)) return { text: 'no values', tone: 'attention' }
  if (!isCompared(metric))
    return {
      text: base.runs > 0 ? 'missing' : 'added',
      look: 'quiet',
    }
  if (series?.hasMoved) return { text: verdictLabel(metric), tone: 'attention' }
  if (verdict !== 'inconclusive') return { text: verdict, tone: VERDICT_TONES[verdict] }
  if (series?.failedSide) return { text: `${series.failedSide} failed`, tone: 'attention' }
  if (hasFewRuns(metric)) return { text: 'too few runs', look: 'quiet' }
  if (series?.percentile && metric.interval === null) return { text: 'rough', look: 'quiet' }
  // In a long table some intervals exclude zero by chance, so a direction needs the adjusted test.
  const leaning = (pAdjusted ?? q ?? 1) <= 0.05 && leaningOf(metric)
  if (leaning)
    return { text: `maybe ${(metric.change ?? 0) > 0 ? 'higher' : 'lower'}`, look: 'quiet' }
  return {
    text: comparison.options.bounded?.includes(metric.metric) ? '~' : verdict,
    look: 'quiet',
  }
}
