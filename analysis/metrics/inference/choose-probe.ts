/** Chooses the kind of request whose response time is the RTT, where members also send others, such as state syncs. */

import { mean, median } from 'simple-statistics'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { followsTimer, gapsOf, randomBesideRotation } from './background-requests.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { SIZE_STEP_MAX, spreadSample } from './message-fields.ts'
import { hasProbeType, isNamedProbe } from './message-names.ts'
import { bytesOf, type Exchange } from './pair-kinds.ts'
import { arrivalOf, type Message, sentBetween, type Traffic } from './pair-messages.ts'

type Rule = (kinds: readonly Exchange[], traffic: Traffic) => readonly Exchange[]

const RELAYED_SHARE_MIN = 0.9
/** The ratios at which two kinds clearly differ. */
const [LARGER, MORE_FREQUENT] = [1.2, 1.8]
const SAMPLE_SIZE = 64

/**
 * Returns one kind, or the forms of one request that take turns on a timer, such as pings with and without gossip.
 * Each rule narrows the kinds down, unless it would leave none.
 */
export function chooseProbe(
  exchanges: readonly Exchange[],
  traffic: Traffic,
  reportedNs: ReadonlySet<number> = new Set(),
): readonly Exchange[] {
  const named: Rule = (kinds) => kinds.filter(hasNamedProbes)
  const reported: Rule = (kinds) =>
    kinds.filter(
      ({ requests }) => requests.filter(({ sentNs }) => reportedNs.has(sentNs)).length >= PAIRS_MIN,
    )
  let kinds = exchanges
  for (const rule of [named, direct, lasting, reported, heartbeats, inRotation, mostFrequent]) {
    const left = rule(kinds, traffic)
    if (left.length > 0) kinds = left
    if (kinds.length === 1 || takeTurns(kinds)) break
  }
  return kinds
}

/**
 * Joins the exchanges of one kind of request, which may have several kinds of reply, or a name or a counter of another length.
 * Such forms are about as large, and either they share one timer, or no member sends both at the same stage of the run.
 */
export function withFormsJoined(exchanges: readonly Exchange[]): Exchange[] {
  const kinds: Exchange[] = []
  for (const exchange of exchanges) {
    const known = kinds.find(
      (one) => one.requests.includes(exchange.requests[0] as Message) || areForms(one, exchange),
    )
    if (known === undefined) kinds.push(exchange)
    else
      kinds[kinds.indexOf(known)] = {
        ...known,
        requests: requestsOf([known, exchange]),
        pairs: [...known.pairs, ...exchange.pairs],
      }
  }
  return kinds
}

function areForms(a: Exchange, b: Exchange): boolean {
  const sizeOf = ({ requests }: Exchange): number => median(requests.map(({ bytes }) => bytes))
  if (!isAbout(sizeOf(a), sizeOf(b)) || hasNamedProbes(a) !== hasNamedProbes(b)) return false
  const senders = new Set(a.requests.map(({ from }) => from))
  if (!b.requests.some(({ from }) => senders.has(from))) return true
  if (Math.abs(sizeOf(a) - sizeOf(b)) > SIZE_STEP_MAX || !haveSimilarDelays([a, b])) return false
  // A sender's own address passes for a type where the packets do not show who sent them.
  if (senders.has(UNKNOWN_MEMBER)) return true
  const inA = new Set(a.requests)
  const bySender = Map.groupBy(requestsOf([a, b]), ({ from }) => from)
  const changesOnce = (sent: readonly Message[]): boolean =>
    sent.filter((one, at) => inA.has(one) !== inA.has(sent[at - 1] ?? one)).length <= 1
  return takeTurns([a, b]) || [...bySender.values()].every(changesOnce)
}

function haveSimilarDelays(kinds: readonly Exchange[]): boolean {
  const delaysNs = kinds.map(({ delayNs }) => delayNs)
  return Math.max(...delaysNs) <= 2 * Math.min(...delaysNs)
}

export function hasTypedProbes({ requests }: Exchange): boolean {
  return spreadSample(requests, SAMPLE_SIZE).some(hasProbeType)
}

