/** Counts and words the outcomes of a run's timed requests. */
import { sum } from 'simple-statistics'
import type { Outcomes } from '../../records/round-trip.ts'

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

/** Such as `HTTP 500`, `“ack” (10 B)` or `a reply of 8 B`. */
export function replyName({ status, name, bytes }: Reply): string {
  return status ?? (name === undefined ? `a reply of ${bytes} B` : `“${name}” (${bytes} B)`)
}
