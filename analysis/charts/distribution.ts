/** How the RTTs are distributed: a histogram on a logarithmic axis, with the probe timeout marked. */

import {
  formatCount,
  formatDuration,
  formatDurationShort,
  formatPercent,
  plural,
} from '../formatting/format.ts'
import { logBins } from '../metrics/latency/log-bins.ts'
import type { Ranked } from '../metrics/latency/ranked.ts'
import { linearAxis, log, logDurationAxis, round } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, color, fn, type Json } from './chart.ts'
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
  const timeout = timeoutMark(ends, probeTimeoutS, {
    axis: 'xAxis',
    text: `probe timeout ${formatDurationShort(probeTimeoutS)}`,
  })
  const steps: Json[] = [[log(ends[0] as number), 0]]
  steps.push(...bins.map((bin): Json => [log(bin.fromS), round(bin.count)]))
  steps.push([log(ends[1] as number), 0])
  const mode = bins.reduce((best, bin) => (bin.count > best.count ? bin : best))
  const middle = `${formatDuration(rtts.quantile(0.25))} and ${formatDuration(rtts.quantile(0.75))}`
  return {
    id: 'rtt-distribution',
    title: 'RTT distribution',
    summary:
      `Half of ${plural(rtts.count, 'RTT')} lie between ${middle}; the most common range is ` +
      `${formatDuration(mode.fromS)} to ${formatDuration(mode.toS)}. ` +
      withoutRttText(input),
    heightPx: 280,
    option: titledOption(
      { x: 'RTT (log scale)', y: 'Probes' },
      {
        legend: { show: false },
        xAxis: logDurationAxis(timeout.range),
        yAxis: { ...linearAxis('count'), minInterval: 1 },
        series: [
          {
            name: 'probes',
            type: 'line',
            step: 'end',
            symbol: 'none',
            data: steps,
            lineStyle: { width: 1.5 },
            itemStyle: { color: color('first') },
            areaStyle: { color: color('first'), opacity: 0.25 },
            tooltip: { valueFormatter: fn('count') },
            ...(timeout.markLine === undefined ? {} : { markLine: timeout.markLine }),
          },
        ],
      },
    ),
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