export function hasNamedProbes({ requests }: Exchange): boolean {
  const sample = spreadSample(requests, SAMPLE_SIZE)
  return sample.filter(isNamedProbe).length >= sample.length / 8
}

export function requestsOf(kinds: readonly Exchange[]): Message[] {
  return [...new Set(kinds.flatMap(({ requests }) => requests))].sort((a, b) => a.sentNs - b.sentNs)
}

/** A kind with its own timer, however rare, falls between the ticks of the others. */
function takeTurns(kinds: readonly Exchange[]): boolean {
  const requests = requestsOf(kinds)
  if (!followsTimer(requests) || !haveSimilarDelays(kinds)) return false
  const gapsNs = gapsOf(requests)
  const periodNs = median(gapsNs)
  const rarestCount = Math.min(...kinds.map((one) => one.requests.length))
  return gapsNs.filter((gapNs) => gapNs < 0.75 * periodNs).length < rarestCount / 2
}

/** Leaves out ping-reqs, whose recipient asks a third member before it replies, and the kinds that only relays send. */
const direct: Rule = (kinds, traffic) => {
  const relayed = new Set<Message>()
  const withoutPingRequests = kinds.filter((kind) => {
    const others = new Set(requestsOf(kinds.filter((one) => one !== kind)))
    const gapsNs = gapsOf([...others])
    // During a long delay, the recipient sends requests of its own anyway.
    if (gapsNs.length === 0 || kind.delayNs > mean(gapsNs)) return true
    const onward = kind.pairs.flatMap(({ request, reply }) => {
      const sent = sentBetween(
        traffic.bySender.get(request.to) ?? [],
        arrivalOf(request),
        reply.sentNs,
        4,
      )
      return sent.find((one) => one.to !== request.from && others.has(one)) ?? []
    })
    if (onward.length < RELAYED_SHARE_MIN * kind.pairs.length || followsTimer(kind.requests))
      return true
    for (const one of onward) relayed.add(one)
    return false
  })
  return withoutPingRequests.filter(
    ({ pairs }) =>
      pairs.filter(({ request }) => relayed.has(request)).length < RELAYED_SHARE_MIN * pairs.length,
  )
}

/** Joins and acknowledged updates come in episodes, whereas probes go on. */
const lasting: Rule = (kinds) => {
  const spanOf = ({ requests }: Exchange): number =>
    (requests.at(-1)?.sentNs ?? 0) - (requests[0]?.sentNs ?? 0)
  return kinds.filter((one) => spanOf(one) >= Math.max(...kinds.map(spanOf)) / 3)
}

/** Pekko's handshakes can be as frequent as its heartbeats, and are smaller. */
const heartbeats: Rule = (kinds) =>
  kinds.filter(({ requests }) =>
    // Gossip often has a field of that name, but with a number.
    spreadSample(requests, PAIRS_MIN).every(({ transfer }) =>
      /heartbeat(?!\W*\d)/i.test(transfer.content ?? ''),
    ),
  )

/** SWIM probes in rotation. A few random targets can look like that by chance, so a rarer kind must also be smaller. */
const inRotation: Rule = (kinds) => {
  const background = randomBesideRotation(kinds.map(({ requests }) => requests))
  const others = kinds.filter(({ requests }) => !background.includes(requests))
  return kinds.filter(
    (kind) =>
      others.includes(kind) || others.every((one) => isRarer(one, kind) && !isLarger(kind, one)),
  )
}

function isRarer(kind: Exchange, other: Exchange): boolean {
  return MORE_FREQUENT * kind.pairs.length <= other.pairs.length
}

function isLarger(kind: Exchange, other: Exchange): boolean {
  return bytesOf(kind) >= LARGER * bytesOf(other)
}

/** Of kinds that are about as frequent, the smallest is taken, so that chance does not decide. */
const mostFrequent: Rule = (kinds) => {
  const countMax = Math.max(...kinds.map(({ pairs }) => pairs.length))
  const frequent = kinds.filter(({ pairs }) => LARGER * pairs.length >= countMax)
  return frequent.sort((a, b) => bytesOf(a) - bytesOf(b)).slice(0, 1)
}
