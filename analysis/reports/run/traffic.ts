/** The traffic that the virtual network counted, as a headline number and by member. */
import { formatBytes, formatCount, formatNumber } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { HeadlineNumber, Table } from '../document.ts'

const ROWS_SHORT = 16

export function trafficNumbers({ traffic }: RunRecord): HeadlineNumber[] {
  if (traffic === undefined) return []
  return [
    {
      label: 'Traffic',
      value: `${formatBytes(traffic.bytesPerMemberPerSecond)}/s`,
      note: `sent per member, with IP headers; ${formatNumber(traffic.packetsPerMemberPerSecond)} packets/s`,
      alarming: false,
    },
  ]
}

export function trafficTable({ traffic }: RunRecord): Table | undefined {
  if (traffic === undefined) return undefined
  return {
    kind: 'table',
    label: 'Traffic sent, with IP headers',
    columns: [
      { name: 'member', holds: 'text', rank: 0 },
      { name: 'UDP packets', holds: 'number', rank: 1 },
      { name: 'UDP bytes', holds: 'number', rank: 0 },
      { name: 'TCP packets', holds: 'number', rank: 1 },
      { name: 'TCP bytes', holds: 'number', rank: 0 },
    ],
    rows: traffic.members.map(({ member, udp, tcp }, index) => [
      { text: member, sortBy: index },
      ...[udp, tcp].flatMap(({ packets, bytes }) => [
        { text: formatCount(packets), sortBy: packets },
        { text: formatBytes(bytes), sortBy: bytes },
      ]),
    ]),
    rowsShort: ROWS_SHORT,
    isSortable: true,
  }
}
