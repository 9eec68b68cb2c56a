/** Finds the pairs without an echo whose messages also fit a longer RTT, as happens if only some acks are slow. */
import { type Cycles, ROUND_NS, type RoundTrip } from './inferred-cycle.ts'
import { timedKind } from './other-kinds.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/** The usual error of a timer. */
const TICK_NS = 1e6

/** Returns their requests. */
export function uncertainPairs(inference: Cycles): Transfer[] {
  const { periodNs, otherKinds = [], areRepliesAssumed } = inference
  // Another kind may lack an echo although the timed one has it.
  if (!areRepliesAssumed) return otherKinds.flatMap(possiblyOvertaken)
  const timed = timedKind(inference)
  return [
    ...[timed, ...otherKinds].flatMap(possiblyOvertaken),
    ...(periodNs === null ? [] : possibleAcks(timed, periodNs)),
  ]
}

/** Replies are given to the requests in order, but the prompt ack of the next ping may overtake a slow one. */
function possiblyOvertaken(kind: readonly RoundTrip[]): Transfer[] {
  const byLink = Map.groupBy(kind, ({ request, reply }) => `${reply.to} ${request.to}`)
  return [...byLink.values()].flatMap((pairs) =>
    pairs.flatMap(({ request, reply }, at) => {
      const nextNs = pairs[at + 1]?.request.sentNs ?? Number.POSITIVE_INFINITY
      return nextNs > request.sentNs + ROUND_NS && nextNs < reply.sentNs ? request : []
    }),
  )
}

/**
 * If two pings cross, the second passes for a reply, and the first slow ack for a request. Returns the requests that miss
 * their tick, although their sender had "replied" to the same peer just when its timer was due.
 */
function possibleAcks(timed: readonly RoundTrip[], periodNs: number): Transfer[] {
  const replies = new Traffic(timed.map(({ reply }) => reply))
  const byProber = Map.groupBy(
    timed.map(({ request }) => request),
    ({ from }) => from,
  )
  const replyBefore = ({ from, to, sentNs }: Transfer): Transfer | undefined =>
    sentBetween(replies.link(from, to), sentNs - periodNs, sentNs - ROUND_NS).at(-1)
  const isNextTick = (earlier: Transfer | undefined, later: Transfer | undefined): boolean =>
    earlier !== undefined &&
    later !== undefined &&
    Math.abs(later.sentNs - earlier.sentNs - periodNs) <= TICK_NS
  return [...byProber.values()].flatMap((requests) =>
    requests.filter((request, at) => {
      const previous = requests[at - 1]
      if (previous === undefined || isNextTick(previous, request)) return false
      // The previous ping may have passed for a reply too. True replies to one peer follow that peer's timer.
      const lastTicks = previous.to === request.to ? [previous] : [previous, replyBefore(previous)]
      return lastTicks.some((tick) => isNextTick(tick, replyBefore(request)))
    }),
  )
}
