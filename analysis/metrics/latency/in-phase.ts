/**
 * Heartbeats from timers that fire at almost the same moment look like requests and replies. These tests tell them apart:
 * unlike a true reply, a heartbeat would have been sent even without the preceding message.
 */
import { median } from 'simple-statistics'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

type Context = {
  /** The usual time between a member's requests. */
  readonly periodNs: number
  /** There is one request per period. */
  readonly isOnTimer: boolean
  /** Set if the traffic is that of one process. */
  readonly observer: string | undefined
}

const EVIDENCE_MIN = 8

/** `answered`: the requests that have an apparent reply. */
export function areTimersInPhase(
  traffic: Traffic,
  answered: readonly Message[],
  context: Context,
): boolean {
  const oneSided = oneSidedRequests(answered, context)
  if (isSmallShare(oneSided, answered)) return lookLikeHeartbeats(traffic, answered, context)
  // Either some members answer probes and send none, or their timers fire last. In the second case, leaving them out
  // only exposes the members whose timers fire second to last. In the first, the others still probe each other.
  const mutual = [...Map.groupBy(answered, ({ to }) => to).values()]
    .filter(
      (requests) => requests.filter((one) => oneSided.has(one)).length < 0.5 * requests.length,
    )
    .flat()
    .sort((a, b) => a.sentNs - b.sentNs)
  return (
    mutual.length < (haveDistinctReplySizes(mutual) ? 1 : 2) * EVIDENCE_MIN ||
    !isSmallShare(oneSidedRequests(mutual, context), mutual) ||
    lookLikeHeartbeats(traffic, mutual, context) ||
    lookLikeHeartbeats(traffic, answered, context)
  )
}

function isSmallShare(subset: ReadonlySet<Message>, answered: readonly Message[]): boolean {
  return subset.size <= 0.1 * answered.filter(({ reply }) => reply?.arrivesNs !== null).length
}

function lookLikeHeartbeats(
  traffic: Traffic,
  answered: readonly Message[],
  context: Context,
): boolean {
  if (haveDistinctReplySizes(answered)) return false
  return (
    repliesReplaceOwnMessages(traffic, answered, context) ||
    areRepliesEvenlySpaced(traffic, answered, context)
  )
}

/** A heartbeat has the same size whether it comes first or second. Sizes that only replies have prove their role. */
function haveDistinctReplySizes(answered: readonly Message[]): boolean {
  const requests = Map.groupBy(answered, ({ bytes }) => bytes)
  const bySize = Map.groupBy(answered, ({ reply }) => reply?.bytes ?? 0)
  const proven = [...bySize].flatMap(([bytes, sameSize]) =>
    sameSize.length >= EVIDENCE_MIN * Math.max(1, requests.get(bytes)?.length ?? 0) ? sameSize : [],
  )
  return proven.length >= 0.7 * answered.length
}

/**
 * The requests to members that had no request of their own answered at about that time. While timers are in phase and
 * keep their order, the last member seems to answer others and is never answered.
 */
function oneSidedRequests(
  answered: readonly Message[],
  { periodNs, observer }: Context,
): Set<Message> {
  const requestsBySender = Map.groupBy(answered, ({ from }) => from)
  const delivered = answered.filter(({ reply }) => reply?.arrivesNs !== null)
  const oneSided = [...Map.groupBy(delivered, ({ to }) => to)].flatMap(([replier, requests]) => {
    const replierRequests = requestsBySender.get(replier) ?? []
    // Only a part of another member's requests reaches an observer.
    if (replier !== (observer ?? replier))
      return replierRequests.length === 0 && requests.length >= EVIDENCE_MIN ? requests : []
    return requests.filter(
      ({ sentNs }) =>
        sentBetween(replierRequests, sentNs - 3 * periodNs, sentNs + 3 * periodNs, 1).length === 0,
    )
  })
  return new Set(oneSided)
}

/**
 * True replies come on top of what a member sends anyway. With timers in phase and in a changing order, each apparent
 * reply takes the place of one of its other messages. This compares the moment of each reply with one period later.
 */
function repliesReplaceOwnMessages(
  traffic: Traffic,
  answered: readonly Message[],
  { periodNs }: Context,
): boolean {
  const replyMessages = new Set(answered.map(({ reply }) => reply))
  let [covariance, variance] = [0, 0]
  for (const { to, reply } of answered) {
    const sent = traffic.bySender.get(to) ?? []
    const [now, later] = [0, periodNs].map((shiftNs) => {
      const atNs = (reply?.sentNs ?? 0) + shiftNs
      const near = sentBetween(sent, atNs - periodNs / 8, atNs + periodNs / 8)
      const replies = near.filter((one) => replyMessages.has(one)).length
      return { replies, own: near.length - replies }
    })
    if (now === undefined || later === undefined) continue
    covariance += (now.replies - later.replies) * (now.own - later.own)
    variance += (now.replies - later.replies) ** 2
  }
  return variance >= EVIDENCE_MIN / 2 && covariance < -0.35 * variance
}

/** A link with heartbeats carries one message per tick. One with probes carries two series: requests and replies. */
function areRepliesEvenlySpaced(
  traffic: Traffic,
  answered: readonly Message[],
  { isOnTimer }: Context,
): boolean {
  const replies = new Set(answered.map(({ reply }) => reply))
  let [evenCount, replyCount] = [0, 0]
  for (const link of new Set(answered.map(({ from, to }) => traffic.link(to, from)))) {
    const gapsNs = link.slice(1).map(({ sentNs }, at) => sentNs - (link[at]?.sentNs ?? 0))
    const usualNs = gapsNs.length === 0 ? 0 : median(gapsNs)
    const isUsual = (gapNs = 0): boolean => Math.abs(gapNs - usualNs) < 0.1 * usualNs
    // Two true patterns are even too: members that probe each other in turn, and a ring of fixed targets.
    const isInTurn =
      link.filter(({ isReply }, at) => isReply === link[at + 1]?.isReply).length < 0.1 * link.length
    const isRing = isOnTimer && link.every(({ isReply }) => isReply)
    for (let at = 1; at < link.length - 1; at++) {
      if (!replies.has(link[at])) continue
      replyCount += 1
      if (!isInTurn && !isRing && isUsual(gapsNs[at - 1]) && isUsual(gapsNs[at])) evenCount += 1
    }
  }
  return evenCount > 0.6 * replyCount
}
