/** A metric over commits, with a dot per run, a line through each commit's median, and marks at change points. */

import {
  axisStyle,
  byteTicks,
  categoryAxis,
  durationTicks,
  round,
  titled,
  UNIT_FORMATS,
} from '../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  fn,
  type Json,
  legend,
} from '../charts/chart.ts'
import { lineSeries } from '../charts/series.ts'
import { idOf } from '../compare/charts/comparison-runs.ts'
import { plural } from '../formatting/format.ts'
import {
  asWritten,
  axisTitle,
  changeText,
  extentText,
  levelText,
  rangeText,
} from '../formatting/metric-text.ts'
import type { History, HistoryPoint, HistorySeries } from './history.ts'
import { isAbrupt } from './overall.ts'
import { clampOutliers } from './strays.ts'

export function historyChart(history: History, series: HistorySeries): Chart {
  const { points } = history
  // Plain samples have one run per point, so the median line already shows every run.
  const dots = history.order === 'given' ? [] : [runSeries(series)]
  const curves = [...dots, medianSeries(points, series), outlierSeries(series), levelSeries(series)]
  const labels = points.map(({ label }) => label)
  const nonEmptySeries = curves.filter((curve) => (curve['data'] as readonly Json[]).length > 0)
  return {
    id: chartIdOf(series),
    title: series.title === series.id ? series.id : `${series.title} (${series.id})`,
    summary: summarize(history, series),
    heightPx: 320,
    option: baseOption({
      legend: legend(nonEmptySeries),
      xAxis: categoryAxis(history.order === 'commits' ? 'Commit' : 'Run', labels, {
        zoomsAs: 'sequence',
        axisLine: { show: true, lineStyle: { color: color('grid') } },
        axisLabel: { color: color('muted'), hideOverlap: true, margin: 12 },
      }),
      yAxis: titled(axisTitle(series), valueAxis(series)),
      series: nonEmptySeries,
    }),
    table: pointTable(history, series),
  }
}

function plotted(series: HistorySeries, value: number): number {
  return round(asWritten(series, value))
}

function runSeries({ spreads, strays: outliers }: HistorySeries): ChartOption {
  return {
    name: 'run',
    type: 'scatter',
    data: spreads.flatMap((spread, index) =>
      outliers.includes(index) ? [] : spread.values.map((value): Json => [index, round(value)]),
    ),
    symbolSize: 5,
    itemStyle: { color: color('faint') },
    tooltip: { show: false },
    silent: true,
  }
}

/** A point measured with uncommitted changes is hollow. */
function medianSeries(points: readonly HistoryPoint[], series: HistorySeries): ChartOption {
  const { spreads, strays: outliers, unit } = series
  return lineSeries('median', 'first', UNIT_FORMATS[unit].exact, {
    data: spreads.flatMap((spread, index): Json[] => {
      if (spread.median === null || outliers.includes(index)) return []
      const value: Json = [index, plotted(series, spread.median)]
      const hollow = { color: color('background'), borderColor: color('first'), borderWidth: 1.5 }
      return points[index]?.dirty ? [{ value, itemStyle: hollow }] : [{ value }]
    }),
    symbol: 'circle',
    symbolSize: 6,
    lineStyle: { width: 1.5 },
  })
}

/** Outliers are drawn at the edge and labelled with their value. Drawn to scale, they would flatten the chart. */
function outlierSeries(series: HistorySeries): ChartOption {
  const { spreads, strays: outliers } = series
  const medians = spreads.map(({ median }) => median)
  const clampedMedians = clampOutliers(medians, outliers)
  return {
    name: 'outlier',
    type: 'scatter',
    symbol: 'triangle',
    data: outliers.map((index): Json => {
      const [actual, clamped] = [medians[index] ?? 0, clampedMedians[index] ?? 0]
      // The label points inwards, because the change point labels are at the edge.
      const label = {
        formatter: levelText(series, actual),
        position: actual > clamped ? 'bottom' : 'top',
      }
      return { value: [index, plotted(series, clamped)], label }
    }),
    symbolSize: 9,
    itemStyle: { color: color('muted') },
    label: { show: true, color: color('muted') },
    tooltip: { show: false },
    silent: true,
  }
}

