/** The quantile-difference plot: how much slower or faster each quantile is, with a confidence band across runs. */

import { categoryAxis, round, titled, unanchoredAxis } from '../../charts/axes.ts'
import { baseOption, type Chart, type ChartOption, legend } from '../../charts/chart.ts'
import { boundSeries, lineSeries, zeroLine } from '../../charts/series.ts'
import { formatDuration } from '../../formatting/format.ts'
import { changeIntervalText, changeText } from '../../formatting/metric-text.ts'
import type { ShiftFunction, ShiftPoint } from '../metrics/shift-function.ts'

const RELATIVE = { scale: 'ratio', unit: 'seconds' } as const

/** Returns a list, which is empty without points, so that it can be spread among other charts. */
export function shiftCharts({ points, runs, paired }: ShiftFunction): Chart[] {
  if (points.length === 0) return []
  const significantPoints = points.filter(({ changeBand }) => excludesZero(changeBand))
  const hasBands = points.some(({ changeBand }) => changeBand !== null)
  const extent = extentOf(points)
  const isTruncated = points.some(({ changeBand }) =>
    changeBand?.some((end) => Math.abs(end) > extent),
  )
  const series: ChartOption[] = [
    ...(hasBands ? [bandEdge(points, 0, extent), bandEdge(points, 1, extent)] : []),
    lineSeries('change', 'first', 'percent', {
      symbol: 'circle',
      symbolSize: 6,
      data: points.map(({ change }) => round(change)),
      markLine: zeroLine('yAxis'),
    }),
  ]
  const labels = points.map(({ quantile }) => nameOf(quantile))
  const chart: Chart = {
    id: 'comparison-shift',
    title: 'Change by quantile',
    summary:
      (hasBands
        ? `At ${significantPoints.length} of ${points.length} quantiles the 95 % band excludes zero${quantileRangeText(significantPoints)}. `
        : 'Too few runs for bands. ') +
      `Bands are bootstrapped over ${paired ? 'blocks' : 'runs'} (${runs.base} + ${runs.candidate} runs) for each quantile separately, so about 1 in 20 excludes zero by chance.${isTruncated ? ' Bands that reach the edge are truncated.' : ''}`,
    heightPx: 280,
    option: baseOption({
      legend: legend(series),
      xAxis: categoryAxis('Percentile', labels, { boundaryGap: false }),
      yAxis: titled('Change in RTT', { ...unanchoredAxis('percent-short'), scale: true }),
      series,
    }),
    table: {
      columns: ['quantile', 'base', 'candidate', 'change', '95 % band'],
      rows: points.map(({ quantile, baseS, candidateS, change, changeBand }) => [
        nameOf(quantile),
        formatDuration(baseS),
        formatDuration(candidateS),
        changeText(RELATIVE, change),
        changeIntervalText(RELATIVE, changeBand),
      ]),
    },
  }
  return [chart]
}

/** A dashed line through the lower (0) or upper (1) ends of the confidence bands. */
function bandEdge(points: readonly ShiftPoint[], end: 0 | 1, extent: number): ChartOption {
  const data = points.map(({ changeBand }) =>
    changeBand === null ? null : round(Math.max(-extent, Math.min(extent, changeBand[end]))),
  )
  return boundSeries('95 % band', 'percent', data)
}

/** Wide enough for every change and most bands. One very wide band in the tail must not flatten the others. */
function extentOf(points: readonly ShiftPoint[]): number {
  const widths = points
    .flatMap(({ changeBand }) => (changeBand === null ? [] : Math.max(...changeBand.map(Math.abs))))
    .sort((one, other) => one - other)
  const typicalWidth = widths[Math.floor(widths.length * 0.75)] ?? 0
  return 1.5 * Math.max(typicalWidth, ...points.map(({ change }) => Math.abs(change)))
}

function excludesZero(band: ShiftPoint['changeBand']): boolean {
  return band !== null && (band[0] > 0 || band[1] < 0)
}

function quantileRangeText(significantPoints: readonly ShiftPoint[]): string {
  const [first, last] = [significantPoints[0], significantPoints.at(-1)]
  if (first === undefined || last === undefined) return ''
  const range = [...new Set([first, last].map(({ quantile }) => nameOf(quantile)))].join(' to ')
  const largest = significantPoints.reduce((most, one) =>
    Math.abs(one.change) > Math.abs(most.change) ? one : most,
  )
  return ` (${range}; largest at ${nameOf(largest.quantile)}: ${changeText(RELATIVE, largest.change)})`
}

function nameOf(quantile: number): string {
  return `p${round(quantile * 100)}`
}
