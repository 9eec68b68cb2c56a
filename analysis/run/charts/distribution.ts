/** How the RTTs of a run are distributed: as a histogram, cumulatively, and in the tail. */

import {
  type LogRange,
  linearAxis,
  log,
  logDurationAxis,
  round,
  shareAxis,
  stepsUpTo,
  titled,
} from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  type Json,
  TIGHT_GRID,
} from '../../charts/chart.ts'
import { tailOption } from '../../charts/layouts.ts'
import { boundSeries, histogramSeries, lineSeries } from '../../charts/series.ts'
import { asSentence } from '../../documents/document.ts'
import {
  formatCount,
  formatDuration,
  formatInterval,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { logBins } from '../../metrics/latency/log-bins.ts'
import { quantileInterval } from '../../metrics/latency/quantile-interval.ts'
import type { Ranked } from '../../metrics/latency/ranked.ts'
import { timedNouns, type WithAssumptions } from '../../metrics/latency/rtt-assumptions.ts'
import { PERCENTILES } from '../../metrics/latency/summarize-latency.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { timeoutMark } from './timeout-mark.ts'

export type DistributionInput = WithAssumptions & {
  /** Set if all probes were counted, and answered. A table may hold only the answered ones. */
  readonly areAllAnswered?: boolean | undefined
  /** Holds at least one RTT. */
  readonly rtts: Ranked
  /** Probes acknowledged only through a relay, which have no RTT. */
  readonly relayed: number
  readonly timedOut: number
  readonly probeTimeoutS: number | undefined
  /** The percentiles that the page states elsewhere. They replace those of `rtts`, whose table has fewer digits. */
  readonly stated?: NonNullable<RunRecord['rtt']> | undefined
}

/** How the RTTs are distributed: a histogram on a logarithmic axis, with its percentiles and the probe timeout marked. */
export function distributionChart(input: DistributionInput): Chart {
  const { rtts, probeTimeoutS } = input
  const counted = `${timedNouns(input).probe}s`
  const bins = logBins(rtts)
  const ends = [(bins[0] as { fromS: number }).fromS, (bins.at(-1) as { toS: number }).toS]
  const { range: rttRange, ...mark } = timeoutMark(ends, probeTimeoutS, 'xAxis')
  const middle = `${formatDuration(rtts.quantile(0.25))} and ${formatDuration(rtts.quantile(0.75))}`
  return {
    id: 'rtt-distribution',
    title: 'RTT distribution',
    summary: `Half of ${plural(rtts.count, 'RTT')} lie between ${middle}.${withoutRttText(input)}`,
    heightPx: 200,
    option: baseOption({
      legend: { show: false },
      grid: TIGHT_GRID,
      xAxis: titled('RTT (log scale)', logDurationAxis(rttRange)),
      yAxis: titled(asSentence(counted), {
        ...linearAxis('count'),
        minInterval: 1,
        splitNumber: 3,
        boundaryGap: [0, LABEL_ROOM],
      }),
      series: [histogramSeries(counted, bins, mark), percentileMarks(input, rttRange)],
    }),
    table: {
      columns: ['from', 'to', counted, 'share'],
      rows: bins
        .filter((bin) => bin.count > 0)
        .map((bin) => [
          formatDuration(bin.fromS),
          formatDuration(bin.toS),
          formatCount(bin.count),
          formatPercent(bin.count / rtts.count),
        ]),
    },
  }
}

const MARKED_PERCENTILES = ['p50', 'p95', 'p99'] as const
const LABEL_ROW_PX = 14
/** The room above the tallest bar, as a share of its height, which keeps the three labels clear of the bars. */
const LABEL_ROOM = '50%'

/** A line at each percentile. Each label has a row of its own below that of the timeout, so that none can cover another. */
function percentileMarks({ rtts, stated }: DistributionInput, { min, max }: LogRange): ChartOption {
  const data = MARKED_PERCENTILES.map((name, row): Json => {
    const valueS = stated?.[name] ?? stated?.rough?.[name] ?? rtts.quantile(PERCENTILES[name])
    const isRough = quantileInterval(rtts.count, PERCENTILES[name]) === undefined
    const isOnRight = log(valueS) > (min + max) / 2
    const label = {
      formatter: `${name} ${isRough ? '~' : ''}${formatDuration(valueS)}`,
      align: isOnRight ? 'right' : 'left',
      offset: [isOnRight ? -3 : 3, LABEL_ROW_PX * (row + 1.5)],
    }
    return { xAxis: log(valueS), label }
  })
  const label = { color: color('ink'), padding: [1, 3] }
  const lineStyle = { color: color('ink'), type: 'dashed' }
  const markLine = { symbol: 'none', silent: true, precision: 7, lineStyle, label, data }
  return { name: 'percentiles', type: 'line', data: [], markLine }
}

/** Describes the probes that are missing from the distribution because they have no RTT. */
function withoutRttText(input: DistributionInput): string {
  const { relayed, timedOut } = input
  const { probe } = timedNouns(input)
  if (relayed + timedOut === 0) return input.areAllAnswered ? ` No ${probe} timed out.` : ''
  const parts = [
    timedOut === 0 ? '' : `${plural(timedOut, probe)} timed out`,
    relayed === 0 ? '' : `${plural(relayed, probe)} received only an indirect ack`,
  ]
  return ` ${parts.filter((part) => part !== '').join(', ')}. Such ${probe}s have no RTT.`
}

const CURVE_POINTS = 300
const TABLE_QUANTILES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999]

