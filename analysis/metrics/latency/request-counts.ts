/** Counts and words the outcomes of one kind of request. */
import { sum } from 'simple-statistics'
import type { Exchange, Outcomes } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

type Reply = Outcomes['replies'][number]

type Counted = { readonly count: number }

const ANY_REPLY = { type: { request: '', words: [] }, bytes: 0 }

export function countOf(items: readonly Counted[]): number {
  return sum(items.map(({ count }) => count))
}

/** The middle item of each key, with the count of all that have it. The most frequent comes first. */
export function summed<Item extends Counted>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
): Item[] {
  return [...Map.groupBy(items, keyOf).values()]
    .map((alike) => ({ ...(alike[alike.length >> 1] as Item), count: countOf(alike) }))
    .sort((a, b) => b.count - a.count)
}

/** Where a decoder or the members themselves count the direct acks. */
export function outcomesOfProbes({
  acked,
  ackedIndirect,
  timedOut,
}: RunRecord['probes']): Outcomes | undefined {
  if (acked === null || timedOut === null) return undefined
  const replies = [{ ...ANY_REPLY, name: 'ack', count: acked }]
  return { replies, unanswered: (ackedIndirect ?? 0) + timedOut, unread: 0 }
}

export function requestsIn({ replies, unanswered, unread }: Outcomes): number {
  return countOf(replies) + unanswered + unread
}

/** The most frequent comes first. */
export function errorsIn(outcomes: Outcomes | undefined): Reply[] {
  return outcomes?.replies.filter(({ status }) => status !== undefined) ?? []
}

/** Absent without requests. */
export function answeredShareOf(outcomes: Outcomes): Pick<Exchange, 'answeredShare'> {
  const [requests, answered] = [requestsIn(outcomes), countOf(outcomes.replies)]
  return requests > 0 ? { answeredShare: (answered - countOf(errorsIn(outcomes))) / requests } : {}
}

/** Such as `HTTP 500`, `“ack” (10 B)` or `a reply of 8 B`. */
export function replyName({ status, name, bytes }: Reply): string {
  return status ?? (name === undefined ? `a reply of ${bytes} B` : `“${name}” (${bytes} B)`)
}
