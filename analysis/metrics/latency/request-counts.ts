/** Counts and words the outcomes of one kind of request. */
import { sum } from 'simple-statistics'
import type { Exchange, Outcomes } from '../../records/round-trip.ts'

type Reply = Outcomes['replies'][number]

export function countOf(replies: readonly Reply[]): number {
  return sum(replies.map(({ count }) => count))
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
