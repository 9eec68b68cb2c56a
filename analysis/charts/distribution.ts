/** How the RTTs are distributed: a histogram on a logarithmic axis, with the probe timeout marked. */

import { formatCount, formatDuration, formatPercent, plural } from '../formatting/format.ts'
import { logBins } from '../metrics/latency/log-bins.ts'
import type { Ranked } from '../metrics/latency/ranked.ts'
import { linearAxis, log, logDurationAxis, round, titled } from './axes.ts'
import { baseOption, type Chart, color, type Json } from './chart.ts'
import { lineSeries } from './series.ts'
import { timeoutMark } from './timeout-mark.ts'

export type DistributionInput = {
  /** Holds at least one RTT. */
  readonly rtts: Ranked
  /** Probes acknowledged only through a relay, which have no RTT. */
  readonly relayed: number
  readonly timedOut: number
  readonly probeTimeoutS: number | undefined
}

export function distributionChart(input: DistributionInput): Chart {
  const { rtts, probeTimeoutS } = input
  const bins = logBins(rtts)
  const ends = [(bins[0] as { fromS: number }).fromS, (bins.at(-1) as { toS: number }).toS]
  const { range: rttRange, ...mark } = timeoutMark(ends, probeTimeoutS, 'xAxis')
  const steps: Json[] = [[log(ends[0] as number), 0]]
  steps.push(...bins.map((bin): Json => [log(bin.fromS), round(bin.count)]))
  steps.push([log(ends[1] as number), 0])
  const mode = bins.reduce((best, bin) => (bin.count > best.count ? bin : best))
  const middle = `${formatDuration(rtts.quantile(0.25))} and ${formatDuration(rtts.quantile(0.75))}`
  const series = lineSeries('probes', 'first', 'count', {
    step: 'end',
    data: steps,
    lineStyle: { width: 1.5 },
    areaStyle: { color: color('first'), opacity: 0.25 },
    ...mark,
  })
  return {
    id: 'rtt-distribution',
    title: 'RTT distribution',
    summary:
      `Half of ${plural(rtts.count, 'RTT')} lie between ${middle}; the most common range is ` +
      `${formatDuration(mode.fromS)} to ${formatDuration(mode.toS)}. ` +
      withoutRttText(input),
    heightPx: 280,
    option: baseOption({
      legend: { show: false },
      xAxis: titled('RTT (log scale)', logDurationAxis(rttRange)),
      yAxis: titled('Probes', { ...linearAxis('count'), minInterval: 1 }),
      series: [series],
    }),
    table: {
      columns: ['from', 'to', 'probes', 'share'],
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

/** Describes the probes that are missing from the distribution because they have no RTT. */
function withoutRttText({ relayed, timedOut }: DistributionInput): string {
  if (relayed + timedOut === 0) return 'No probe timed out.'
  const parts = [
    timedOut === 0 ? '' : `${plural(timedOut, 'probe')} timed out`,
    relayed === 0 ? '' : `${plural(relayed, 'probe')} received only an indirect ack`,
  ]
  return `${parts.filter((part) => part !== '').join(', ')}. Such probes have no RTT.`
}
