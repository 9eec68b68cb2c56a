/** The charts of a list of latencies. Unlike a run, it has no clock and no timeouts, and may have no unit. */
import {
  durationAxis,
  linearAxis,
  log,
  logNumberAxis,
  round,
  shareAxis,
  stepsUpTo,
  tailAxis,
  titled,
} from '../charts/axes.ts'
import { baseOption, type Chart, type ChartOption, color, legend } from '../charts/chart.ts'
import { histogramSeries, lineSeries } from '../charts/series.ts'
import { formatCount, formatDuration, formatNumber, plural } from '../formatting/format.ts'
import { logBins } from '../metrics/latency/log-bins.ts'
import { Ranked } from '../metrics/latency/ranked.ts'

export const SCALES = {
  seconds: { text: formatDuration, axis: durationAxis, tooltip: 'log-duration' },
  number: { text: numberText, axis: logNumberAxis, tooltip: 'log-number' },
} as const

/** Seconds without a unit can be so small that three decimals would show them as zero. */
function numberText(value: number | null | undefined): string {
  return value && Math.abs(value) < 0.1 ? value.toPrecision(3) : formatNumber(value)
}

type Plot = {
  readonly values: Float64Array
  readonly ranked: Ranked
  readonly scale: (typeof SCALES)[keyof typeof SCALES]
  readonly axis: ChartOption
  /** A value's position on that axis. */
  readonly place: (value: number) => number
}

const HEIGHT_PX = 280
const DOTS_MAX = 2000
const STRETCHES = 200
const TABLE_ROWS = 20
const CURVE_POINTS = 200

/** Empty unless there are several values, and one is above zero. */
export function recordingCharts(values: Float64Array, unit: keyof typeof SCALES): Chart[] {
  const sorted = values.toSorted()
  const smallest = sorted.find((value) => value > 0)
  if (smallest === undefined || values.length < 2) return []
  // A logarithmic axis has no zero. A clock that rounds to zero has measured less than half of its step.
  const floor = sorted[0] === 0 ? smallest / 2 : smallest
  const [ranked, scale] = [new Ranked(sorted), SCALES[unit]]
  const axis = scale.axis('Latency (log scale)', [floor, ranked.quantile(1)])
  const plot = {
    values,
    ranked,
    scale,
    axis,
    place: (value: number) => log(Math.max(floor, value)),
  }
  const zeros = sorted[0] === 0 ? ` Zeros are drawn at ${scale.text(floor)}.` : ''
  const drawn = new Ranked(sorted.map((value) => Math.max(floor, value)))
  const charts = [histogram(plot, drawn), orderChart(plot), cumulativeChart(plot), tailChart(plot)]
  return charts.map((chart) => ({ ...chart, summary: chart.summary + zeros }))
}

function histogram({ ranked, scale, axis, place }: Plot, drawn: Ranked): Chart {
  const { text } = scale
  const bins = logBins(drawn)
  const middle = (place(0) + place(ranked.quantile(1))) / 2
  // Each label has a row of its own, so that close percentiles stay readable.
  const data = [50, 95, 99].map((percentile, row) => {
    const xAxis = place(ranked.quantile(percentile / 100))
    const [align, gapPx] = xAxis > middle ? ['right', -4] : ['left', 4]
    return { xAxis, label: { formatter: `p${percentile}`, align, offset: [gapPx, 14 * (row + 1)] } }
  })
  const ink = { color: color('ink') }
  const markLine = { symbol: 'none', silent: true, precision: 7, lineStyle: ink, label: ink, data }
  const yAxis = titled('Values', {
    ...linearAxis('count'),
    minInterval: 1,
    boundaryGap: [0, '25%'],
  })
  return {
    id: 'latency-distribution',
    title: 'Latency distribution',
    summary: `Half of the values lie between ${text(ranked.quantile(0.25))} and ${text(ranked.quantile(0.75))}.`,
    heightPx: HEIGHT_PX,
    option: optionOf(axis, yAxis, [histogramSeries('values', bins, { markLine })]),
    table: {
      columns: ['from', 'to', 'values'],
      rows: bins
        .filter(({ count }) => count > 0)
        .map(({ fromS, toS, count }) => [text(fromS), text(toS), formatCount(count)]),
    },
  }
}

