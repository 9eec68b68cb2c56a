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
import { kindName } from '../../metrics/inference/match-kinds.ts'
import { answeredShareOf, countOf, summed } from '../../metrics/latency/request-counts.ts'
import type { Exchange } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

type Row = Partial<Omit<Exchange, 'rtt'>> & { readonly rtt?: { readonly p50: number } }

const SUMMARY_ROWS_MAX = 8

/** Up to version 0.16.0, a record has only the kinds of request, and the outcomes of the timed one. */
function rowsOf({ exchanges, requestKinds, otherRequests = [], outcomes }: RunRecord): Row[] {
  if (exchanges !== undefined) return exchanges
  const [timed = { name: 'requests' }, ...others] =
    requestKinds?.map((rtt, at) => ({ name: kindName(requestKinds, at), rtt })) ?? []
  const former = requestKinds
    ? others
    : otherRequests.map((rtt) => ({ name: `${rtt.requestBytes} B`, rtt }))
  if (outcomes === undefined && former.length === 0) return []
  return [
    { ...timed, isTimed: true, ...outcomes, ...(outcomes && answeredShareOf(outcomes)) },
    ...former,
  ]
}

/** One kind that is always answered tells nothing that the headline does not. */
export function areExchangesTelling(record: RunRecord): boolean {
  const [first, second] = rowsOf(record)
  return second !== undefined || (first?.answeredShare ?? 1) < 1 || !!topologyText(record)
}

export function exchangeBlocks(record: RunRecord): Block[] {
  const [exchanges, { rtt }] = [rowsOf(record), record]
  if (exchanges.length === 0) return []
  const isTimed = (one: Row): boolean => rtt !== null && one.isTimed === true
  // Reported probes are timed at another point than packets are, and a summary has one RTT.
  const p50Of = (one: Row): number | undefined => (isTimed(one) && rtt?.p50) || one.rtt?.p50
  const nameOf = (one: Row): string => `${one.name}${isTimed(one) ? ' (timed)' : ''}`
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
function repliesText({ isOneWay, replies = [], unanswered = 0, unread = 0 }: Row): string {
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
  return parts
    .map(({ name, count }) => `${name} (${formatPercent(count / countOf(parts))})`)
    .join(', ')
}
