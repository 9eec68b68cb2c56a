/** Finds the pairs without an echo whose messages also fit a longer RTT, as happens if only some acks are slow. */
import { quantile } from 'simple-statistics'
import { gapsBetweenSends } from './background-requests.ts'
import { type Cycles, ROUND_NS, type RoundTrip } from './inferred-cycle.ts'
import { areTimerGaps } from './one-way-gossip.ts'
import { areTypedAsProbes, timedKind } from './other-kinds.ts'
import type { Transfer } from './pair-messages.ts'

/** Returns their requests. Another kind may lack an echo although the timed one has it. */
export function uncertainPairs(inference: Cycles): Transfer[] {
  const { otherKinds = [], areRepliesAssumed } = inference
  const kinds = areRepliesAssumed ? [timedKind(inference), ...otherKinds] : otherKinds
  return kinds.flatMap(possiblyOvertaken)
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
 * If two pings cross, the second can pass for a prompt reply, and their slow acks for another prompt pair. Timing does not
 * rule that out, so messages without kinds need sizes that tell requests from replies.
 */
export function haveOverlappingSizes(pairs: readonly RoundTrip[]): boolean {
  if (pairs.length === 0) return false
  const requestBytes = pairs.map(({ request }) => request.bytes)
  const replyBytes = pairs.map(({ reply }) => reply.bytes)
  const areSmaller = (some: number[], others: number[]): boolean =>
    quantile(some, 0.75) < quantile(others, 0.25)
  return !areSmaller(requestBytes, replyBytes) && !areSmaller(replyBytes, requestBytes)
}

/**
 * If the transport sends a receipt for every message, acks pass for requests too. Unlike true requests, they do not keep
 * to their senders' timers. Nor do joins, so it is enough that the requests since `measuredFromNs` do.
 */
export function mayIncludeAcks(inference: Cycles, measuredFromNs: number): boolean {
  if (areTypedAsProbes(inference)) return false
  const { periodNs, otherKinds = [] } = inference
  const kinds = periodNs === null ? [timedKind(inference), ...otherKinds] : otherKinds
  return kinds.some((kind) => {
    const requests = kind.map(({ request, reply }) => ({ ...request, from: reply.to }))
    const measured = requests.filter(({ sentNs }) => sentNs >= measuredFromNs)
    return ![requests, measured].map(gapsBetweenSends).some(areTimerGaps)
  })
}
