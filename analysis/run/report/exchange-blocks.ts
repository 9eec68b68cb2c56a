/** The table of a run's exchanges, and what its links show. */
import {
  type Block,
  numberColumn,
  presentOf,
  tableOfItems,
  tellingColumns,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import { ABSENT, formatDuration, formatNumber, formatPercent } from '../../formatting/format.ts'
import { topologyText } from '../../metrics/detection/member-links.ts'
import { requestsIn, summed } from '../../metrics/latency/request-counts.ts'
import type { Exchange } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

const SUMMARY_ROWS_MAX = 8

/** One kind that is always answered tells nothing that the headline does not. */
export function areExchangesTelling(record: RunRecord): boolean {
  const [first, second] = record.exchanges ?? []
  return second !== undefined || (first?.answeredShare ?? 1) < 1 || !!topologyText(record)
}

export function exchangeBlocks(record: RunRecord): Block[] {
  const { exchanges = [], rtt } = record
  if (exchanges.length === 0) return []
  const isTimed = (one: Exchange): boolean => rtt !== null && one.isTimed === true
  // Reported probes are timed at another point than packets are, and a summary has one RTT.
  const p50Of = (one: Exchange): number | undefined => (isTimed(one) && rtt?.p50) || one.rtt?.p50
  const nameOf = (one: Exchange): string => `${one.name}${isTimed(one) ? ' (timed)' : ''}`
  const table = tableOfItems('Exchanges', exchanges, [
    { ...textColumn('exchange', 0, nameOf), holdsNames: true, isHeaded: true },
    numberColumn('per second', 1, ({ perSecond }) => formatNumber(perSecond)),
    numberColumn('answered', 0, ({ answeredShare }) => formatPercent(answeredShare)),
    numberColumn('RTT p50', 0, (one) => formatDuration(p50Of(one))),
    { ...textColumn('replies', 0, repliesText), mayBeCut: true },
  ])
  const shown = { ...tellingColumns(table), rowsShort: SUMMARY_ROWS_MAX }
  return presentOf([shown, textOf(topologyText(record))])
}

/** Such as `200 ack`, or `200 ack (89.0 %), HTTP 500 (11.0 %)`. */
function repliesText(exchange: Exchange): string {
  const { isOneWay, replies, unanswered, unread } = exchange
  if (isOneWay) return 'one-way'
  const named = replies.map(({ status, name = 'replied', count }) => ({
    name: status ?? name,
    count,
  }))
  const parts = [
    ...summed(named, ({ name }) => name),
    { name: 'no reply', count: unanswered },
    { name: 'unknown', count: unread },
  ].filter(({ count }) => count > 0)
  if (parts.length <= 1) return parts[0]?.name ?? ABSENT
  const all = requestsIn(exchange)
  return parts.map(({ name, count }) => `${name} (${formatPercent(count / all)})`).join(', ')
}