function orderChart({ values, scale, axis, place }: Plot): Chart {
  const showsAll = values.length <= DOTS_MAX
  const stretches = stretchesOf(values, showsAll ? values.length : STRETCHES)
  const line = (name: string, hue: 'first' | 'muted', share: number, look = {}): ChartOption => {
    const data = stretches.map(({ first, ranked }) => [first, place(ranked.quantile(share))])
    return lineSeries(name, hue, scale.tooltip, { data, ...look })
  }
  const series = showsAll
    ? [line('latency', 'first', 1, { type: 'scatter', symbol: 'circle', symbolSize: 4 })]
    : [line('median', 'first', 0.5), line('maximum', 'muted', 1, { lineStyle: { width: 1 } })]
  const xAxis = titled('Position', { ...linearAxis('count'), minInterval: 1, max: values.length })
  return {
    id: 'latency-in-order',
    title: 'Latency from first to last',
    summary: showsAll
      ? 'Each dot is one value.'
      : `The median and the maximum of every ${plural(stretches[0]?.ranked.count ?? 0, 'value')}.`,
    heightPx: HEIGHT_PX,
    option: optionOf(xAxis, axis, series),
    table: {
      columns: ['from position', 'median', 'maximum'],
      rows: stretchesOf(values, TABLE_ROWS).map(({ first, ranked }) => [
        formatCount(first),
        scale.text(ranked.quantile(0.5)),
        scale.text(ranked.quantile(1)),
      ]),
    },
  }
}

function stretchesOf(values: Float64Array, countMax: number): { first: number; ranked: Ranked }[] {
  const size = Math.ceil(values.length / countMax)
  return Array.from({ length: Math.ceil(values.length / size) }, (_, index) => ({
    first: index * size + 1,
    ranked: new Ranked(values.slice(index * size, (index + 1) * size).sort()),
  }))
}

function cumulativeChart(plot: Plot): Chart {
  const { ranked, scale, axis, place } = plot
  const data = stepsUpTo(1, CURVE_POINTS).map((share) => [
    place(ranked.quantile(share)),
    round(share),
  ])
  return {
    id: 'latency-cumulative',
    title: 'Cumulative distribution',
    summary: `Nine in ten values are at most ${scale.text(ranked.quantile(0.9))}.`,
    heightPx: HEIGHT_PX,
    option: optionOf(axis, shareAxis('Share of values'), [
      lineSeries('at or below', 'first', 'percent', { data }),
    ]),
    table: percentileTable(plot, [1, 10, 25, 50, 75, 90]),
  }
}

function tailChart(plot: Plot): Chart {
  const { ranked, scale, axis, place } = plot
  // The largest value is reached only beyond the share 1 − 1/count.
  const nines = Math.max(1, Math.log10(2 * ranked.count))
  const data = stepsUpTo(nines, CURVE_POINTS).map((at) => [
    round(at),
    place(ranked.quantile(1 - 10 ** -at)),
  ])
  return {
    id: 'latency-tail',
    title: 'Tail latency by percentile',
    summary: `The highest value is ${scale.text(ranked.quantile(1))}. Each step to the right is ten times rarer.`,
    heightPx: HEIGHT_PX,
    option: optionOf(titled('Percentile', tailAxis(nines)), axis, [
      lineSeries('latency', 'first', scale.tooltip, { data }),
    ]),
    table: percentileTable(plot, [90, 95, 99, 99.9, 100]),
  }
}

function percentileTable({ ranked, scale }: Plot, percentiles: readonly number[]): Chart['table'] {
  const rows = percentiles.map((one) => [`p${one}`, scale.text(ranked.quantile(one / 100))])
  return { columns: ['percentile', 'observed latency'], rows }
}

function optionOf(xAxis: ChartOption, yAxis: ChartOption, series: ChartOption[]): ChartOption {
  return baseOption({ legend: legend(series), xAxis, yAxis, series })
}
