/** How much each metric changed: its interval as a bar, its estimate as a dot, the margin as a band. */

import { categoryAxis, linearAxis, round, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, type ChartOption, color, type Json } from '../../charts/chart.ts'
import type { ColorName } from '../../charts/palette.ts'
import { STRIPS, zeroLine } from '../../charts/series.ts'
import { changeIntervalText, changeText } from '../../formatting/metric-text.ts'
import type { Comparison, MetricComparison, Verdict } from '../../records/comparison.ts'
import { leaningOf, verdictLabel } from '../metrics/leaning.ts'

const ROW_PX = 26
const LABEL_LINE_PX = 14
const LABEL_LINE_CHARS = 20
/** `strip` is the colour's index in `stripRenderer`. */
type Hue = { readonly name: ColorName; readonly strip: number }
const HUES: Readonly<Record<Verdict | 'unconfirmed', Hue>> = {
  regression: { name: 'dead', strip: 2 },
  unconfirmed: { name: 'suspect', strip: 1 },
  improvement: { name: 'first', strip: 5 },
  equivalent: { name: 'left', strip: 3 },
  inconclusive: { name: 'left', strip: 3 },
}
/** The strips are thin, so that the dot stands out. */
const [STRIP_LOW, STRIP_HIGH] = [0.36, 0.64]

/** Larger changes are clipped and labelled, unless every primary metric exceeds this. */
const EXTENT_MAX = 0.5

type Row = MetricComparison & {
  readonly change: number
  readonly interval: readonly [number, number]
}

/** Charts the metrics that have a relative change. Returns undefined if there are none. */
export function changesChart({ metrics, options, sections }: Comparison): Chart | undefined {
  const rows = metrics.filter(
    (metric): metric is Row =>
      metric.scale === 'ratio' && metric.change !== null && metric.interval !== null,
  )
  if (rows.length === 0) return undefined
  const extent = round(extentOf(rows, options.margin))
  const strips = rows.map((metric, row): Json => {
    const ends = metric.interval.map((end) => clamp(end, extent))
    return [row, ...ends, STRIP_LOW, STRIP_HIGH, hueOf(metric).strip]
  })
  const titles = rows.map(({ title }) => title)
  const dots = rows.map((metric, row) => dotOf(metric, row, extent))
  const isTruncated = rows.some(({ interval }) => interval.some((end) => Math.abs(end) > extent))
  return {
    id: 'comparison-changes',
    title: 'Change by metric',
    summary:
      `Candidate relative to base, with 95 % intervals. The shaded band is the margin of ${changeText({ scale: 'ratio', unit: 'number' }, options.margin).slice(1)}${sections ? '; some judged metrics have a wider one' : ''}.` +
      ' Red is a regression, amber seems worse but is not confirmed, and blue is an improvement.' +
      (isTruncated ? ' Bars that reach the edge are truncated.' : ''),
    heightPx: rows.length * rowHeightPx(titles) + 60,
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
          lineHeight: LABEL_LINE_PX,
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
        verdictLabel(metric),
      ]),
    },
  }
}

/** A row has room for a label of two lines. The names of Go's sub-benchmarks can need more. */
function rowHeightPx(titles: readonly string[]): number {
  const lines = Math.ceil(Math.max(...titles.map(({ length }) => length)) / LABEL_LINE_CHARS)
  return lines <= 2 ? ROW_PX : (lines + 0.5) * LABEL_LINE_PX
}

function hueOf(metric: Row): Hue {
  const isUnconfirmed = metric.verdict === 'inconclusive' && leaningOf(metric) === 'worse'
  return HUES[isUnconfirmed ? 'unconfirmed' : metric.verdict]
}

/** An estimate beyond the axis may have no bar left, so it becomes an arrowhead with its value. */
function dotOf(metric: Row, row: number, extent: number): Json {
  const { change } = metric
  const dot = {
    value: [clamp(change, extent), row],
    itemStyle: { color: color(hueOf(metric).name), borderColor: color('ink'), opacity: 1 },
  }
  if (Math.abs(change) <= extent) return dot
  return {
    ...dot,
    symbol: 'triangle',
    symbolSize: 14,
    symbolRotate: change > 0 ? -90 : 90,
    label: {
      show: true,
      formatter: changeText(metric, change),
      position: change > 0 ? 'left' : 'right',
      color: color('ink'),
      backgroundColor: color('background'),
      padding: 2,
      fontWeight: 'bold',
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
