/**
 * The cumulative distribution of RTTs, and its tail by nines. Probes without a direct ack are censored,
 * not missing: they count among all probes, so the curve ends below 100 % when there were any.
 */

import {
  formatDuration,
  formatDurationShort,
  formatInterval,
  formatPercent,
} from '../formatting/format.ts'
import { quantileInterval } from '../metrics/latency/quantile-interval.ts'
import type { Ranked } from '../metrics/latency/ranked.ts'
import { linearAxis, log, logDurationAxis, logRange, round, tailAxis } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, type ChartOption, color, fn, type Json, legend } from './chart.ts'
import type { DistributionInput } from './distribution.ts'
import { timeoutMark } from './timeout-mark.ts'

const CURVE_POINTS = 300
const TABLE_QUANTILES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999]

export function cumulativeChart(input: DistributionInput): Chart {
  const { rtts, relayed, timedOut, probeTimeoutS } = input
  const { count } = rtts
  const totalProbes = count + relayed + timedOut
  const points = Math.min(count, CURVE_POINTS)
  const data: Json[] = [[log(rtts.at(1)), 0]]
  for (let point = 1; point <= points; point += 1) {
    const rank = Math.round((point * count) / points)
    data.push([log(rtts.at(rank)), round(rank / totalProbes)])
  }
  const ends = [rtts.at(1), rtts.at(count)]
  const timeout = timeoutMark(ends, probeTimeoutS, {
    axis: 'xAxis',
    text: `probe timeout ${formatDurationShort(probeTimeoutS)}`,
  })
  return {
    id: 'rtt-cumulative',
    title: 'Cumulative distribution',
    summary:
      `Half of the probes are answered within ${formatDuration(rtts.quantile(0.5))}, ` +
      `nine in ten within ${formatDuration(rtts.quantile(0.9))}. ` +
      (count === totalProbes
        ? 'Every probe was answered.'
        : `The curve ends at ${formatPercent(count / totalProbes)}: the others ${relayed === 0 ? 'timed out' : 'timed out or were acknowledged only indirectly'}.`),
    heightPx: 280,
    option: titledOption(
      { x: 'RTT (log scale)', y: 'Share of probes' },
      {
        legend: { show: false },
        xAxis: logDurationAxis(timeout.range),
        yAxis: { ...linearAxis('percent-short'), max: 1 },
        series: [
          {
            name: 'answered within',
            type: 'line',
            step: points < CURVE_POINTS ? 'end' : false,
            symbol: 'none',
            data,
            lineStyle: { width: 2 },
            itemStyle: { color: color('first') },
            tooltip: { valueFormatter: fn('percent') },
            ...(timeout.markLine === undefined ? {} : { markLine: timeout.markLine }),
          },
        ],
      },
    ),
    table: quantileTable(rtts),
  }
}

/** RTT by percentile on an axis of nines, with the distribution-free interval of every point. */
export function tailChart({ rtts }: DistributionInput): Chart {
  const { count } = rtts
  // The axis ends at the highest percentile that the samples can resolve.
  const nines = Math.max(1, Math.log10(count))
  const steps = 120
  const curve: Json[] = []
  const lower: Json[] = []
  const upper: Json[] = []
  for (let step = 0; step <= steps; step += 1) {
    const position = (nines * step) / steps
    const q = 1 - 10 ** -position
    curve.push([round(position), log(rtts.quantile(q))])
    const ranks = q > 0 && q < 1 ? quantileInterval(count, q) : undefined
    if (ranks === undefined) continue
    lower.push([round(position), log(rtts.at(ranks.lower))])
    upper.push([round(position), log(rtts.at(ranks.upper))])
  }
  const boundSeries = (data: Json[]): ChartOption => ({
    name: '95 % interval',
    type: 'line',
    symbol: 'none',
    data,
    lineStyle: { width: 1, type: 'dashed' },
    itemStyle: { color: color('faint') },
    tooltip: { valueFormatter: fn('log-duration') },
  })
  const series: ChartOption[] = [
    boundSeries(lower),
    boundSeries(upper),
    {
      name: 'RTT',
      type: 'line',
      symbol: 'none',
      data: curve,
      lineStyle: { width: 2 },
      itemStyle: { color: color('first') },
      tooltip: { valueFormatter: fn('log-duration') },
    },
  ]
  return {
    id: 'rtt-tail',
    title: 'Tail latency by percentile',
    summary:
      `The highest RTT is ${formatDuration(rtts.at(count))}. Each step to the right is ten times rarer; ` +
      'where the dashed lines end, there are too few samples for a 95 % interval.',
    heightPx: 280,
    option: titledOption(
      { x: 'Percentile', y: 'RTT (log scale)' },
      {
        legend: legend(series),
        xAxis: tailAxis(nines),
        yAxis: logDurationAxis(logRange([rtts.at(1), rtts.at(count)])),
        series,
      },
    ),
    table: quantileTable(rtts),
  }
}

function quantileTable(rtts: Ranked): Chart['table'] {
  const rows = TABLE_QUANTILES.flatMap((q) => {
    const ranks = quantileInterval(rtts.count, q)
    if (ranks === undefined) return []
    const interval = [rtts.at(ranks.lower), rtts.at(ranks.upper)] as const
    return [[`p${round(q * 100)}`, formatDuration(rtts.quantile(q)), formatInterval(interval)]]
  })
  return { columns: ['percentile', 'RTT', '95 % interval'], rows }
}
