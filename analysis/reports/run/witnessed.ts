/** What packets told: how long members themselves took to answer, and how old news was when it arrived. */
import { formatCount, formatDuration, formatInterval } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Part, part, type Table } from '../document.ts'

/** Empty where nobody saw the packets. */
export function answerTimeText({ witnessed }: RunRecord): string {
  const answer = witnessed?.answerTime
  if (typeof answer?.p50 !== 'number') return ''
  const interval = answer.intervals.p50
  const precise = interval === null ? '' : ` (95 % CI ${formatInterval(interval)})`
  return `Ping response time (from ping arrival to ack sent): ${formatDuration(answer.p50)} at the median${precise}; at most ${formatDuration(answer.max)}`
}

const TITLE = 'Dissemination time of membership updates'
const NEWS = [
  ['suspect', 'suspect'],
  ['alive', 'alive (refutation)'],
  ['dead', 'dead'],
  ['left', 'left'],
] as const

/** Undefined where there was no news, or nobody saw it. */
export function newsAgePart({ witnessed }: RunRecord): Part | undefined {
  if (witnessed === null) return undefined
  const told = NEWS.filter(([status]) => witnessed.newsAge[status].count > 0)
  if (told.length === 0) return undefined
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
    rows: told.map(([status, name]) => {
      const { count, p50, p90, max } = witnessed.newsAge[status]
      return [name, formatCount(count), ...[p50, p90, max].map((age) => formatDuration(age))]
    }),
  }
  return part('detail', 'news-age', TITLE, [table])
}
