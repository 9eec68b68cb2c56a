/**
 * Detection time against false positives, the trade-off of a failure detector, with a point per implementation and
 * setting. The y axis is logarithmic, because false positive rates span orders of magnitude.
 */

import { axisEnd, rateAxis, round } from '../../charts/axes.ts'
import { type Chart, type ChartOption, color, fn, type Json } from '../../charts/chart.ts'
import { tradeOffOption } from '../../charts/layouts.ts'
import { hueAt } from '../../charts/palette.ts'
import { formatDuration, formatNumber, plural } from '../../formatting/format.ts'
import { labelOf } from '../../metrics/catalogue.ts'
import type { MeasuredPoint } from '../survey.ts'

const SYMBOLS = ['circle', 'diamond', 'triangle', 'rect', 'roundRect', 'pin']

type PlotPoint = {
  readonly point: MeasuredPoint
  readonly delay: ValueWithInterval
  readonly falsePositives: ValueWithInterval
  readonly isUnseen: boolean
}
type ValueWithInterval = { readonly at: number; readonly low: number; readonly high: number }

/** Returns undefined if no point has both metrics. */
export function detectionVsFalsePositivesChart(
  points: readonly MeasuredPoint[],
): Chart | undefined {
  const plotted = points.flatMap(plotPointOf)
  if (plotted.length === 0) return undefined
  const bySide = [...Map.groupBy(plotted, ({ point }) => point.side)]
  const ends = plotted.flatMap(({ falsePositives: { low, at, high } }) => [low || at / 4, high])
  const min = 10 ** Math.floor(Math.log10(Math.min(...ends)))
  const max = 10 ** Math.ceil(Math.log10(Math.max(...ends)))
  const series = bySide.flatMap(([side, sidePoints], index) =>
    seriesOf(side, sidePoints, index, min),
  )
  const longestS = Math.max(...plotted.map(({ delay }) => delay.high))
  const zeroRateCount = plotted.filter(({ isUnseen }) => isUnseen).length
  return {
    id: 'speed-and-mistakes',
    title: 'Detection time and false positives',
    summary: `Lower left is better. Full detection time runs from a crash until every survivor has declared the member dead. Bars are 95 % intervals over runs${zeroRateCount === 0 ? '' : '; a dot at the bottom had no false positives, and its bar shows the upper bound'}.`,
    heightPx: 420,
    option: tradeOffOption(
      series,
      { name: labelOf('detection.all.mean'), max: round(axisEnd(longestS)) },
      {
        ...rateAxis(min, max, min < 1 ? 'number' : 'count'),
        name: `${labelOf('falsePositives.healthyDeaths')} per 1,000 member-hours`,
      },
    ),
    table: {
      columns: ['', 'crashes', 'missed', 'full detection', '95 %', 'healthy declared dead', '95 %'],
      rows: plotted.map(({ point, delay, falsePositives, isUnseen }) => [
        point.name,
        plural(point.crashes, 'crash', 'crashes'),
        String(point.missed),
        formatDuration(delay.at),
        `${formatDuration(delay.low)} … ${formatDuration(delay.high)}`,
        isUnseen ? '0' : formatNumber(falsePositives.at),
        `${formatNumber(falsePositives.low)} … ${formatNumber(falsePositives.high)}`,
      ]),
    },
  }
}

function plotPointOf(point: MeasuredPoint): PlotPoint[] {
  const { lastVerdict, falseDeaths } = point.figures
  if (lastVerdict === undefined || falseDeaths?.interval === undefined) return []
  const [low, high] = falseDeaths.interval
  const [soonestS, latestS] = lastVerdict.interval ?? [lastVerdict.mean, lastVerdict.mean]
  const isUnseen = falseDeaths.isUnseen === true
  const delay = { at: lastVerdict.mean, low: soonestS, high: latestS }
  const falsePositives = { at: isUnseen ? high : falseDeaths.mean, low, high }
  return [{ point, delay, falsePositives, isUnseen }]
}

/** Draws one side's points with their error bars, joined by a thin line in order of detection time. */
function seriesOf(side: string, plotted: readonly PlotPoint[], index: number, min: number) {
  const hue = hueAt(index)
  const inOrder = plotted.toSorted((one, other) => one.delay.at - other.delay.at)
  // A point without false positives is drawn at the bottom.
  const heightOf = ({ falsePositives, isUnseen }: PlotPoint) =>
    isUnseen ? min : round(falsePositives.at)
  const coordinatesOf = (plotPoint: PlotPoint): Json => [
    round(plotPoint.delay.at),
    heightOf(plotPoint),
  ]
  const hasDefaults = plotted.some(({ point }) => point.isAtDefaults)
  const isMain = ({ point }: PlotPoint): boolean => point.isAtDefaults || !hasDefaults
  const line: ChartOption = {
    type: 'line',
    symbol: 'none',
    silent: true,
    data: inOrder.map(coordinatesOf),
    lineStyle: { width: 1, opacity: 0.6 },
    itemStyle: { color: color(hue) },
  }
  const errorBars: ChartOption = {
    type: 'custom',
    silent: true,
    renderItem: fn('cross'),
    itemStyle: { color: color(hue) },
    data: plotted.map((plotPoint): Json => {
      const { delay, falsePositives } = plotPoint
      return [
        ...[round(delay.at), heightOf(plotPoint), round(delay.low), round(delay.high)],
        ...[round(Math.max(min, falsePositives.low)), round(falsePositives.high)],
        Number(isMain(plotPoint)),
      ]
    }),
  }
  const dots: ChartOption = {
    name: side,
    type: 'scatter',
    symbol: SYMBOLS[index % SYMBOLS.length] ?? 'circle',
    labelLayout: { hideOverlap: true },
    itemStyle: { color: color(hue) },
    data: plotted.map((plotPoint): Json => {
      const { point } = plotPoint
      const settingsLabel = Object.values(point.settings).join(', ')
      return {
        value: coordinatesOf(plotPoint),
        symbolSize: isMain(plotPoint) ? 11 : 6,
        label: {
          show: !point.isAtDefaults,
          position: 'top',
          formatter: settingsLabel,
          color: color('muted'),
          fontSize: 11,
        },
      }
    }),
  }
  // A line is meaningful only between points that differ in a single setting.
  const variesOneSetting = Object.keys(inOrder[0]?.point.settings ?? {}).length === 1
  return [...(variesOneSetting ? [line] : []), errorBars, dots]
}
