/**
 * If replies have the sizes of requests, as with padded encryption, only time links the two. Any message that happens to
 * come back before the ack is then taken for it, which makes the RTT too short.
 *
 * A pair is clear if no other message could take the place of either half. The clear pairs show how soon a member can
 * answer, and a contested pair counts only if it is no faster than that.
 */
import { min, quantile } from 'simple-statistics'
import { followsTimer } from './background-requests.ts'
import { mayBeCrossing } from './crossing-pings.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import { isNamedProbe } from './message-names.ts'
import {
  behaveLikePings,
  hasUnprobedMembers,
  otherExchangesOf,
  straysAmong,
} from './other-roles.ts'
import {
  isUnpaired,
  type Message,
  RESOLUTION_NS,
  sentBetween,
  type Traffic,
} from './pair-messages.ts'

/** With more doubtful pairs, the others may be coincidences too, and figures per cycle would be too high. */
const DOUBTFUL_SHARE_MAX = 0.1
/** With more stray messages for each pair, those may be the true acks. */
const STRAY_SHARE_MAX = 0.3
/** On a busy machine, this share of gossip is sent alone because its sender was preempted. */
const PREEMPTED_SHARE = 0.05
/** A message is a rival of a pair if it is within this many slow RTTs of the request. */
const RIVAL_RTTS = 2
/** The least ratio of the p10 to the p75 of true delays. */
const QUICKEST_SHARE_MIN = 0.2
/** Messages that one handler sends in a row are at most this far apart. */
const IN_A_ROW_NS = 200_000

/** `doubtful` are those of the requests whose reply is unknown. */
type Settled = { readonly requests: readonly Message[]; readonly doubtful: readonly Message[] }

/**
 * Corrects the pairs whose reply came too soon to be one, and names the requests that remain in doubt.
 * Undefined if that leaves no RTT to rely on. `isOnTimer` says that each member sends one request per period.
 */
export function settleLookAlikes(
  traffic: Traffic,
  requests: readonly Message[],
  indirect: ReadonlySet<Message>,
  isOnTimer: boolean,
): Settled | undefined {
  const answered = requests.filter(({ reply }) => reply !== undefined)
  if (!lookAlike(answered)) return { requests, doubtful: [] }
  if (!behaveLikePings(traffic, requests, isOnTimer) || hasUnprobedMembers(traffic, answered))
    return undefined
  const areMutual = !isOnTimer || traffic.bySender.size <= 2
  if (areMutual && mayBeCrossing(traffic, answered)) return undefined
  // The window is the same for all requests, so that slow pairs are not left out more often than fast ones.
  const windowNs = RIVAL_RTTS * quantile(answered.map(delayOf), 0.9)
  const ofKind = new Set(requests)
  const contested = new Set(answered.filter((one) => hasRival(traffic, one, ofKind, windowNs)))
  const otherExchanges = otherExchangesOf(traffic, ofKind, indirect)
  if (otherExchanges.length > DOUBTFUL_SHARE_MAX * requests.length) return undefined
  const leftOver = traffic.messages.filter(
    (one) => isUnpaired(one) && !ofKind.has(one) && !indirect.has(one),
  )
  const strays = straysAmong(traffic, leftOver, windowNs)
  if (strays.length - PREEMPTED_SHARE * leftOver.length > STRAY_SHARE_MAX * answered.length) {
    const isGossip = !areMutual && followsTimer(strays)
    if (!isGossip || contested.size > DOUBTFUL_SHARE_MAX * answered.length) return undefined
  }
  // With timers in phase, every message is part of a burst, so a burst does not show that it is gossip.
  const unexplainedCount = traffic.messages.length - requests.length - answered.length
  if (
    areInPhase(answered, windowNs) &&
    unexplainedCount > PREEMPTED_SHARE * traffic.messages.length
  )
    return undefined
  const isAllPaired = leftOver.length <= DOUBTFUL_SHARE_MAX * answered.length
  const floorsNs = shortestDelays(answered, contested, isAllPaired)
  const canAnswer = (request: Message, reply: Message | undefined): boolean =>
    reply !== undefined &&
    delayOf({ ...request, reply }) >= (floorsNs.get(request.to) ?? Number.POSITIVE_INFINITY)
  for (const request of contested) {
    const { reply: early } = request
    if (early === undefined || canAnswer(request, early)) continue
    const later = traffic.responses(request, windowNs).filter((one) => canAnswer(request, one))
    const spare = later.find((one) => isUnpaired(one) && !ofKind.has(one))
    // If two pings crossed, the second was taken for the reply, and the true reply for the target's own ping.
    const reply = spare ?? later.find((one) => ofKind.has(one) && canAnswer(early, one.reply))
    if (reply === undefined) continue
    request.reply = reply
    Object.assign(early, { isReply: false, reply: reply.reply })
    Object.assign(reply, { isReply: true, reply: undefined })
    if (ofKind.delete(reply)) ofKind.add(early)
  }
  const doubtful = [...contested].filter((one) => ofKind.has(one) && !canAnswer(one, one.reply))
  if (doubtful.length > DOUBTFUL_SHARE_MAX * answered.length) return undefined
  if (
    traffic.bySender.size <= 2 &&
    reachZero([...ofKind].filter((one) => canAnswer(one, one.reply)))
  )
    return undefined
  return { requests: [...ofKind].sort((a, b) => a.sentNs - b.sentNs), doubtful }
}

