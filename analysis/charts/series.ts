/** The kinds of series that several charts share. `options` holds the data, and overrides the defaults. */
import type { LogBin } from '../metrics/latency/log-bins.ts'
import { log, round } from './axes.ts'
import { type ChartOption, color, fn, type Json } from './chart.ts'
import type { ColorName } from './palette.ts'
import type { FunctionName } from './revive.ts'

/** A line without symbols. `format` formats the values in its tooltip. */
export function lineSeries(
  name: string,
  hue: ColorName,
  format: FunctionName,
  options: ChartOption,
): ChartOption {
  return {
    name,
    type: 'line',
    symbol: 'none',
    lineStyle: { width: 2 },
    itemStyle: { color: color(hue) },
    tooltip: { valueFormatter: fn(format) },
    ...options,
  }
}

/** The outline of a histogram on an axis whose values are the `log` of durations. `bins` must be adjacent and not empty. */
export function histogramSeries(
  name: string,
  bins: readonly LogBin[],
  options: ChartOption = {},
): ChartOption {
  const data = [
    [log(bins[0]?.fromS ?? 0), 0],
    ...bins.map(({ fromS, count }) => [log(fromS), round(count)]),
    [log(bins.at(-1)?.toS ?? 0), 0],
  ]
  const areaStyle = { color: color('first'), opacity: 0.25 }
  const look = { step: 'end', lineStyle: { width: 1.5 }, areaStyle }
  return lineSeries(name, 'first', 'count', { data, ...look, ...options })
}

/** The options of a line through single measurements, which matter more than the line. */
export const JOINED_DOTS: ChartOption = {
  symbol: 'circle',
  symbolSize: 8,
  lineStyle: { width: 1, opacity: 0.5 },
}

/** A dashed line through the lower or upper ends of confidence intervals. */
export function boundSeries(name: string, format: FunctionName, data: Json): ChartOption {
  return lineSeries(name, 'faint', format, { data, lineStyle: { width: 1, type: 'dashed' } })
}

/** Horizontal strips in the rows of a category axis. `stripRenderer` describes the data. */
export function stripSeries(name: string, hue: ColorName, options: ChartOption): ChartOption {
  return { ...STRIPS, name, clip: true, itemStyle: { color: color(hue) }, ...options }
}

export const STRIPS: ChartOption = {
  type: 'custom',
  renderItem: fn('strip'),
  encode: { x: [1, 2], y: 0 },
}

/** The bars of one of two panels, which have a colour each. */
export function panelBars(
  panel: 0 | 1,
  name: string,
  format: FunctionName,
  options: ChartOption,
): ChartOption {
  return {
    name,
    type: 'bar',
    xAxisIndex: panel,
    yAxisIndex: panel,
    itemStyle: { color: color(panel === 0 ? 'first' : 'third') },
    tooltip: { valueFormatter: fn(format) },
    ...options,
  }
}

/** The line of no change, as the `markLine` of a series. */
export function zeroLine(axis: 'xAxis' | 'yAxis'): ChartOption {
  const lineStyle = { color: color('muted'), type: 'solid' }
  return { silent: true, symbol: 'none', label: { show: false }, lineStyle, data: [{ [axis]: 0 }] }
}
