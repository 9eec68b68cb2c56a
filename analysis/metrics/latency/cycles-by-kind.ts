/** Infers probe cycles from messages whose kinds can be told apart, by their content or their size. */

import { quantile } from 'simple-statistics'
import { followsTimer } from './background-requests.ts'
import { chooseProbe, hasNamedProbes, hasTypedProbes, requestsOf } from './choose-probe.ts'
import { type Exchanges, findExchanges } from './find-exchanges.ts'
import { findRelays } from './find-relays.ts'
import {
  cycleOf,
  type Inference,
  PAIRS_MIN,
  type RoundTrip,
  roundTripsOf,
  type Vantage,
} from './inferred-cycle.ts'
import { contradictsNames, isNamedProbe } from './message-names.ts'
import { undecidedBetween, withheldForUnpaired, withOtherKinds } from './other-kinds.ts'
import { mayAnswerEarlierRequests, withInheritedReply } from './outstanding-requests.ts'
import { arrivalOf, BY_ECHO_ALONE, BY_LINK, BY_PROBER, type Exchange } from './pair-kinds.ts'
import { isUnpaired, type Message, Traffic, type Transfer } from './pair-messages.ts'
import { onTimer, probeTimer } from './probe-timer.ts'
import { hasSteadierPairing, UNPROVEN, withSkippedReply, withSpareReply } from './rival-pairings.ts'
import {
  areOftenIgnored,
  differBySize,
  hasUnpairedExchange,
  OTHER_REQUESTS,
} from './slower-requests.ts'

export type KindInference = {
  readonly inference: Inference
  /** The type of the requests is "ping" or "probe". */
  readonly isTyped: boolean
  /** The messages that are in no pair of any kind. */
  readonly unpaired: readonly Transfer[]
}

const PINGS_UNANSWERED = 'the pings could not be paired with their acks'
/** If fewer of the answered requests keep to a timer, members do not send one probe per period. */
const ON_TIMER_SHARE_MIN = 0.8
const NAMED_SHARE_MIN = 0.75
const WINDOW_NS_MIN = 2e6

/** Undefined if no kind of message answers another. */
export function cyclesByKind(
  transfers: readonly Transfer[],
  vantage: Vantage,
): KindInference | undefined {
  const traffic = new Traffic(transfers)
  const found = findExchanges(
    traffic,
    vantage.hasUnknownSenders ? [BY_PROBER, BY_ECHO_ALONE] : [BY_LINK],
  )
  if (found === undefined) return undefined
  for (const { request, reply } of found.exchanges.flatMap(({ pairs }) => pairs)) {
    request.reply = reply
    reply.isReply = true
  }
  const unpaired = traffic.messages.filter(isUnpaired).map(({ transfer }) => transfer)
  const isNamed = found.exchanges.some(hasNamedProbes)
  const isTyped = found.exchanges.some(hasTypedProbes)
  const result = (inference: Inference): KindInference => ({ inference, isTyped, unpaired })
  const { kinds, isOneKind, passedOver } = chooseProbe(found.exchanges, traffic)
  const isUnproven = (one: Exchange): boolean =>
    one.evidence === 'steady-delay' || found.contested.has(one)
  if (kinds.every(isUnproven)) return result({ withheld: UNPROVEN })
  // The delay of a pairing that may be wrong is no figure to quote.
  if (!isOneKind && kinds.some(isUnproven))
    return result({ withheld: OTHER_REQUESTS, hasStrays: true })
  if (!isOneKind) return result(undecidedBetween(kinds.map(pairsOf)))

  const requests = requestsOf(kinds).filter((one) => !isNamed || isNamedProbe(one))
  if (contradictsNames(traffic.messages, requests)) return result({ withheld: PINGS_UNANSWERED })
  if (!isTyped && hasUnpairedExchange(traffic, [found.typeOf]))
    return result(withheldForUnpaired(OTHER_REQUESTS, requests, traffic))
  const timed = requests.filter(({ from }) => from === (vantage.observer ?? from))
  const lacksEcho = kinds.some(({ evidence }) => evidence !== 'echo')
  const isEchoWeak = kinds.some((one) => one.isEchoWeak)
  if (
    (lacksEcho || isEchoWeak) &&
    mayAnswerEarlierRequests(traffic, timed, vantage.isExcerpt === true)
  )
    return result({ withheld: UNPROVEN })
  if (lacksEcho) {
    // A name that is not the type must not drop many requests of the same kind unseen.
    if (!isTyped && requests.length < NAMED_SHARE_MIN * requestsOf(kinds).length)
      return result({ withheld: OTHER_REQUESTS })
    if (
      !isNamed &&
      !followsTimer(timed) &&
      (differBySize(timed) || areOftenIgnored(traffic, timed))
    )
      return result({ withheld: OTHER_REQUESTS })
    const doubtful = withSpareReply(traffic, requests, found.typeOf)
    if (doubtful.length > requests.length / 2 || hasSteadierPairing(requests))
      return result({ withheld: UNPROVEN })
    doubtful.push(...withInheritedReply(traffic, timed))
    for (const request of doubtful) request.reply = undefined
  }
  const inference = vantage.hasUnknownSenders
    ? answeredCycles(requests)
    : timedCycles(traffic, requests, found, { ...vantage, lacksEcho })
  if ('withheld' in inference) return result(inference)
  const unanswered = [...timed, ...requestsOf(passedOver)].filter(isUnpaired)
  const mayBeShifted = (kind: Exchange): boolean =>
    kind.evidence !== 'echo' &&
    mayAnswerEarlierRequests(traffic, kind.requests, vantage.isExcerpt === true)
  const qualified: Inference = {
    ...inference,
    unanswered: unanswered.map(({ transfer }) => transfer),
    ...(lacksEcho && { areRepliesAssumed: true }),
    ...(isEchoWeak && { isEchoWeak }),
    ...(passedOver.some(mayBeShifted) && { hasUnaccounted: true }),
  }
  const nested = isTyped || inference.periodNs !== null ? [] : exchangesAmong(timed)
  return result(withOtherKinds(qualified, [...passedOver.map(pairsOf), ...nested]))
}