/** Whether most requests are sent at the same time as another member's. Pings then cross, and any message fits as a reply. */
function areInPhase(requests: readonly Message[], windowNs: number): boolean {
  const together = requests.filter(({ from, sentNs }) =>
    sentBetween(requests, sentNs - windowNs, sentNs + windowNs).some((one) => one.from !== from),
  )
  return together.length > requests.length / 2
}

/** The time between two timers that fire together can be anything down to zero, whereas a true reply needs some time. */
function reachZero(answered: readonly Message[]): boolean {
  const delaysNs = answered.map(delayOf)
  return (
    delaysNs.length > 0 && quantile(delaysNs, 0.1) < QUICKEST_SHARE_MIN * quantile(delaysNs, 0.75)
  )
}

function delayOf({ sentNs, arrivesNs, reply }: Message): number {
  return (reply?.sentNs ?? sentNs) - (arrivesNs ?? sentNs)
}

/** By member, the shortest delay that its replies can have. It is missing if too few pairs show it. */
function shortestDelays(
  answered: readonly Message[],
  contested: ReadonlySet<Message>,
  isAllPaired: boolean,
): Map<string, number> {
  const targets = [...Map.groupBy(answered, ({ to }) => to)].map(([member, requests]) => ({
    member,
    usualNs: quantile(requests.map(delayOf), 0.25),
    clearNs: requests.filter((one) => !contested.has(one)).map(delayOf),
  }))
  const floorsNs = new Map<string, number>()
  for (const { member, usualNs } of targets) {
    // A much faster member says nothing about this one.
    const clearNs = targets.flatMap((other) => (other.usualNs >= usualNs / 2 ? other.clearNs : []))
    if (clearNs.length >= PAIRS_MIN) floorsNs.set(member, min(clearNs) - RESOLUTION_NS)
    // With timers in phase no pair is clear, but then no message is left that could be a slower ack.
    else if (isAllPaired) floorsNs.set(member, usualNs - RESOLUTION_NS)
  }
  return floorsNs
}

/** A name tells a ping from its reply, and a connection of their own links the two. */
export function lookAlike(answered: readonly Message[]): boolean {
  // A growing counter makes late replies as large as early requests, but keeps the difference within each pair.
  const differences = new Set(answered.map(({ bytes, reply }) => bytes - (reply?.bytes ?? 0)))
  if (differences.size === 1 && !differences.has(0)) return false
  const requestSizes = new Set(answered.map(({ bytes }) => bytes))
  const alike = answered.filter((request) => {
    const { reply, transfer } = request
    if (reply === undefined || !requestSizes.has(reply.bytes)) return false
    if (isNamedProbe(request) && !isNamedProbe(reply)) return false
    return transfer.connection === undefined || transfer.connection !== reply.transfer.connection
  })
  const equal = alike.filter(({ bytes, reply }) => bytes === reply?.bytes)
  return alike.length > answered.length / 2 || equal.length > answered.length / 4
}

/** Whether the target sent a second message that could be the reply, or another peer answered what could be the probe. */
function hasRival(
  traffic: Traffic,
  request: Message,
  requests: ReadonlySet<Message>,
  windowNs: number,
): boolean {
  const { from, to, sentNs, arrivesNs, reply = request } = request
  // Near either end of the capture, a rival may be out of sight.
  const ends = [traffic.messages[0], traffic.messages.at(-1)]
  if (ends.some((end) => Math.abs((end?.sentNs ?? 0) - sentNs) < windowNs)) return true
  const near = (messages: readonly Message[] = []): Message[] =>
    sentBetween(messages, sentNs - windowNs, (arrivesNs ?? sentNs) + windowNs)
  const mayBeProbe = (one: Message): boolean =>
    one.to !== to && !requests.has(one) && traffic.responses(one, windowNs).length > 0
  // Gossip that directly follows the only request's reply would give the same RTT.
  const isOnlyRequest = near(traffic.link(from, to)).length === 1
  const goesWithReply = ({ sentNs: atNs }: Message): boolean =>
    isOnlyRequest && atNs >= reply.sentNs && atNs <= reply.sentNs + IN_A_ROW_NS
  return (
    near(traffic.link(to, from)).some((one) => one !== reply && !goesWithReply(one)) ||
    near(traffic.bySender.get(from)).some(mayBeProbe)
  )
}