/**
 * The cumulative distribution of RTTs, and its tail by nines. Probes without a direct ack are censored,
 * not missing: they count among all probes, so the curve ends below 100 % when there were any.
 */
export function cumulativeChart(input: DistributionInput): Chart {
  const { rtts, relayed, timedOut, probeTimeoutS } = input
  const { count } = rtts
  const { probe } = timedNouns(input)
  const totalProbes = count + relayed + timedOut
  const points = Math.min(count, CURVE_POINTS)
  const data: Json[] = [[log(rtts.at(1)), 0]]
  for (let point = 1; point <= points; point += 1) {
    const rank = Math.round((point * count) / points)
    data.push([log(rtts.at(rank)), round(rank / totalProbes)])
  }
  const ends = [rtts.at(1), rtts.at(count)]
  const { range: rttRange, ...mark } = timeoutMark(ends, probeTimeoutS, 'xAxis')
  const step = points < CURVE_POINTS ? 'end' : false
  const series = lineSeries('answered within', 'first', 'percent', { step, data, ...mark })
  const whole = input.areAllAnswered
    ? `Every ${probe} was answered.`
    : `The curve covers only the answered ${probe}s.`
  return {
    id: 'rtt-cumulative',
    title: 'Cumulative distribution',
    summary:
      `Half of the ${probe}s are answered within ${formatDuration(rtts.quantile(0.5))}, ` +
      `nine in ten within ${formatDuration(rtts.quantile(0.9))}. ` +
      (count === totalProbes
        ? whole
        : `The curve ends at ${formatPercent(count / totalProbes)}: the others ${relayed === 0 ? 'timed out' : 'timed out or were acknowledged only indirectly'}.`),
    heightPx: 280,
    option: baseOption({
      legend: { show: false },
      xAxis: titled('RTT (log scale)', logDurationAxis(rttRange)),
      yAxis: shareAxis(`Share of ${probe}s`),
      series: [series],
    }),
    table: quantileTable(rtts),
  }
}

/** RTT by percentile on an axis of nines, with the distribution-free interval of every point. */
export function tailChart({ rtts }: DistributionInput): Chart {
  const { count } = rtts
  // The axis ends at the highest percentile that the samples can resolve.
  const nines = Math.max(1, Math.log10(count))
  const curve: Json[] = []
  const lower: Json[] = []
  const upper: Json[] = []
  for (const position of stepsUpTo(nines, 120)) {
    const q = 1 - 10 ** -position
    curve.push([round(position), log(rtts.quantile(q))])
    const ranks = q > 0 && q < 1 ? quantileInterval(count, q) : undefined
    if (ranks === undefined) continue
    lower.push([round(position), log(rtts.at(ranks.lower))])
    upper.push([round(position), log(rtts.at(ranks.upper))])
  }
  const series = [
    boundSeries('95 % interval', 'log-duration', lower),
    boundSeries('95 % interval', 'log-duration', upper),
    lineSeries('RTT', 'first', 'log-duration', { data: curve }),
  ]
  return {
    id: 'rtt-tail',
    title: 'Tail latency by percentile',
    summary:
      `The highest RTT is ${formatDuration(rtts.at(count))}. Each step to the right is ten times rarer; ` +
      'where the dashed lines end, there are too few samples for a 95 % interval.',
    heightPx: 280,
    option: tailOption(series, nines, [rtts.at(1), rtts.at(count)]),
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
