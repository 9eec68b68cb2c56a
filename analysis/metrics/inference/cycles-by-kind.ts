/** Infers probe cycles from messages whose kinds can be told apart, by their content or their size. */

import { mean, quantile } from 'simple-statistics'
import { followsTimer, gapsOf, timerTicks } from './background-requests.ts'
import {
  chooseProbe,
  hasNamedProbes,
  hasTypedProbes,
  requestsOf,
  withFormsJoined,
} from './choose-probe.ts'
import { type Exchanges, findExchanges } from './find-exchanges.ts'
import { findRelays } from './find-relays.ts'
import {
  cycleOf,
  type Inference,
  PAIRS_MIN,
  PINGS_UNANSWERED,
  type RoundTrip,
  roundTripsOf,
  UNPROVEN,
  type Vantage,
} from './inferred-cycle.ts'
import { pairLookalikes, type Schedule } from './lookalike-replies.ts'
import {
  contradictsNames,
  isNamedProbe,
  namedAmong,
  namedSides,
  passesOverPings,
} from './message-names.ts'
import { BY_ECHO_ALONE, BY_LINK, BY_PROBER, type Exchange } from './pair-kinds.ts'
import { arrivalOf, isUnpaired, type Message, Traffic, type Transfer } from './pair-messages.ts'
import { onTimer, probeTimer } from './probe-timer.ts'

export type KindInference = {
  readonly inference: Inference
  /** The type of the requests is "ping" or "probe". */
  readonly isTyped: boolean
  /** The messages that are in no pair of any kind. */
  readonly unpaired: readonly Transfer[]
}

/** If fewer of the answered requests keep to a timer, members do not send one probe per period. */
const ON_TIMER_SHARE_MIN = 0.8
/** As a share of the time between a member's requests. Two timers are seldom this close by chance. */
const PROMPT_SHARE_MAX = 1 / 30
const WINDOW_NS_MIN = 2e6
/** A reply that its echo proves is a sample even after a short period, as on a busy machine. */
const LATE_NS_MIN = 1e9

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
  // The order of the types is the same in every run, so it tells kinds of one size apart.
  const typeOf = ({ requests }: Exchange): string => String(found.typeOf(requests[0] as Message))
  const proven = withFormsJoined(
    found.exchanges
      .filter((one) => one.evidence !== 'steady-delay' && !found.contested.has(one))
      .sort((a, b) => (typeOf(a) < typeOf(b) ? -1 : 1)),
  )
  for (const { request, reply } of proven.flatMap(({ pairs }) => pairs)) {
    request.reply = reply
    reply.isReply = true
  }
  const unpaired = traffic.messages.filter(isUnpaired).map(({ transfer }) => transfer)
  const isTyped = proven.some(hasTypedProbes)
  const result = (inference: Inference): KindInference => ({ inference, isTyped, unpaired })
  if (proven.length === 0) return result({ withheld: UNPROVEN })

  const kinds = chooseProbe(proven, traffic, vantage.reportedNs)
  if (traffic.bySender.size === 2 && kinds.some(mayBeInStep)) return result({ withheld: UNPROVEN })
  const isNamed = kinds.some(hasNamedProbes)
  const requests = isNamed ? namedAmong(requestsOf(kinds)) : requestsOf(kinds)
  const timed = new Set(requests)
  const lacksEcho = kinds.some(({ evidence }) => evidence !== 'echo')
  const isMisnamed = lacksEcho ? contradictsNames : passesOverPings
  if (isMisnamed(traffic.messages, isNamed ? requests.filter(isNamedProbe) : requests))
    return result({ withheld: PINGS_UNANSWERED })
  const inference = vantage.hasUnknownSenders
    ? answeredCycles(requests, !lacksEcho)
    : timedCycles(traffic, requests, found, { ...vantage, lacksEcho })
  if ('withheld' in inference) return result(inference)
  const otherKinds = [
    ...proven.filter((one) => !kinds.includes(one)).map(pairsOf),
    roundTripsOf(requestsOf(kinds).filter((one) => !timed.has(one))),
  ].filter(({ length }) => length > 0)
  return result({ ...inference, areRepliesAssumed: lacksEcho, otherKinds })
}

/**
 * The timers and counters of two members keep their distance, so their periodic messages look like requests and slow replies.
 * Names and HTTP calls rule that out. So does an echo, if both members get it, or if only the requests follow a timer.
 */
