/**
 * If members' heartbeat timers fire at almost the same moment (in phase), the heartbeats look like requests and
 * replies. These tests distinguish the two cases: unlike a true reply, a heartbeat would have been sent even without
 * the preceding message.
 */
import { median } from 'simple-statistics'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

type Context = {
  /** The usual time between a member's requests. */
  readonly periodNs: number
  /** Whether each member sends one request per period. */
  readonly isOnTimer: boolean
  /** The traced process, if the traffic covers only one process's sends and receives. */
  readonly observer: string | undefined
}

const EVIDENCE_MIN = 8
/** A true reply never precedes its request. Up to this share of them may seem to, by coincidence. */
export const EARLY_SHARE_MAX = 0.15

/** Whether many requests are unanswered because the message that would be their reply came just before them. */
export function areRepliesEarly(
  traffic: Traffic,
  requests: readonly Message[],
  windowNs: number,
): boolean {
  const replySizes = new Set(requests.map(({ reply }) => reply?.bytes))
  const early = requests.filter(
    ({ from, to, sentNs, reply }) =>
      reply === undefined &&
      sentBetween(traffic.link(to, from), sentNs - windowNs, sentNs).some(
        (one) => !one.isReply && !one.reply && replySizes.has(one.bytes),
      ),
  )
  return early.length > EARLY_SHARE_MAX * requests.length
}

/**
 * Whether the apparent replies may be heartbeats from timers in phase. `answered` holds the requests that have an
 * apparent reply.
 */
export function areTimersInPhase(
  traffic: Traffic,
  answered: readonly Message[],
  context: Context,
): boolean {
  if (!context.isOnTimer && !haveDistinctReplySizes(answered) && areLopsided(answered)) return true
  const oneSided = oneSidedRequests(answered, context)
  if (isSmallShare(oneSided, answered)) return lookLikeHeartbeats(traffic, answered, context)
  // Some members reply but are never replied to. Either they answer probes without sending any, or their heartbeat
  // timers fire last. To find out which, exclude them and test again. With real probes, the remaining members still
  // probe each other. With heartbeats, the members whose timers fire second to last now show the same pattern.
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

/**
 * Whether some member asks a peer far more often than that peer asks it, although both ask. The surplus is then gossip
 * that the peer's timer happens to follow.
 */
function areLopsided(answered: readonly Message[]): boolean {
  const byLink = Map.groupBy(answered, ({ from, to }) => `${from} ${to}`)
  const surplus = answered.filter(({ from, to }) => {
    const forth = byLink.get(`${from} ${to}`)?.length ?? 0
    const back = byLink.get(`${to} ${from}`)?.length ?? 0
    return back > 0 && forth - back > 3 * Math.sqrt(forth + back)
  })
  return !isSmallShare(new Set(surplus), answered)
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

/**
 * Whether most replies have sizes that requests rarely have. That shows they are true replies, because a heartbeat has
 * the same size whether it is sent first or second.
 */
function haveDistinctReplySizes(answered: readonly Message[]): boolean {
  const requests = Map.groupBy(answered, ({ bytes }) => bytes)
  const bySize = Map.groupBy(answered, ({ reply }) => reply?.bytes ?? 0)
  const proven = [...bySize].flatMap(([bytes, sameSize]) =>
    sameSize.length >= EVIDENCE_MIN * Math.max(1, requests.get(bytes)?.length ?? 0) ? sameSize : [],
  )
  return proven.length >= 0.7 * answered.length
}

/**
 * The requests whose recipient had no request of its own answered at about that time. If timers are in phase and fire
 * in a fixed order, the member that fires last appears to answer the others but never to get an answer.
 */
function oneSidedRequests(
  answered: readonly Message[],
  { periodNs, observer }: Context,
): Set<Message> {
  const requestsBySender = Map.groupBy(answered, ({ from }) => from)
  const delivered = answered.filter(({ reply }) => reply?.arrivesNs !== null)
  const oneSided = [...Map.groupBy(delivered, ({ to }) => to)].flatMap(([replier, requests]) => {
    const replierRequests = requestsBySender.get(replier) ?? []
    // The trace of one process contains only some of another member's requests.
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
 * Whether a member sends fewer other messages when it appears to reply. True replies are sent in addition to its
 * regular messages. If timers are in phase and fire in a varying order, each apparent reply is instead one of those
 * regular messages. The test compares the message counts around each reply with those one period later.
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

/**
 * Whether most replies are evenly spaced among the messages on their link, which suggests heartbeats. A link with
 * heartbeats carries one message per tick, whereas a link with probes carries two series: requests and replies.
 */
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
    // Two real probe patterns are also evenly spaced, and are exempt: members that probe each other alternately, and a
    // ring in which each member has a fixed target.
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
