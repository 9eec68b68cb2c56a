/**
 * Infers probe cycles from direction, time and size. It is the fallback for messages whose kinds cannot be told apart.
 *
 * 1. A message is paired with one in the opposite direction that follows much sooner than chance would have it.
 * 2. The probe interval is estimated from the pairs, and a member's probes are the messages that keep to it. Of two
 *    kinds of timed request, the one that goes to the peers in rotation is the probe. Telling them apart needs three
 *    members and about ten periods.
 * 3. A failed ping, followed by a message to a third member that at once writes to the target, is an indirect probe.
 */

import { median } from 'simple-statistics'
import { backgroundRequests } from './background-requests.ts'
import { findRelays } from './find-relays.ts'
import { areRepliesEarly, areTimersInPhase } from './in-phase.ts'
import {
  answeredOnly,
  cycleOf,
  type Inference,
  PAIRS_MIN,
  roundTripsOf,
  UNPROVEN,
  type Vantage,
  withOtherKinds,
} from './inferred-cycle.ts'
import { contradictsNames } from './message-names.ts'
import {
  type Message,
  pairMessages,
  replyWindow,
  sentBetween,
  Traffic,
  type Transfer,
} from './pair-messages.ts'
import { onTimer, type ProbeTimer, probeTimer } from './probe-timer.ts'

export const TOO_FEW_MESSAGES = 'too few messages to pair requests with replies'
/** The advice for a run without an RTT, if it only lacked messages. */
export function adviceOnFewMessages(withheld: string | undefined): string | undefined {
  if (withheld !== TOO_FEW_MESSAGES) return undefined
  return 'For more messages, raise --duration or --nodes, or shorten the probe interval.'
}

const NO_REPLIES =
  'no prompt replies were found: members only gossip or send heartbeats, or are overloaded'
const IN_PHASE = "replies cannot be told apart from messages on the members' own timers"
const AMBIGUOUS = 'requests cannot be told apart from one-way gossip or heartbeats'

/** Heartbeats have no round trip that an adapter could time. */
export function seemsOneWay(withheld: string): boolean {
  return [NO_REPLIES, IN_PHASE, AMBIGUOUS].includes(withheld)
}

/** A message counts as a request if its `requestScore` is at least this share of the p95 score of answered messages. */
const REQUEST_LIKENESS = 0.6
/** The weight of a message that was paired as a reply, but could be a probe that was sent at the same moment. */
const MISTAKEN_WEIGHT = 0.3
/** If more requests fit no pair although messages come back, the other pairs may be late acks that follow a later ping. */
const UNDECIDED_SHARE_MAX = 0.2