/** A reliable transport sends a receipt for every message. Pings and acks then both look like requests, but one echoes the other. */
function exchangesAmong(requests: readonly Message[]): RoundTrip[][] {
  const traffic = new Traffic(requests.map(({ transfer }) => transfer))
  return (findExchanges(traffic, [BY_LINK])?.exchanges ?? [])
    .filter(({ evidence }) => evidence === 'echo')
    .map(({ pairs }) =>
      pairs
        .map(({ request, reply }) => ({ request: request.transfer, reply: reply.transfer }))
        .sort((a, b) => a.request.sentNs - b.request.sentNs),
    )
}

function pairsOf({ pairs }: Exchange): RoundTrip[] {
  return roundTripsOf(pairs.map(({ request }) => request))
}

/** The recipient of a reply is the prober, even if the request's sender is unknown. */
function answeredCycles(requests: readonly Message[]): Inference {
  const cycles = requests.flatMap((one) =>
    one.reply ? { ...cycleOf(one, []), prober: one.reply.to } : [],
  )
  return { cycles, periodNs: null, undecided: [] }
}

/** Adds the indirect probes and timeouts, if each member sends one of `requests` per period. */
function timedCycles(
  traffic: Traffic,
  requests: readonly Message[],
  found: Exchanges,
  { observer, lacksEcho }: Vantage & { readonly lacksEcho: boolean },
): Inference {
  const delaysNs = requests.flatMap((one) => (one.reply ? one.reply.sentNs - arrivalOf(one) : []))
  if (delaysNs.length < PAIRS_MIN) return { withheld: PINGS_UNANSWERED }
  const usualNs = quantile(delaysNs, 0.75)
  const windowNs = Math.max(WINDOW_NS_MIN, 4 * usualNs)
  const ofKind = new Set(requests)
  const relays = findRelays(traffic, (one) => ofKind.has(one), windowNs)
  const indirect = new Set([...relays.values()].flat().flatMap((one) => [one.request, one.ping]))
  const direct = requests.filter((one) => !indirect.has(one) && one.from === (observer ?? one.from))
  const answered = direct.filter(({ reply }) => reply !== undefined)
  const byProber = [...Map.groupBy(direct, ({ from }) => from).values()]
  const timer = probeTimer(byProber.map((sent) => sent.map(({ sentNs }) => sentNs)))
  if (timer === undefined || timer.periodNs < 2 * usualNs) return answeredCycles(answered)
  const ticks = new Set(
    byProber
      .flatMap((sent) =>
        onTimer(
          sent.map((message) => ({ message, sentNs: message.sentNs, weight: 0.9 })),
          timer,
        ),
      )
      .map(({ message }) => message),
  )
  if (answered.filter((one) => ticks.has(one)).length < ON_TIMER_SHARE_MIN * answered.length)
    return answeredCycles(answered)
  const { periodNs } = timer
  const isLate = (one: Message): boolean =>
    one.reply !== undefined && one.reply.sentNs - arrivalOf(one) > periodNs
  const failed = [...ticks].filter((one) => one.reply === undefined || (lacksEcho && isLate(one)))
  const undecided = new Set([
    ...failed.filter(mayHaveReply(traffic, answered, found, { windowNs, periodNs })),
    ...(lacksEcho ? withSkippedReply(traffic, answered, periodNs) : []),
  ])
  const cycles = direct
    .filter((one) => !undecided.has(one) && (ticks.has(one) || (one.reply && isNamedProbe(one))))
    .map((request) => {
      const cycle = cycleOf(request, relays.get(request) ?? [])
      return isLate(request) ? { ...cycle, reply: undefined } : cycle
    })
  return { cycles, periodNs, undecided: [...undecided].map(({ transfer }) => transfer) }
}

/**
 * Returns a test of whether an unpaired message from the target may be a request's reply in another form, such as an ack
 * that is packed together with gossip. Only a frequent kind of one-way message that does not follow promptly is ruled out.
 */
function mayHaveReply(
  traffic: Traffic,
  answered: readonly Message[],
  { typeOf }: Exchanges,
  { windowNs, periodNs }: { readonly windowNs: number; readonly periodNs: number },
): (request: Message) => boolean {
  const unpairedByType = Map.groupBy(traffic.messages.filter(isUnpaired), typeOf)
  const acks = new Set(answered.flatMap(({ reply }) => reply ?? []))
  const replyTypes = new Set([...acks].map(typeOf))
  const isGossip = (one: Message): boolean =>
    !replyTypes.has(typeOf(one)) &&
    (unpairedByType.get(typeOf(one))?.length ?? 0) >= answered.length / 2
  return (request) =>
    traffic
      .responses(request, periodNs)
      .filter((one) =>
        replyTypes.has(typeOf(one))
          ? !acks.has(one)
          : isUnpaired(one) && typeOf(one) !== typeOf(request),
      )
      .some((one) => one.sentNs - arrivalOf(request) <= windowNs || !isGossip(one))
}
