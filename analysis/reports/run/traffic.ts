/** The traffic that the virtual network counted, as a headline number and by member. */

import { formatBytes, formatCount, formatNumber } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { HeadlineNumber, Table } from '../document.ts'
import { numberOf, tableOf } from '../document.ts'

const ROWS_SHORT = 16

export function trafficNumbers({ traffic }: RunRecord): HeadlineNumber[] {
  if (traffic === undefined) return []
  return [
    numberOf(
      'Traffic',
      `${formatBytes(traffic.bytesPerMemberPerSecond)}/s`,
      `sent per member, with IP headers; ${formatNumber(traffic.packetsPerMemberPerSecond)} packets/s`,
    ),
  ]
}

export function trafficTable({ traffic }: RunRecord): Table | undefined {
  if (traffic === undefined) return undefined
  const columns = ['member', 'UDP packets', 'UDP bytes', 'TCP packets', 'TCP bytes']
  const rows = traffic.members.map(({ member, udp, tcp }, index) => [
    { text: member, sortBy: index },
    ...[udp, tcp].flatMap(({ packets, bytes }) => [
      { text: formatCount(packets), sortBy: packets },
      { text: formatBytes(bytes), sortBy: bytes },
    ]),
  ])
  const look = { ranks: [0, 1, 0, 1, 0], rowsShort: ROWS_SHORT, isSortable: true }
  return tableOf('Traffic sent, with IP headers', { columns, rows }, look)
}