export function cyclesByTime(transfers: readonly Transfer[], vantage: Vantage = {}): Inference {
  const { observer } = vantage
  if (transfers.length < 2 * PAIRS_MIN) return { withheld: TOO_FEW_MESSAGES }
  const traffic = new Traffic(transfers)
  const window = replyWindow(traffic)
  if (window === undefined) return { withheld: NO_REPLIES }
  const { windowNs } = window
  pairMessages(traffic, window)
  const background = backgroundRequests(traffic.messages)
  if (background.length > 0) {
    const setAside = new Set(
      background.flat().flatMap((one) => [one.transfer, one.reply?.transfer]),
    )
    const foreground = transfers.filter((one) => !setAside.has(one))
    const inference = cyclesByTime(foreground, vantage)
    if ('cycles' in inference && inference.periodNs !== null)
      return withOtherKinds(inference, background.map(roundTripsOf))
  }
  const paired = traffic.messages.filter(({ reply }) => reply !== undefined)
  const scores = paired.map(({ requestScore }) => requestScore).sort((a, b) => a - b)
  const clearScore = scores[Math.floor(0.95 * scores.length)] ?? 1
  const likeness = ({ requestScore }: Message): number => Math.min(1, requestScore / clearScore)
  const isRequest = (one: Message): boolean => !one.isReply && likeness(one) >= REQUEST_LIKENESS
  const relays = findRelays(traffic, isRequest, windowNs)
  const indirect = new Set([...relays.values()].flat().flatMap((one) => [one.request, one.ping]))
  const isDirect = (one: Message): boolean => isRequest(one) && !indirect.has(one)
  const answered = paired.filter(isDirect)
  if (answered.length < PAIRS_MIN) {
    return { withheld: transfers.length < 6 * PAIRS_MIN ? TOO_FEW_MESSAGES : NO_REPLIES }
  }
  const timesNs = sendTimes(answered, windowNs, observer)
  const timer = probeTimer(timesNs)
  if (timer === undefined) return { withheld: TOO_FEW_MESSAGES }

  const ticks = probesOf(traffic, timer, (one) => {
    if (one.isReply)
      return unpairedResponse(traffic, one, windowNs) === undefined ? 0 : MISTAKEN_WEIGHT
    return weightOf(one, likeness(one) * (indirect.has(one) ? 0.1 : 1))
  })
  const isFromObserver = ({ from }: Message): boolean => from === (observer ?? from)
  const onTicks = ticks.filter((one) => one.reply && isDirect(one) && isFromObserver(one))
  const periodicShare = onTicks.length / answered.filter(isFromObserver).length
  // If requests do not follow a timer, inference is reliable only when there is little one-way traffic that could be
  // mistaken for requests.
  const receipts = receiptsOf(traffic, windowNs)
  const arrived = traffic.messages.filter(({ arrivesNs }) => arrivesNs !== null)
  const oneWayShare =
    arrived.filter((one) => !one.reply && !one.isReply && !receipts.has(one)).length /
    arrived.length
  const isOnePerTick =
    ticks.filter(isFromObserver).length >= 0.8 * answered.filter(isFromObserver).length
  const isOnTimer = (isOnePerTick && periodicShare >= 0.6) || clearScore < 0.8 || oneWayShare > 0.2
  if (isOnTimer && periodicShare < 0.6) return { withheld: AMBIGUOUS }
  const allRequests = isOnTimer
    ? withCrossingsUndone(traffic, ticks, windowNs)
    : withoutSlowReplies(traffic.messages.filter((one) => isDirect(one) && !receipts.has(one)))
  const requests = allRequests.filter(isFromObserver)
  const delivered = requests.filter(({ arrivesNs }) => arrivesNs !== null)
  const promptlyAnswered = delivered.filter(({ reply }) => reply !== undefined)
  if (promptlyAnswered.length < Math.max(PAIRS_MIN, delivered.length / 2))
    return { withheld: AMBIGUOUS }
  const pairs = observer === undefined ? promptlyAnswered : answered
  if (
    // Two timers keep their distance as steadily as a slow reply does.
    (traffic.bySender.size === 2 && !observer && window.typicalNs > timer.periodNs / 16) ||
    areRepliesEarly(traffic, delivered, windowNs) ||
    areTimersInPhase(traffic, pairs, { ...timer, isOnTimer, observer })
  ) {
    return { withheld: IN_PHASE }
  }
  const replyScoreMin = median(promptlyAnswered.flatMap(({ reply }) => reply?.replyScore ?? [])) / 3
  pairLateReplies(traffic, requests, timer.periodNs * (isOnTimer ? 0.9 : 0.5), replyScoreMin)
  if (contradictsNames(traffic.messages, requests)) return { withheld: AMBIGUOUS }
  // Of several requests at one tick, an answered one passes for the probe, which hides the loss of the others.
  if (isOnTimer && !observer && timesNs.flat().length < 0.9 * answered.length)
    return answeredOnly([roundTripsOf([...new Set([...requests, ...answered])])])
  const unanswered = requests.filter((one) => one.reply === undefined && !relays.has(one))
  // Two requests that cross, and are both lost, look like a pair. Only the size of its reply is unusual.
  const crossed = requests.flatMap((one) =>
    one.reply && one.reply.replyScore < replyScoreMin && likeness(one.reply) >= REQUEST_LIKENESS
      ? [one, one.reply]
      : [],
  )
  const mispaired = unanswered.filter(mayBeMispaired(traffic, requests, timer.periodNs))
  const undecided = new Set([...mispaired, ...crossed])
  if (undecided.size > UNDECIDED_SHARE_MAX * requests.length) return { withheld: UNPROVEN }
  return {
    undecided: [...undecided].map(({ transfer }) => transfer),
    cycles: requests
      .filter((one) => !undecided.has(one) && (one.reply !== undefined || isOnTimer))
      .map((request) => cycleOf(request, relays.get(request) ?? [])),
    periodNs: isOnTimer ? timer.periodNs : null,
    areRepliesAssumed: true,
  }
}

/**
 * Returns a test of whether a request may only seem unanswered. Its reply may have been taken for another message, or it
 * may itself be a reply. A target that falls silent shows a failure, unless its last message has only just arrived.
 */
function mayBeMispaired(
  traffic: Traffic,
  requests: readonly Message[],
  periodNs: number,
): (request: Message) => boolean {
  const replySizes = new Set(requests.map(({ reply }) => reply?.bytes))
  const requestSizes = new Set(requests.filter(({ reply }) => reply).map(({ bytes }) => bytes))
  const slowestNs = Math.max(
    ...requests.map(({ sentNs, reply }) => (reply?.sentNs ?? sentNs) - sentNs),
  )
  const endNs = traffic.messages.at(-1)?.sentNs ?? 0
  return (request) => {
    const { from, to, sentNs, arrivesNs, bytes } = request
    if (arrivesNs === null) return false
    const isSilent = arrivesNs + periodNs <= endNs && traffic.isSilent(to, arrivesNs, periodNs)
    const leadNs = isSilent ? Math.min(periodNs, 2 * slowestNs) : periodNs
    const before = sentBetween(traffic.link(to, from), sentNs - leadNs, sentNs, 1)
    const mayBeReply = before.length > 0 && (replySizes.has(bytes) || !requestSizes.has(bytes))
    return (
      mayBeReply ||
      traffic.responses(request, 0.9 * periodNs).some((one) => replySizes.has(one.bytes))
    )
  }
}