function mayBeInStep({ requests, pairs, evidence, delayNs }: Exchange): boolean {
  if (namedSides(pairs) === 2 || requests[0]?.transfer.call !== undefined) return false
  const replies = pairs.map(({ reply }) => reply).sort((a, b) => a.sentNs - b.sentNs)
  const isMutual = replies.some(({ to }) => to !== replies[0]?.to)
  const writes = requests.filter(({ sentNs }, at) => sentNs !== requests[at - 1]?.sentNs)
  // The few pairs that chance makes follow no timer either.
  const areOffTimer =
    followsTimer(writes) && !followsTimer(replies) && pairs.length > requests.length / 2
  if (evidence === 'echo' && (isMutual || areOffTimer)) return false
  return delayNs > PROMPT_SHARE_MAX * mean([0, ...gapsOf(writes)])
}

function pairsOf({ pairs }: Exchange): RoundTrip[] {
  return roundTripsOf(pairs.map(({ request }) => request))
}

/** The recipient of a reply is the prober, even if the request's sender is unknown. */
function answeredCycles(requests: readonly Message[], areCertain: boolean): Inference {
  const cycles = requests.flatMap((one) =>
    one.reply ? { ...cycleOf(one, []), prober: one.reply.to } : [],
  )
  const open = requests.filter(isUnpaired).map(({ transfer }) => transfer)
  if (!areCertain) return { cycles, periodNs: null, undecided: open }
  return { cycles, periodNs: null, undecided: [], unanswered: open }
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
  const gapsNs = gapsOf(requests)
  // Given longer, a member sends requests of its own anyway.
  const relayNs = Math.min(windowNs, mean([0, ...gapsNs]) / 16)
  const ofKind = new Set(requests)
  const relays = findRelays(traffic, (one) => ofKind.has(one), relayNs)
  const indirect = new Set([...relays.values()].flat().flatMap((one) => [one.request, one.ping]))
  // A request for another member would come between two ticks, and so leave a short gap.
  const areAllTicks = timerTicks(requests) === gapsNs.length
  const unrelayed = requests.filter((one) => areAllTicks || !indirect.has(one))
  const own = unrelayed.filter(({ from }) => from === (observer ?? from))
  const answered = own.filter(({ reply }) => reply !== undefined)
  const schedule = scheduleOf(own)
  if (schedule === undefined || schedule.periodNs < 2 * usualNs) {
    // Without an echo or a name, a message of the requests' kind may be gossip.
    const all = requests.filter(({ from }) => from === (observer ?? from))
    return answeredCycles(all, !lacksEcho || all.every(isNamedProbe))
  }
  const hasLookalikes = pairLookalikes(traffic, unrelayed, schedule)
  const direct = own.filter(({ isReply }) => !isReply)
  // A reply may have taken the tick of a probe.
  const { periodNs, ticks } = (hasLookalikes && scheduleOf(direct)) || schedule
  const lateNs = lacksEcho ? periodNs : Math.max(periodNs, LATE_NS_MIN)
  const isLate = (one: Message): boolean =>
    one.reply !== undefined && one.reply.sentNs - arrivalOf(one) > lateNs
  const failed = [...ticks].filter((one) => one.reply === undefined || (lacksEcho && isLate(one)))
  const undecided = new Set(
    failed.filter(mayHaveReply(traffic, answered, found, { windowNs, periodNs })),
  )
  const isCertain = (one: Message): boolean =>
    one.reply !== undefined && (!lacksEcho || isNamedProbe(one))
  const cycles = direct
    .filter((one) => !undecided.has(one) && (ticks.has(one) || isCertain(one)))
    .map((request) => {
      const cycle = cycleOf(request, relays.get(request) ?? [])
      return isLate(request) ? { ...cycle, reply: undefined } : cycle
    })
  return { cycles, periodNs, undecided: [...undecided].map(({ transfer }) => transfer) }
}

/** The period, and the request of each tick. Undefined unless members send one request per period. */
function scheduleOf(requests: readonly Message[]): Schedule | undefined {
  const byProber = [...Map.groupBy(requests, ({ from }) => from).values()]
  const timer = probeTimer(byProber.map((sent) => sent.map(({ sentNs }) => sentNs)))
  if (timer === undefined) return undefined
  const ticks = new Set(
    byProber
      .map((sent) => sent.map((message) => ({ message, sentNs: message.sentNs, weight: 0.9 })))
      .flatMap((candidates) => onTimer(candidates, timer))
      .map(({ message }) => message),
  )
  const answered = requests.filter(({ reply }) => reply !== undefined)
  const { length: onTicks } = answered.filter((one) => ticks.has(one))
  return onTicks >= ON_TIMER_SHARE_MIN * answered.length
    ? { periodNs: timer.periodNs, ticks }
    : undefined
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
