/**
 * How fast, and how often wrong: the two things that a failure detector trades for each other, one point for each
 * implementation and setting. Up is logarithmic, because mistakes are from rare to constant.
 */

import { formatDuration, formatNumber, plural } from '../formatting/format.ts'
import { labelOf } from '../metrics/comparison/metrics.ts'
import type { MeasuredPoint } from '../searches/survey.ts'
import { axisEnd, axisLook, linearAxis, round } from './axes.ts'
import { baseOption, type Chart, type ChartOption, color, fn, type Json, legend } from './chart.ts'
import type { ColorName } from './palette.ts'

/** One a side; nobody's is special. */
export const HUES: readonly ColorName[] = ['first', 'second', 'third', 'suspect', 'dead', 'left']
const SYMBOLS = ['circle', 'diamond', 'triangle', 'rect', 'roundRect', 'pin']

type Place = {
  readonly point: MeasuredPoint
  readonly delay: Reach
  readonly mistakes: Reach
  readonly isUnseen: boolean
}
type Reach = { readonly at: number; readonly low: number; readonly high: number }

/** Undefined where no point has both figures. */
export function speedAndMistakesChart(points: readonly MeasuredPoint[]): Chart | undefined {
  const places = points.flatMap(placeOf)
  if (places.length === 0) return undefined
  const bySide = [...Map.groupBy(places, ({ point }) => point.side)]
  const ends = places.flatMap(({ mistakes: { low, at, high } }) => [low || at / 4, high])
  const [least, most] = [Math.min(...ends), Math.max(...ends)].map(Math.log10) as [number, number]
  const min = 10 ** Math.floor(least)
  const series = bySide.flatMap(([side, ofSide], index) => seriesOf(side, ofSide, index, min))
  const longestS = Math.max(...places.map(({ delay }) => delay.high))
  const unseen = places.filter(({ isUnseen }) => isUnseen).length
  return {
    id: 'speed-and-mistakes',
    title: 'Detection time and false positives',
    summary: `Lower left is better. Full detection time runs from a crash until every survivor has declared the member dead. Bars are 95 % intervals over runs${unseen === 0 ? '' : '; a dot at the bottom had no false positives, and its bar shows the upper bound'}.`,
    heightPx: 420,
    option: baseOption({
      grid: { left: 4, right: 24, top: 64, bottom: 8, outerBoundsMode: 'same' },
      legend: legend(series.filter(({ type }) => type === 'scatter')),
      tooltip: { show: false },
      xAxis: {
        ...linearAxis('duration-short'),
        max: round(axisEnd(longestS)),
        name: labelOf('detection.all.mean'),
        nameLocation: 'middle',
        nameGap: 26,
      },
      yAxis: {
        ...axisLook(),
        type: 'log',
        min,
        max: 10 ** Math.ceil(most),
        name: `${labelOf('falsePositives.healthyDeaths')} per 1,000 member-hours`,
        nameLocation: 'end',
        nameTextStyle: { align: 'left', color: color('muted') },
        axisLabel: { color: color('muted'), formatter: fn(min < 1 ? 'number' : 'count') },
      },
      series,
    }),
    table: {
      columns: ['', 'crashes', 'missed', 'full detection', '95 %', 'healthy declared dead', '95 %'],
      rows: places.map(({ point, delay, mistakes, isUnseen }) => [
        point.name,
        plural(point.crashes, 'crash', 'crashes'),
        String(point.missed),
        formatDuration(delay.at),
        `${formatDuration(delay.low)} … ${formatDuration(delay.high)}`,
        isUnseen ? '0' : formatNumber(mistakes.at),
        `${formatNumber(mistakes.low)} … ${formatNumber(mistakes.high)}`,
      ]),
    },
  }
}

function placeOf(point: MeasuredPoint): Place[] {
  const { lastVerdict, falseDeaths } = point.figures
  if (lastVerdict === undefined || falseDeaths?.interval === undefined) return []
  const [low, high] = falseDeaths.interval
  const [soonestS, latestS] = lastVerdict.interval ?? [lastVerdict.mean, lastVerdict.mean]
  const isUnseen = falseDeaths.isUnseen === true
  return [
    {
      point,
      delay: { at: lastVerdict.mean, low: soonestS, high: latestS },
      mistakes: { at: isUnseen ? high : falseDeaths.mean, low, high },
      isUnseen,
    },
  ]
}

/** Its places as crosses, on a thin line from the soonest to the latest. */
function seriesOf(side: string, places: readonly Place[], index: number, min: number) {
  const hue = HUES[index % HUES.length] ?? 'first'
  const inOrder = places.toSorted((one, other) => one.delay.at - other.delay.at)
  // What was never seen stands at the bottom.
  const heightOf = ({ mistakes, isUnseen }: Place) => (isUnseen ? min : round(mistakes.at))
  const at = (place: Place): Json => [round(place.delay.at), heightOf(place)]
  const hasDefaults = places.some(({ point }) => point.isAtDefaults)
  const line: ChartOption = {
    type: 'line',
    symbol: 'none',
    silent: true,
    data: inOrder.map(at),
    lineStyle: { width: 1, opacity: 0.6 },
    itemStyle: { color: color(hue) },
  }
  const crosses: ChartOption = {
    type: 'custom',
    silent: true,
    renderItem: fn('cross'),
    itemStyle: { color: color(hue) },
    data: places.map((place): Json => {
      const { delay, mistakes, point } = place
      const isMain = point.isAtDefaults || !hasDefaults
      return [
        ...[round(delay.at), heightOf(place), round(delay.low), round(delay.high)],
        ...[round(Math.max(min, mistakes.low)), round(mistakes.high)],
        Number(isMain),
      ]
    }),
  }
  const dots: ChartOption = {
    name: side,
    type: 'scatter',
    symbol: SYMBOLS[index % SYMBOLS.length] ?? 'circle',
    labelLayout: { hideOverlap: true },
    itemStyle: { color: color(hue) },
    data: places.map((place): Json => {
      const { point } = place
      const isMain = point.isAtDefaults || !hasDefaults
      const turned = Object.values(point.settings).join(', ')
      return {
        value: at(place),
        symbolSize: isMain ? 11 : 6,
        label: {
          show: !point.isAtDefaults,
          position: 'top',
          formatter: turned,
          color: color('muted'),
          fontSize: 11,
        },
      }
    }),
  }
  // Between points that differ in more than one thing a line says nothing.
  const isTurned = Object.keys(inOrder[0]?.point.settings ?? {}).length === 1
  return [...(isTurned ? [line] : []), crosses, dots]
}
