/** Among messages that look alike, these are signs that the pairs as a whole are not the pings and their acks. */

import { median } from 'simple-statistics'
import { gapsOf } from './background-requests.ts'
import {
  BURST_GAP_NS,
  isUnpaired,
  type Message,
  sentBetween,
  type Traffic,
} from './pair-messages.ts'

/** Stalls and coincidences make up to this share of true pings look odd. */
const ODD_SHARE_MAX = 0.25
/** If running members leave more requests unanswered, the replies to the others may be coincidences. */
const IGNORED_SHARE_MAX = 0.15
/** Random targets rarely leave a count this many standard deviations below its mean. */
const UNPROBED_DEVIATIONS = 2.4

/** `isOnTimer` says that each member sends one request per period. */
export function behaveLikePings(
  traffic: Traffic,
  requests: readonly Message[],
  isOnTimer: boolean,
): boolean {
  const areFew = ({ length }: readonly unknown[]): boolean =>
    length <= ODD_SHARE_MAX * requests.length
  if (!isOnTimer) return areFew(outsideFullRounds(requests))
  const gapsNs = gapsOf(requests)
  if (gapsNs.length === 0) return false
  const periodNs = median(gapsNs)
  return (
    areFew(gapsNs.filter((gapNs) => Math.abs(gapNs - periodNs) > periodNs / 2)) &&
    requests.filter((one) => traffic.isIgnored(one, periodNs)).length <=
      IGNORED_SHARE_MAX * requests.length &&
    areFew(requests.filter((one) => hasSecondExchange(traffic, one))) &&
    areFew(requests.filter((one) => favoursAnotherPeer(traffic, one)))
  )
}

/** Whether both the request and its reply go with an unpaired message, as a ping and a sync to one peer do. */
function hasSecondExchange(traffic: Traffic, request: Message): boolean {
  const hasCompanion = (message: Message): boolean =>
    burstOf(traffic, message).some((one) => one.to === message.to && isUnpaired(one))
  return request.reply !== undefined && hasCompanion(request) && hasCompanion(request.reply)
}

/** If gossip goes out with a ping, only the ping's target can get two messages. */
function favoursAnotherPeer(traffic: Traffic, request: Message): boolean {
  const unprompted = burstOf(traffic, request).filter(({ isReply }) => !isReply)
  return [...Map.groupBy(unprompted, ({ to }) => to)].some(
    ([peer, { length }]) => peer !== request.to && length > 1,
  )
}

/** A member may ping all its peers at once. A second kind of request would go to some peer twice in such a round. */
function outsideFullRounds(requests: readonly Message[]): Message[] {
  return [...Map.groupBy(requests, ({ from }) => from).values()].flatMap((sent) => {
    const peerCount = new Set(sent.map(({ to }) => to)).size
    if (peerCount < 2) return sent
    const withinNs = peerCount * BURST_GAP_NS
    return sent.filter(({ sentNs }) => {
      const round = sentBetween(sent, sentNs - withinNs, sentNs + withinNs)
      return round.length !== peerCount || new Set(round.map(({ to }) => to)).size !== peerCount
    })
  })
}

/**
 * The probers' other requests that are answered, such as syncs. Those can stand in for a ping whose ack is
 * late, and so hide the delay.
 */
export function otherExchangesOf(
  traffic: Traffic,
  requests: ReadonlySet<Message>,
  indirect: ReadonlySet<Message>,
): Message[] {
  const probers = new Set([...requests].map(({ from }) => from))
  return traffic.messages.filter(
    (one) =>
      one.reply !== undefined &&
      probers.has(one.from) &&
      !requests.has(one) &&
      !indirect.has(one) &&
      burstOf(traffic, one.reply).length === 1,
  )
}

/**
 * Whether two members exchange their share of the messages, but hardly a ping. The pairs of the other members may then be
 * coincidences of their timers.
 */
export function hasUnprobedMembers({ messages }: Traffic, answered: readonly Message[]): boolean {
  const membersOf = ({ from, to }: Message): string => [from, to].sort().join(' ')
  const pings = Map.groupBy(answered, membersOf)
  return [...Map.groupBy(messages, membersOf)].some(([members, between]) => {
    const bySender = [...Map.groupBy(between, ({ from }) => from).values()]
    // Messages to a member that has crashed do not count.
    const mutualCount =
      bySender.length < 2 ? 0 : 2 * Math.min(...bySender.map(({ length }) => length))
    const expected = (mutualCount / messages.length) * answered.length
    const count = pings.get(members)?.length ?? 0
    return count < expected / 2 && expected - count > UNPROBED_DEVIATIONS * Math.sqrt(expected)
  })
}

/** The messages that were sent alone, and not upon a reply. Gossip goes to several peers, or with another message. */
export function straysAmong(
  traffic: Traffic,
  leftOver: readonly Message[],
  windowNs: number,
): Message[] {
  const uponReplies = new Set(
    traffic.messages.flatMap(({ to, arrivesNs, isReply }) =>
      isReply && arrivesNs !== null
        ? sentBetween(traffic.bySender.get(to) ?? [], arrivesNs, arrivesNs + windowNs, 1)
        : [],
    ),
  )
  return leftOver.filter((one) => burstOf(traffic, one).length === 1 && !uponReplies.has(one))
}

/** The gossip that members send right after their acks, if they do so as a rule. */
export function gossipAfterReplies(traffic: Traffic, requests: readonly Message[]): Message[] {
  const followers = requests
    .flatMap(({ reply }) => reply ?? [])
    .map((reply) =>
      burstOf(traffic, reply).filter((one) => one.sentNs > reply.sentNs && !one.isReply),
    )
  const alone = followers.filter(({ length }) => length === 0)
  return alone.length <= ODD_SHARE_MAX * followers.length ? followers.flat() : []
}

/** The message, and the others that its sender sent at about the same moment. */
export function burstOf({ bySender }: Traffic, { from, sentNs }: Message): Message[] {
  return sentBetween(bySender.get(from) ?? [], sentNs - BURST_GAP_NS, sentNs + BURST_GAP_NS)
}
