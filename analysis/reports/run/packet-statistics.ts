/** Reports the packet observer's statistics: ping response times and the dissemination time of membership updates. */
import { formatCount, formatDuration, formatInterval } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Part, part, type Table } from '../document.ts'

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
  if (observed.length === 0) return undefined
  const table: Table = {
    kind: 'table',
    label: TITLE,
    columns: [
      { name: 'update', holds: 'text', rank: 0 },
      { name: 'deliveries', holds: 'number', rank: 2 },
      { name: 'p50', holds: 'number', rank: 0 },
      { name: 'p90', holds: 'number', rank: 1 },
      { name: 'max', holds: 'number', rank: 0 },
    ],
    rows: observed.map(([status, name]) => {
      const { count, p50, p90, max } = witnessed.newsAge[status]
      return [name, formatCount(count), ...[p50, p90, max].map((age) => formatDuration(age))]
    }),
  }
  return part('detail', 'news-age', TITLE, [table])
}
