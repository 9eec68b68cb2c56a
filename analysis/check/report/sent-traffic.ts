/** The bytes that a whole cluster sent over time, by transport protocol. */

import { bytesAxis, round, titled } from '../../charts/axes.ts'
import { type Chart, color, fn } from '../../charts/chart.ts'
import { timeOption } from '../../charts/layouts.ts'
import { formatBytes } from '../../formatting/format.ts'
import type { TrafficSample } from '../../records/timeline.ts'

const LINES = [
  ['udp', 'first'],
  ['tcp', 'second'],
] as const

export function sentTrafficChart(samples: readonly TrafficSample[], durationS: number): Chart {
  const intervals = [...Map.groupBy(samples, ({ toS }) => toS)].filter(([toS]) => toS > 0)
  const rate = (group: readonly TrafficSample[], protocol: 'udp' | 'tcp') =>
    group.reduce((sum, sample) => sum + sample[protocol].bytes / (sample.toS - sample.fromS), 0)
  const series = LINES.map(([protocol, hue]) => ({
    name: protocol.toUpperCase(),
    type: 'line',
    showSymbol: false,
    itemStyle: { color: color(hue) },
    tooltip: { valueFormatter: fn('bytes') },
    data: intervals.map(([toS, group]) => [round(toS), round(rate(group, protocol))]),
  }))
  const rates = intervals.flatMap(([, group]) => LINES.map(([protocol]) => rate(group, protocol)))
  const yAxis = titled('Bytes per second', bytesAxis(rates))
  return {
    id: 'sent-traffic',
    title: 'Traffic',
    summary: 'Bytes sent by all members, including IP headers and packets that a fault dropped.',
    heightPx: 260,
    option: timeOption({ fromS: 0, toS: durationS }, yAxis, series),
    table: {
      columns: ['time', 'UDP per second', 'TCP per second'],
      rows: intervals.map(([toS, group]) => [
        `${toS.toFixed(0)} s`,
        ...LINES.map(([protocol]) => formatBytes(rate(group, protocol))),
      ]),
    },
  }
}
