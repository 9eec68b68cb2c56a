/** Reports what the virtual network observed: ping response times, the dissemination of updates, and traffic. */

import {
  type HeadlineNumber,
  numberOf,
  type Part,
  part,
  type Table,
  tableOf,
} from '../../documents/document.ts'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatInterval,
  formatNumber,
} from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'

/** Describes the ping response time. Empty without packet statistics (`witnessed`). */
export function answerTimeText({ witnessed }: RunRecord): string {
  const answer = witnessed?.answerTime
  if (typeof answer?.p50 !== 'number') return ''
  const interval = answer.intervals.p50
  const intervalNote = interval === null ? '' : ` (95 % CI ${formatInterval(interval)})`
  return `Ping response time (from ping arrival to ack sent): ${formatDuration(answer.p50)} at the median${intervalNote}; at most ${formatDuration(answer.max)}`
}

const TITLE = 'Dissemination time of membership updates'
const UPDATE_KINDS = [
  ['suspect', 'suspect'],
  ['alive', 'alive (refutation)'],
  ['dead', 'dead'],
  ['left', 'left'],
] as const

/** The table of dissemination times (`newsAge`). Undefined if packets were not observed or carried no updates. */
export function disseminationPart({ witnessed }: RunRecord): Part | undefined {
  if (witnessed === null) return undefined
  const observed = UPDATE_KINDS.filter(([status]) => witnessed.newsAge[status].count > 0)
  const columns = ['update', 'deliveries', 'p50', 'p90', 'max']
  const rows = observed.map(([status, name]) => {
    const { count, p50, p90, max } = witnessed.newsAge[status]
    return [name, formatCount(count), ...[p50, p90, max].map(formatDuration)]
  })
  const table = tableOf(TITLE, { columns, rows }, { ranks: [0, 2, 0, 1, 0] })
  return part('detail', 'news-age', TITLE, [table])
}

const ROWS_SHORT = 16

export function trafficNumbers(record: RunRecord): HeadlineNumber[] {
  const { traffic } = record
  if (traffic === undefined) return []
  const scope = mayMissSyncs(record) ? '; a run this short may miss state syncs' : ''
  return [
    numberOf(
      'Traffic',
      `${formatBytes(traffic.bytesPerMemberPerSecond)}/s`,
      `sent per member, with IP headers; ${formatNumber(traffic.packetsPerMemberPerSecond)} packets/s${scope}`,
    ),
  ]
}

/** A new member may wait two intervals for its first state sync, and one more for each doubling of a cluster beyond 32. */
export function mayMissSyncs({ world, durationS, implementation, config }: RunRecord): boolean {
  const intervalS = Number(implementation.settings?.['antiEntropyS'] ?? 0)
  const intervals = 2 + Math.max(0, Math.ceil(Math.log2(config.nodes / 32)))
  return world !== 'simulated' && durationS < intervals * intervalS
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
