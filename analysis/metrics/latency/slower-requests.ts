/**
 * Pairing by time favours the fastest kind of request, which need not be the probe. These tests look for signs of a
 * slower kind.
 */
import { quantile, sum } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { followsTimer } from './background-requests.ts'
import { PAIRS_MIN, ROUND_NS } from './inferred-cycle.ts'
import { type Field, KINDS_MAX, largestGroups, similarSize } from './message-fields.ts'
import { BY_LINK } from './pair-kinds.ts'
import { isUnpaired, type Message, sentBetween, Traffic, type Transfer } from './pair-messages.ts'
import type { ProbeTimer } from './probe-timer.ts'

export const OTHER_REQUESTS =
  'members send several kinds of request, and the probe could be any of them'
export const TWO_SPEEDS =
  'some requests are answered much later than others, and the probe could be either kind'
export const SPLIT_REPLIES =
  'most replies are followed by a late write, so they may be only headers'
export const STRAY_MESSAGES =
  'many messages could not be paired, and could be slower probes and their acks'
const [DELAY_NS_MIN, DELAY_NS_MAX] = [1e6, 1e9]
const LINK_SHARE_MIN = 0.75
const IGNORED_SHARE_MAX = 0.25
const MIRRORED_SHARE_MIN = 0.7

/**
 * Whether many messages are followed by one in the opposite direction after the same delay on most links. Independent
 * timers also give steady delays, but a different one on each link.
 */
export function haveCommonDelay(transfers: readonly Transfer[], countMin: number): boolean {
  const traffic = new Traffic(transfers)
  const { messages } = traffic
  const responses = messages
    .flatMap((one) =>
      traffic.responses(one, DELAY_NS_MAX).map(({ sentNs }) => ({
        delayNs: sentNs - (one.arrivesNs ?? 0),
        link: traffic.link(one.from, one.to),
      })),
    )
    .sort((a, b) => a.delayNs - b.delayNs)
  const linkCount = (some: typeof responses): number => new Set(some.map(({ link }) => link)).size
  const linksMin = LINK_SHARE_MIN * Math.min(linkCount(responses), messages.length / 2)
  const chancePerNs = traffic.chanceResponsesPerNs()
  const firstFrom = (ns: number): number =>
    firstWhere(0, responses.length, (at) => (responses[at]?.delayNs ?? 0) >= ns)
  const widthAt = (delayNs: number): number => DELAY_NS_MIN + delayNs / 100
  for (let delayNs = DELAY_NS_MIN; delayNs < DELAY_NS_MAX; delayNs += widthAt(delayNs) / 2) {
    const near = responses.slice(firstFrom(delayNs), firstFrom(delayNs + widthAt(delayNs)))
    const chance = chancePerNs * widthAt(delayNs)
    if (near.length >= countMin + 3 * chance && linkCount(near) >= linksMin) return true
  }
  return false
}

/**
 * Whether two kinds of unpaired message mirror each other: a member gets about as many of one from each peer as it sends
 * of the other. They may be probes whose acks are too slow or irregular to pair. Gossip at the start does not last.
 */
export function hasUnpairedExchange(
  { messages }: Traffic,
  typeFields: readonly Field[] = [],
): boolean {
  // A type field is chosen for the pairs that it gives, and need not divide the other messages.
  const fields: Field[] = [...typeFields, similarSize(messages), ({ bytes }) => bytes]
  return fields.some((typeOf) => hasMirroredKinds(messages, typeOf))
}

function hasMirroredKinds(messages: readonly Message[], typeOf: Field): boolean {
  const spanOf = (some: readonly Message[]): number =>
    (some.at(-1)?.sentNs ?? 0) - (some[0]?.sentNs ?? 0)
  const kinds = largestGroups(messages, typeOf, KINDS_MAX).filter(
    (kind) =>
      kind.filter(isUnpaired).length >= Math.max(PAIRS_MIN, kind.length / 2) &&
      spanOf(kind) >= spanOf(messages) / 2,
  )
  return kinds
    .filter(followsTimer)
    .some((requests) => kinds.some((replies) => replies !== requests && mirror(requests, replies)))
}

/** Whether each member gets about as many `replies` from each peer as it sends it `requests`. */
export function mirror(requests: readonly Message[], replies: readonly Message[]): boolean {
  const returned = Map.groupBy(replies, BY_LINK.ofReply)
  const counts = [...Map.groupBy(requests, BY_LINK.ofRequest)].map(([link, { length }]) =>
    Math.min(length, returned.get(link)?.length ?? 0),
  )
  return sum(counts) >= MIRRORED_SHARE_MIN * Math.max(requests.length, replies.length)
}

/** Whether most requests are sent together with one to another peer. */
export function areMostlyInRounds(requests: readonly Message[]): boolean {
  const inRounds = requests.filter(({ from, to, sentNs }) =>
    sentBetween(requests, sentNs - ROUND_NS, sentNs + ROUND_NS).some(
      (one) => one.from === from && one.to !== to,
    ),
  )
  return inRounds.length > requests.length / 2
}

/** Whether the first request of each period is answered at another speed than the others, and so is of another kind. */
export function differByPosition(requests: readonly Message[], { periodNs }: ProbeTimer): boolean {
  const [firstNs, laterNs]: [number[], number[]] = [[], []]
  const lastSentNs = new Map<string, number>()
  for (const { from, sentNs, reply } of requests) {
    const isFirst = sentNs - (lastSentNs.get(from) ?? Number.NEGATIVE_INFINITY) > periodNs / 2
    const delaysNs = isFirst ? firstNs : laterNs
    if (reply !== undefined) delaysNs.push(reply.sentNs - sentNs)
    lastSentNs.set(from, sentNs)
  }
  return haveTwoSpeeds(firstNs, laterNs)
}

/** Whether the two most frequent sizes of request are answered at different speeds, and so are of two kinds. */
export function differBySize(requests: readonly Message[]): boolean {
  const [firstNs = [], secondNs = []] = largestGroups(requests, similarSize(requests), 2).map(
    (alike) => alike.flatMap(({ sentNs, reply }) => (reply ? reply.sentNs - sentNs : [])),
  )
  return secondNs.length >= requests.length / 4 && haveTwoSpeeds(firstNs, secondNs)
}

/** Whether running members leave so many of the requests unanswered that those must be of another kind. */
export function areOftenIgnored(traffic: Traffic, requests: readonly Message[]): boolean {
  const ignored = requests.filter((one) => traffic.isIgnored(one, DELAY_NS_MAX))
  return ignored.length > IGNORED_SHARE_MAX * requests.length
}

function haveTwoSpeeds(someNs: number[], othersNs: number[]): boolean {
  if (Math.min(someNs.length, othersNs.length) < PAIRS_MIN) return false
  const isSlower = (a: number[], b: number[]): boolean => quantile(a, 0.4) > 3 * quantile(b, 0.6)
  return isSlower(someNs, othersNs) || isSlower(othersNs, someNs)
}
