/** The cost of faster detection: false deaths and traffic for the settings that `--advise` tried, against the goal. */

import { axisEnd, bytesAxis, rateAxis, round } from '../../charts/axes.ts'
import { type Chart, type ChartOption, color, type Json } from '../../charts/chart.ts'
import { tradeOffOption } from '../../charts/layouts.ts'
import type { ColorName } from '../../charts/palette.ts'
import {
  formatBytes,
  formatDuration,
  formatDurationShort,
  formatNumber,
} from '../../formatting/format.ts'
import type { LibraryAdvice, TriedSettings } from '../advising/library-advice.ts'
import type { Wish } from '../advising/wish.ts'

type Dot = {
  readonly tried: TriedSettings
  readonly seconds: number
  readonly cost: number
  /** The cost is an upper bound, because no event was seen. */
  readonly isBound: boolean
}

type Cost = Pick<Chart, 'id' | 'title' | 'summary'> & {
  readonly name: string
  of(tried: TriedSettings): Pick<Dot, 'cost' | 'isBound'> | undefined
  format(value: number): string
  axis(costs: readonly number[]): ChartOption
}

const COSTS: readonly Cost[] = [
  {
    id: 'detection-and-false-deaths',
    title: 'Detection time and false deaths',
    summary:
      'Lower left is better. A hollow mark had no false death: it shows the 95 % upper bound, which depends only on the time simulated.',
    name: 'false deaths per day',
    of: ({ judged: { deaths } }) =>
      deaths && { cost: deaths.mean || deaths.interval[1], isBound: deaths.count === 0 },
    format: formatNumber,
    axis: (costs) =>
      rateAxis(
        10 ** Math.floor(Math.log10(Math.min(...costs) / 2)),
        10 ** Math.ceil(Math.log10(Math.max(...costs) * 2)),
        Math.min(...costs) < 2 ? 'number' : 'count',
      ),
  },
  {
    id: 'detection-and-traffic',
    title: 'Detection time and traffic',
    summary: 'Lower left is better. Traffic includes IP headers, and the crashes and rejoins.',
    name: 'sent per member per second',
    of: ({ metrics: { bytesPerSecond: cost } }) =>
      cost === null ? undefined : { cost, isBound: false },
    format: formatBytes,
    axis: bytesAxis,
  },
]

/** Leaves out settings that missed over 5 % of crashes altogether, because they have no detection time to show. */
export function tradeOffCharts(advice: LibraryAdvice, target: Wish): Chart[] {
  return COSTS.flatMap((cost) => {
    const dots = advice.tried.flatMap((tried) => {
      const [seconds, value] = [tried.metrics.detectionP95S, cost.of(tried)]
      return seconds === null || value === undefined ? [] : { tried, seconds, ...value }
    })
    return dots.length === 0 ? [] : chartOf(cost, dots, advice, target)
  })
}

function chartOf(
  { id, title, summary, name, format, axis }: Cost,
  dots: readonly Dot[],
  { advised }: LibraryAdvice,
  { withinS }: Wish,
): Chart {
  const others = dots.filter(({ tried }) => tried !== advised)
  const groups = [
    ['recommended', 'first', 'circle', dots.filter(({ tried }) => tried === advised)],
    ['defaults', 'second', 'diamond', others.filter(({ tried }) => tried.isDefault)],
    ['others', 'muted', 'circle', others.filter(({ tried }) => !tried.isDefault)],
  ] as const
  const longestS = axisEnd(1.1 * Math.max(withinS, ...dots.map(({ seconds }) => seconds)))
  const dotOf = ({ tried, seconds, cost, isBound }: Dot, hue: ColorName): Json => ({
    value: [round(seconds), round(cost)],
    ...(isBound && {
      itemStyle: { color: color('background'), borderColor: color(hue), borderWidth: 2 },
    }),
    label: {
      show: true,
      position: seconds > longestS / 2 ? 'left' : 'right',
      formatter: tried.label.replaceAll(', ', '\n'),
      color: color(hue === 'muted' ? 'muted' : 'ink'),
      fontSize: 11,
      lineHeight: 13,
    },
  })
  const series = groups
    .filter(([, , , groupDots]) => groupDots.length > 0)
    .map(([group, hue, symbol, groupDots]) => ({
      name: group,
      type: 'scatter',
      symbol,
      symbolSize: group === 'others' ? 9 : 14,
      itemStyle: { color: color(hue), opacity: 1 },
      labelLayout: { hideOverlap: true },
      data: groupDots.map((dot) => dotOf(dot, hue)),
    }))
  const goal: ChartOption = {
    type: 'line',
    data: [],
    markLine: {
      symbol: 'none',
      silent: true,
      lineStyle: { color: color('muted'), type: 'dashed' },
      label: { formatter: `goal ${formatDurationShort(withinS)}`, color: color('muted') },
      data: [{ xAxis: withinS }],
    },
  }
  return {
    id,
    title,
    summary,
    heightPx: 380,
    option: tradeOffOption(
      [...series, goal],
      { name: 'full detection time, p95', max: round(longestS) },
      { ...axis(dots.map(({ cost }) => cost)), name },
    ),
    table: {
      columns: ['', 'full detection time, p95', name],
      rows: dots.map(({ tried, seconds, cost, isBound }) => [
        tried.label,
        formatDuration(seconds),
        `${isBound ? 'at most ' : ''}${format(cost)}`,
      ]),
    },
  }
}