/** The times at which each member sent requests. Requests that are sent together count once. */
function sendTimes(requests: readonly Message[], windowNs: number, observer?: string): number[][] {
  const togetherNs = Math.min(windowNs, 5e6)
  return [...Map.groupBy(requests, ({ from }) => from)]
    .filter(([member]) => member === (observer ?? member))
    .map(([, memberRequests]) => memberRequests.map(({ sentNs }) => sentNs))
    .map((times) =>
      times.filter((atNs, at) => at === 0 || atNs - (times[at - 1] ?? 0) > togetherNs),
    )
}

/** The final messages of three-way handshakes (request, reply, acknowledgement). */
function receiptsOf(traffic: Traffic, windowNs: number): Set<Message> {
  const replies = traffic.messages.filter(({ isReply }) => isReply)
  const next = replies.flatMap((reply) => traffic.responses(reply, 4 * windowNs).slice(0, 1))
  return new Set(next.filter(({ reply }) => reply === undefined))
}

/**
 * Removes false requests. In a three-way handshake, a reply that missed the reply window is mistaken for a request and
 * paired with the third message. It can be recognized because its size is typical of replies.
 */
function withoutSlowReplies(requests: readonly Message[]): Message[] {
  const scores = requests.map(({ replyScore }) => replyScore).sort((a, b) => a - b)
  const usualScore = scores[scores.length >> 1] ?? 0
  return requests.filter(({ replyScore }) => replyScore < Math.max(0.6, usualScore + 0.4))
}

/**
 * A message's weight as a probe candidate. An unanswered message gets a low weight, so that it is selected as a probe
 * only if the timer was due at that time.
 */
function weightOf({ reply, arrivesNs }: Message, likeness: number): number {
  if (reply !== undefined) return 0.15 + 0.85 * likeness
  if (likeness < 0.05) return 0
  return 0.03 + 0.4 * likeness + (arrivesNs === null ? 0.02 : 0)
}

function probesOf(traffic: Traffic, timer: ProbeTimer, weigh: (one: Message) => number): Message[] {
  return [...traffic.bySender.values()]
    .flatMap((sent) => {
      const candidates = sent
        .map((message) => ({ message, sentNs: message.sentNs, weight: weigh(message) }))
        .filter(({ weight }) => weight > 0)
      return onTimer(candidates, timer).map(({ message }) => message)
    })
    .sort((a, b) => a.sentNs - b.sentNs)
}

function unpairedResponse(
  traffic: Traffic,
  message: Message,
  windowNs: number,
): Message | undefined {
  return traffic.responses(message, windowNs).find(({ isReply }) => !isReply)
}

/**
 * Corrects the pairing of crossed pings. When two members ping each other at the same time, the sequence ping, ping,
 * ack, ack looks like two request-reply pairs that the first member started. The timer shows that the second ping was a
 * scheduled probe, so it is paired with the first ack instead.
 */
function withCrossingsUndone(
  traffic: Traffic,
  ticks: readonly Message[],
  windowNs: number,
): Message[] {
  const requests = new Set(ticks)
  for (const probe of ticks.filter(({ isReply }) => isReply)) {
    const ack = unpairedResponse(traffic, probe, windowNs)
    const first = traffic.link(probe.to, probe.from).find(({ reply }) => reply === probe)
    if (ack === undefined || first === undefined) {
      requests.delete(probe)
      continue
    }
    first.reply = ack.reply
    Object.assign(probe, { isReply: false, reply: ack })
    Object.assign(ack, { isReply: true, reply: undefined })
    if (requests.delete(ack)) requests.add(first)
  }
  return [...requests].sort((a, b) => a.sentNs - b.sentNs)
}

/**
 * Pairs unanswered requests with later unpaired messages whose size is typical of replies. Without these slow replies,
 * the tail of the RTT distribution would be missing.
 */
function pairLateReplies(
  traffic: Traffic,
  requests: readonly Message[],
  withinNs: number,
  scoreMin: number,
): void {
  const knownRequests = new Set(requests)
  for (const request of requests) {
    if (request.reply !== undefined) continue
    request.reply = traffic
      .responses(request, withinNs)
      .find((one) => !one.isReply && !knownRequests.has(one) && one.replyScore >= scoreMin)
    if (request.reply !== undefined) request.reply.isReply = true
  }
}
