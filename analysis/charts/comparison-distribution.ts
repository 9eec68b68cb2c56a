/** The RTT distributions of both sides, as cumulative curves and as tails. Each side's runs are merged. */

import type { Histogram } from 'hdr-histogram-js'
import { formatDuration, plural } from '../formatting/format.ts'
import type { RunHistogram } from '../metrics/comparison/shift-function.ts'
import { mergeHistograms } from '../metrics/latency/rtt-histogram.ts'
import { linearAxis, log, logDurationAxis, logRange, round, tailAxis } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, type ChartOption, color, fn, type Json, legend } from './chart.ts'

/** RTT histograms of each side's runs. */
export type RttHistograms = {
  readonly base: readonly RunHistogram[]
  readonly candidate: readonly RunHistogram[]
}

const NANOSECOND = 1e-9
const POINTS = 200
const NINES_MAX = 6
const TABLE_QUANTILES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999]

type Curve = { readonly name: string; readonly hue: 'first' | 'second'; readonly of: Histogram }

/** Returns no charts if a side has no RTTs. */
export function distributionCharts({ base, candidate }: RttHistograms): Chart[] {
  const curves: readonly [Curve, Curve] = [
    { name: 'base', hue: 'second', of: mergedHistogram(base) },
    { name: 'candidate', hue: 'first', of: mergedHistogram(candidate) },
  ]
  if (curves.some(({ of }) => of.totalCount === 0)) return []
  return [cumulativeChart(curves), tailChart(curves)]
}

function mergedHistogram(runs: readonly RunHistogram[]): Histogram {
  return mergeHistograms(runs.map(({ encoded }) => encoded)).histogram
}

function cumulativeChart(curves: readonly [Curve, Curve]): Chart {
  const series = curves.map(({ name, hue, of }) =>
    lineSeries(
      name,
      hue,
      Array.from({ length: POINTS + 1 }, (_, step): Json => {
        // The top 1 % is left to the tail chart, because it would stretch this axis until the curves are unreadable.
        const share = (0.99 * step) / POINTS
        return [log(valueAt(of, share)), round(share)]
      }),
      'percent',
    ),
  )
  const [base, candidate] = curves
  return {
    id: 'comparison-cumulative',
    title: 'RTT distribution up to p99',
    summary:
      `${plural(base.of.totalCount, 'round trip')} of the base and ${plural(candidate.of.totalCount, 'round trip')} of the candidate, all runs together. ` +
      'The curve further left is faster, provided that machine load was the same.',
    heightPx: 280,
    option: titledOption(
      { x: 'RTT (log scale)', y: 'Cumulative share' },
      {
        legend: legend(series),
        xAxis: logDurationAxis(
          logRange(curves.flatMap(({ of }) => [valueAt(of, 0), valueAt(of, 0.99)])),
        ),
        yAxis: { ...linearAxis('percent-short'), max: 1 },
        tooltip: { trigger: 'item', confine: true },
        series,
      },
    ),
    table: quantileTable(curves),
  }
}

function tailChart(curves: readonly [Curve, Curve]): Chart {
  const smallestCount = Math.min(...curves.map(({ of }) => of.totalCount))
  // The axis ends at the highest percentile that both sides have enough samples to resolve.
  const nines = Math.min(NINES_MAX, Math.max(1, Math.log10(smallestCount)))
  const series = curves.map(({ name, hue, of }) =>
    lineSeries(
      name,
      hue,
      Array.from({ length: POINTS + 1 }, (_, step): Json => {
        const position = (nines * step) / POINTS
        return [round(position), log(valueAt(of, 1 - 10 ** -position))]
      }),
      'log-duration',
    ),
  )
  return {
    id: 'comparison-tail',
    title: 'Tail latency by percentile',
    summary:
      'Each step to the right is ten times rarer. The right end rests on a few samples and varies even between identical builds.',
    heightPx: 280,
    option: titledOption(
      { x: 'Percentile', y: 'RTT (log scale)' },
      {
        legend: legend(series),
        xAxis: tailAxis(nines),
        yAxis: logDurationAxis(
          logRange(curves.flatMap(({ of }) => [valueAt(of, 0), valueAt(of, 1 - 10 ** -nines)])),
        ),
        series,
      },
    ),
    table: quantileTable(curves),
  }
}

function lineSeries(
  name: string,
  hue: Curve['hue'],
  data: Json,
  format: 'percent' | 'log-duration',
): ChartOption {
  return {
    name,
    type: 'line',
    symbol: 'none',
    data,
    lineStyle: { width: 2 },
    itemStyle: { color: color(hue) },
    tooltip: { valueFormatter: fn(format) },
  }
}

function quantileTable(curves: readonly [Curve, Curve]): Chart['table'] {
  return {
    columns: ['percentile', ...curves.map(({ name }) => name)],
    rows: TABLE_QUANTILES.map((q) => [
      `p${round(q * 100)}`,
      ...curves.map(({ of }) => formatDuration(valueAt(of, q))),
    ]),
  }
}

function valueAt(histogram: Histogram, share: number): number {
  return histogram.getValueAtPercentile(100 * share) * NANOSECOND
}
