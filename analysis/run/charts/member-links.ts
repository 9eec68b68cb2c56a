/** Who talks to whom: the requests and one-way messages per second, by sender and recipient. */
import { categoryAxis } from '../../charts/axes.ts'
import { baseOption, type Chart, color, TOOLTIP } from '../../charts/chart.ts'
import { shortNames } from '../../charts/short-names.ts'
import { formatNumber } from '../../formatting/format.ts'
import { linksIn } from '../../metrics/detection/member-links.ts'
import type { RunRecord } from '../../records/run-record.ts'

/** The cells of a larger cluster have no room for their figures. */
const LABELLED_MAX = 8

export function memberLinksChart({ exchanges, perAgent, durationS }: RunRecord): Chart | undefined {
  const links = linksIn(exchanges)
  if (links.length === 0) return undefined
  const ends = links.flatMap(({ from, to }) => [from, to])
  const members = [...new Set([...perAgent.map(({ agent }) => agent), ...ends])]
  const data = links.map(({ from, to, count }) => ({
    name: `${from} → ${to}`,
    value: [
      members.indexOf(to),
      members.indexOf(from),
      Number((count / durationS).toPrecision(3)),
    ] as const,
  }))
  const names = members.map(shortNames(members))
  const label = { show: members.length <= LABELLED_MAX, color: color('ink') }
  return {
    id: 'member-links',
    title: 'Who talks to whom',
    summary: 'Requests and one-way messages per second, without replies. An empty cell has none.',
    heightPx: Math.min(640, 120 + 36 * members.length),
    option: baseOption({
      legend: { show: false },
      tooltip: { ...TOOLTIP, trigger: 'item' },
      xAxis: categoryAxis('Recipient', names),
      yAxis: categoryAxis('Sender', names, { inverse: true }),
      visualMap: {
        show: false,
        min: 0,
        max: data[0]?.value[2] ?? 0,
        inRange: { color: [color('first')], colorAlpha: [0.15, 0.6] },
      },
      series: [{ type: 'heatmap', name: 'Messages per second', data, label }],
    }),
    table: {
      columns: ['link', 'messages/s'],
      rows: data.map(({ name, value }) => [name, formatNumber(value[2])]),
    },
  }
}
