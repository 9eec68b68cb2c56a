/** How much each metric changed: its interval as a bar, its estimate as a dot, the margin as a band. */

import { changeIntervalText, changeText } from '../formatting/metric-text.ts'
import type { Comparison, MetricComparison, Verdict } from '../records/comparison.ts'
import { categoryAxis, linearAxis, round, titled } from './axes.ts'
import { baseOption, type Chart, type ChartOption, color, type Json } from './chart.ts'
import { STRIPS, zeroLine } from './series.ts'

const ROW_PX = 26
/** Colour indexes for `stripRenderer`. */
const COLORS: Readonly<Record<Verdict, number>> = {
  regression: 2,
  improvement: 5,
  equivalent: 8,
  inconclusive: 3,
}
/** The strips are thin, so that the dot stands out. */
const [STRIP_LOW, STRIP_HIGH] = [0.36, 0.64]

/** Larger changes are clipped and can be read from the table, unless every primary metric exceeds this. */
const EXTENT_MAX = 0.5

type Row = MetricComparison & {
  readonly change: number
  readonly interval: readonly [number, number]
}

/** Charts the metrics that have a relative change. Returns undefined if there are none. */
export function changesChart({ metrics, options }: Comparison): Chart | undefined {
  const rows = metrics.filter(
    (metric): metric is Row =>
      metric.scale === 'ratio' && metric.change !== null && metric.interval !== null,
  )
  if (rows.length === 0) return undefined
  const extent = round(extentOf(rows, options.margin))
  const strips = rows.map(({ interval: [low, high], verdict }, row): Json => {
    return [row, clamp(low, extent), clamp(high, extent), STRIP_LOW, STRIP_HIGH, COLORS[verdict]]
  })
  const titles = rows.map(({ title }) => title)
  const dots = rows.map(({ change }, row): Json => [clamp(change, extent), row])
  const truncatedCount = rows.filter(({ interval }) =>
    interval.some((end) => Math.abs(end) > extent),
  ).length
  return {
    id: 'comparison-changes',
    title: 'Change by metric',
    summary:
      `Candidate relative to base, with 95 % intervals. The shaded band is the margin of ${changeText({ scale: 'ratio', unit: 'number' }, options.margin).slice(1)}.` +
      (truncatedCount === 0 ? '' : ' Bars that reach the edge are truncated.'),
    heightPx: rows.length * ROW_PX + 60,
    option: baseOption({
      legend: { show: false },
      grid: { left: 4, right: 18, top: 8, bottom: 8, outerBoundsMode: 'same' },
      tooltip: { show: false },
      xAxis: titled('Change from base', changeAxis(extent)),
      yAxis: categoryAxis('', titles, {
        inverse: true,
        axisLabel: {
          color: color('ink'),
          interval: 0,
          width: 140,
          overflow: 'break',
          lineHeight: 14,
        },
      }),
      series: [
        {
          name: 'interval',
          ...STRIPS,
          data: strips,
          markArea: {
            silent: true,
            itemStyle: { color: color('grid'), opacity: 0.55 },
            data: [[{ xAxis: round(1 / (1 + options.margin) - 1) }, { xAxis: options.margin }]],
          },
          markLine: zeroLine('xAxis'),
        },
        {
          name: 'change',
          type: 'scatter',
          symbolSize: 9,
          data: dots,
          itemStyle: { color: color('ink') },
          z: 5,
        },
      ],
    }),
    table: {
      columns: ['metric', 'change', '95 % interval', 'verdict'],
      rows: rows.map((metric) => [
        metric.title,
        changeText(metric, metric.change),
        changeIntervalText(metric, metric.interval),
        metric.verdict,
      ]),
    },
  }
}

/** The axis ends at −100 % at the lowest, because a value cannot fall further. */
function changeAxis(extent: number): ChartOption {
  const axis = linearAxis('percent-short')
  const axisLabel = {
    ...(axis['axisLabel'] as ChartOption),
    // The ends depend on the data and are not round numbers.
    showMinLabel: false,
    showMaxLabel: false,
  }
  return { ...axis, min: -Math.min(1, extent), max: extent, axisLabel }
}

/**
 * Wide enough for every estimate and the primary metrics' intervals, but capped so that one very wide interval does not
 * flatten the others.
 */
function extentOf(rows: readonly Row[], margin: number): number {
  const ends = rows.flatMap(({ role, change, interval }) =>
    role === 'primary' ? [change, ...interval] : [change],
  )
  const primaryRows = rows.filter(({ role }) => role === 'primary')
  const smallestChange = Math.min(...primaryRows.map(({ change }) => Math.abs(change)))
  const extentLimit = Math.max(
    EXTENT_MAX,
    Number.isFinite(smallestChange) ? 1.3 * smallestChange : 0,
  )
  return Math.min(extentLimit, Math.max(3 * margin, 1.15 * Math.max(...ends.map(Math.abs))))
}

function clamp(value: number, extent: number): number {
  return round(Math.max(-Math.min(1, extent), Math.min(extent, value)))
}