/** The metric's level between successive change points. */
function levelSeries(series: HistorySeries): ChartOption {
  const last = series.spreads.length - 1
  const data = series.steps.flatMap((step, index): Json[] => {
    const next = series.steps[index + 1]
    const start =
      index === 0
        ? [[0, plotted(series, step.before)], [step.from, plotted(series, step.before)], null]
        : []
    return [
      ...start,
      [step.to, plotted(series, step.after)],
      [next?.from ?? last, plotted(series, step.after)],
      ...(next === undefined ? [] : [null]),
    ]
  })
  return {
    name: 'level',
    type: 'line',
    data,
    symbol: 'none',
    connectNulls: false,
    lineStyle: { width: 2.5 },
    itemStyle: { color: color('second') },
    tooltip: { show: false },
    silent: true,
    markLine: {
      silent: true,
      symbol: 'none',
      lineStyle: { color: color('second'), type: 'dashed' },
      data: series.steps.filter(isAbrupt).map(
        (step): Json => ({
          xAxis: step.to,
          label: {
            formatter: changeText({ scale: step.scale, unit: series.unit }, step.change),
            color: color('second'),
            position: 'insideEndTop',
            rotate: 0,
          },
        }),
      ),
    },
  }
}

/** The axis does not start at zero, because the differences are small relative to the values. */
function valueAxis({ unit, spreads, strays: outliers }: HistorySeries): ChartOption {
  const values = spreads.flatMap(({ values: runValues }, index) =>
    outliers.includes(index) ? [] : runValues,
  )
  return {
    type: 'value',
    scale: true,
    ...axisStyle(),
    axisLabel: { color: color('muted'), formatter: fn(UNIT_FORMATS[unit].axis), hideOverlap: true },
    ...(unit === 'bytes' && values.length > 0 ? byteTicks(values) : {}),
    ...(unit === 'seconds' && durationTicks(values)),
  }
}

function summarize(
  { order, points }: History,
  { spreads, steps, unit, rateUnit }: HistorySeries,
): string {
  const medians = spreads.flatMap(({ median }) => median ?? [])
  if (medians.length === 0) return 'No run has this metric.'
  const extent = extentText(unit, Math.min(...medians), Math.max(...medians), rateUnit)
  const description =
    order === 'given'
      ? `${plural(medians.length, 'run')}, ${extent}`
      : `The runs of ${plural(medians.length, 'point')} and their medians, ${extent}`
  const changePoints = steps.length === 0 ? 'no change point' : plural(steps.length, 'change point')
  const hollowNote = points.some(({ dirty }) => dirty)
    ? ' Hollow points had uncommitted changes.'
    : ''
  return `${description}; ${changePoints}.${hollowNote} The axis may not start at zero.`
}

function pointTable({ order, points }: History, series: HistorySeries): Chart['table'] {
  const rows = points.flatMap(({ label, at }, index) => {
    const spread = series.spreads[index]
    if (spread === undefined || spread.runs === 0) return []
    const step = series.steps.find(({ to }) => to === index)
    const change =
      step === undefined ? '' : changeText({ scale: step.scale, unit: series.unit }, step.change)
    const [date, median] = [at?.slice(0, 10) ?? '', levelText(series, spread.median)]
    return [[label, date, String(spread.runs), median, rangeText(series, index), change]]
  })
  const columns = [order === 'given' ? 'run' : 'commit', 'date', 'runs', 'median', 'range', 'step']
  return { columns, rows }
}

/** Converts a series id, which may come from external data, into a safe element id and file name. */
export function chartIdOf({ id }: HistorySeries): string {
  return `history-${idOf(id)}`
}
