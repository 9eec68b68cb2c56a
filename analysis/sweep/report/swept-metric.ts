/** One metric over the values of a swept flag, with a line per implementation and combination of other settings. */

import { axisEnd, byteTicks, categoryAxis, linearAxis, round, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  fn,
  type Json,
  legend,
} from '../../charts/chart.ts'
import { hueAt } from '../../charts/palette.ts'
import type { RunsFigure, RunsFigureName } from '../repeated-runs.ts'
import { figureText } from '../runs-figure-text.ts'
import type { MeasuredPoint } from '../survey.ts'

const AXES = {
  seconds: 'duration-short',
  count: 'number',
  bytes: 'bytes-short',
  share: 'percent-short',
} as const

/** Returns undefined if the metric was measured at fewer than two values, or is zero at all of them. */
export function sweptMetricChart(
  points: readonly MeasuredPoint[],
  flag: string,
  figureName: RunsFigureName,
): Chart | undefined {
  const measured = points.flatMap((point) => {
    const figure = point.figures[figureName]
    return figure === undefined ? [] : [{ point, figure }]
  })
  const values = [...new Set(measured.map(({ point }) => point.settings[flag] ?? ''))]
  const [first] = measured
  if (first === undefined || values.length < 2) return undefined
  if (measured.every(({ figure }) => figure.mean === 0)) return undefined
  const { name, short, unit } = first.figure
  const lineOf = ({ side, settings }: MeasuredPoint): string => {
    const others = Object.entries(settings).filter(([key]) => key !== flag)
    return [side, ...others.map(([key, value]) => `${key} ${value}`)].join(', ')
  }
  const lines = [...Map.groupBy(measured, ({ point }) => lineOf(point))]
  const xIndexOf = (point: MeasuredPoint) => values.indexOf(point.settings[flag] ?? '')
  const series = lines.flatMap(([line, linePoints], index): ChartOption[] => {
    const itemStyle = { color: color(hueAt(index)) }
    const inOrder = linePoints.toSorted((one, other) => xIndexOf(one.point) - xIndexOf(other.point))
    return [
      {
        name: line,
        type: 'line',
        symbol: 'circle',
        symbolSize: 6,
        data: inOrder.map(({ point, figure }): Json => [xIndexOf(point), round(figure.mean)]),
        itemStyle,
        tooltip: { valueFormatter: fn(AXES[unit]) },
      },
      {
        type: 'custom',
        silent: true,
        renderItem: fn('cross'),
        itemStyle,
        data: inOrder.map(({ point, figure }) => errorBarOf(xIndexOf(point), figure)),
        tooltip: { show: false },
      },
    ]
  })
  const highestValue = Math.max(
    ...measured.map(({ figure }) => figure.interval?.[1] ?? figure.mean),
  )
  const range =
    unit === 'bytes' ? byteTicks([0, highestValue]) : { max: round(axisEnd(highestValue)) }
  return {
    id: `swept-${flag}-${figureName.toLowerCase()}`,
    title: `${name.charAt(0).toUpperCase()}${name.slice(1)}, by ${flag}`,
    summary: 'Means over runs, with 95 % intervals.',
    heightPx: 260,
    option: baseOption({
      legend: legend(series.filter(({ type }) => type === 'line')),
      xAxis: categoryAxis(flag, values),
      yAxis: titled(short, { ...linearAxis(AXES[unit]), ...range }),
      series,
    }),
    table: {
      columns: [flag, '', 'mean', '95 %'],
      rows: measured.map(({ point, figure }) => {
        const { mean, interval } = figureText(figure)
        return [point.settings[flag] ?? '', lineOf(point), mean, interval]
      }),
    },
  }
}

function errorBarOf(x: number, { mean, interval }: RunsFigure): Json {
  const [low, high] = interval ?? [mean, mean]
  return [x, round(mean), x, x, round(Math.max(0, low)), round(high), 0, 0]
}
