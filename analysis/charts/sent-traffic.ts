/** The bytes that a whole cluster sent over time, by transport protocol. */
import { formatBytes } from '../formatting/format.ts'
import type { TrafficSample } from '../records/timeline.ts'
import { bytesAxis, round, timeAxis, titled } from './axes.ts'
import { baseOption, type Chart, color, fn, legend } from './chart.ts'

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
  return {
    id: 'sent-traffic',
    title: 'Traffic',
    summary: 'Bytes sent by all members, including IP headers and packets that a fault dropped.',
    heightPx: 260,
    option: baseOption({
      legend: legend(series),
      xAxis: titled('Time', timeAxis(0, durationS)),
      yAxis: titled('Bytes per second', bytesAxis(rates)),
      series,
    }),
    table: {
      columns: ['time', 'UDP per second', 'TCP per second'],
      rows: intervals.map(([toS, group]) => [
        `${toS.toFixed(0)} s`,
        ...LINES.map(([protocol]) => formatBytes(rate(group, protocol))),
      ]),
    },
  }
}
