/**
 * Looks for a slow kind of request that was not recognized as a kind. A probe that is rare, slow and of varying size
 * escapes both methods of pairing, but its acks still follow within some range of delays more often than chance explains.
 */
import { mean, standardDeviation, sum } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { followsTimer, gapsBetweenSends, gapsOf } from './background-requests.ts'
import { PAIRS_MIN, ROUND_NS, type RoundTrip, responseNs, spanOf } from './inferred-cycle.ts'
import { burstOf } from './other-roles.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

const [DELAY_NS_MIN, DELAY_NS_MAX] = [1e5, 1e9]
/** The ratio between the ends of the narrowest range. */
const STEP = 1.02
/** The widths of the ranges that are tried, in steps. */
const WIDTHS = [2, 4, 8, 16, 32, 64, 128]
/** A range needs this many times the responses that chance would put in it. */
const CHANCE_FACTOR = 2
/** Only the most promising ranges are paired, which bounds the work. */
const RANGES_MAX = 24
const LINK_SHARE_MIN = 0.75
/**
 * The coefficient of variation of the time between requests. It is 1 for random events, such as indirect probes after a loss,
 * and at least 0.7 for a random minority of periodic requests.
 */
const VARIATION_MAX = { ofLeftovers: 0.6, ofSlowRequests: 0.3 }
/** By chance, the variation of n random gaps is at most about this much, divided by √n, below 1. */
const VARIATION_ERROR = 2.2
/** An ack that takes half a period precedes the next ping by as much, but only some of those pings go to its sender. */
const BOTH_ROLES_SHARE_MAX = 0.5
/** If more messages are sent alone, leaving out the others reveals nothing. */
const ALONE_SHARE_MAX = 0.75
const CONTESTED_SHARE_MAX = 0.25
const RARER = 1.5

export type Limits = {
  readonly delayNsMin: number
  /** Probes go on, unlike joins and the gossip about a change. */
  readonly spanNsMin: number
}

/** The round trips of a regular exchange among messages that are in no pair, in the order of sending. */
export function leftoverExchange(
  transfers: readonly Transfer[],
  limits: Limits,
): RoundTrip[] | undefined {
  const traffic = new Traffic(transfers)
  // Gossip to several peers at once adds so many chance responses that it can hide the exchange.
  const alone = traffic.messages.flatMap((one) =>
    burstOf(traffic, one).length === 1 ? one.transfer : [],
  )
  const withoutGossip =
    alone.length < ALONE_SHARE_MAX * transfers.length
      ? regularExchange(new Traffic(alone), limits)
      : undefined
  const found = withoutGossip ?? regularExchange(traffic, limits)
  return found && !areRepliesBroadcast(found, traffic) ? found : undefined
}

/** A member that passes on an update seems to answer it, but sends the same bytes to other peers too. */
export function areRepliesBroadcast(pairs: readonly RoundTrip[], { bySender }: Traffic): boolean {
  const broadcast = pairs.filter(({ reply: { from, to, sentNs, content } }) =>
    sentBetween(bySender.get(from) ?? [], sentNs - ROUND_NS, sentNs + ROUND_NS).some(
      (one) => one.to !== to && one.transfer.content === content,
    ),
  )
  // Acks that echo nothing are all the same, whereas updates change.
  const contents = new Set(broadcast.map(({ reply }) => reply.content))
  return broadcast.length > pairs.length / 2 && contents.size > bySender.size
}

function regularExchange(
  traffic: Traffic,
  { delayNsMin, spanNsMin }: Limits,
): RoundTrip[] | undefined {
  const { messages } = traffic
  const candidates = messages
    .flatMap((one) =>
      traffic
        .responses(one, DELAY_NS_MAX)
        .map(({ transfer }) => ({ request: one.transfer, reply: transfer })),
    )
    .sort((a, b) => responseNs(a) - responseNs(b))
  const chancePerNs = traffic.chanceResponsesPerNs()
  const linkCount = countLinks(candidates)
  for (const range of promisingRanges(candidates, chancePerNs, delayNsMin)) {
    const inRange = candidates.slice(range.first, range.end)
    if (playBothRoles(inRange)) continue
    const pairs = withoutSharedMessages(inRange)
    if (
      spanOf(pairs) >= spanNsMin &&
      isOnMostLinks(pairs, linkCount) &&
      isRegular(pairs, VARIATION_MAX.ofLeftovers)
    )
      return pairs
  }
  return undefined
}

/** The slow ones among the `timed` round trips, if they keep a timer of their own, and so are of another kind. */
export function mixedInExchange(
  timed: readonly RoundTrip[],
  { delayNsMin, spanNsMin }: Limits,
): RoundTrip[] | undefined {
  const slow = timed.filter((one) => responseNs(one) >= delayNsMin)
  const [slowGapsNs, allGapsNs] = [gapsBetweenRounds(slow), gapsBetweenRounds(timed)]
  // One request of every round may be slow merely because of its place in the round.
  const isRarer = RARER * slowGapsNs.length < allGapsNs.length
  const isKind =
    isRarer &&
    spanOf(slow) >= spanNsMin &&
    isOnMostLinks(slow, countLinks(timed)) &&
    isRegular(slow, VARIATION_MAX.ofSlowRequests)
  return isKind ? slow : undefined
}

/**
 * With only two members, every timer gives a steady delay, so no range of delays stands out. One-way gossip keeps to one
 * timer in each member, whereas its requests and its replies make two series.
 */
export function mayHideExchange(unpaired: readonly Transfer[], { spanNsMin }: Limits): boolean {
  const senders = [...new Traffic(unpaired).bySender.values()]
  const isMoreThanGossip = (sent: readonly Transfer[]): boolean => {
    const gapsNs = gapsOf(sent)
    const isLasting = gapsNs.length >= 2 * PAIRS_MIN && sum(gapsNs) >= spanNsMin
    return isLasting && !followsTimer(sent)
  }
  return senders.some(isMoreThanGossip)
}

/** Whether many of the pairs have a second possible reply nearby, and so may not have their true delay. */
export function areContested(pairs: readonly RoundTrip[], unpaired: readonly Transfer[]): boolean {
  const traffic = new Traffic(unpaired)
  const contested = pairs.filter((pair) => {
    const { request, reply } = pair
    const marginNs = Math.max(ROUND_NS, responseNs(pair))
    const returned = traffic.link(reply.from, reply.to)
    return sentBetween(returned, request.sentNs - marginNs, reply.sentNs + marginNs).length > 1
  })
  return contested.length > CONTESTED_SHARE_MAX * pairs.length
}

type Range = { readonly first: number; readonly end: number; readonly excess: number }

/** `candidates` are sorted by their delay. The range with the most responses beyond chance comes first. */
function promisingRanges(
  candidates: readonly RoundTrip[],
  chancePerNs: number,
  delayNsMin: number,
): Range[] {
  const firstFrom = (ns: number): number =>
    firstWhere(0, candidates.length, (at) => responseNs(candidates[at] as RoundTrip) >= ns)
  const ranges: Range[] = []
  for (const width of WIDTHS) {
    const ratio = STEP ** width
    for (
      let lowNs = Math.max(DELAY_NS_MIN, delayNsMin);
      lowNs < DELAY_NS_MAX;
      lowNs *= Math.sqrt(ratio)
    ) {
      const [first, end] = [firstFrom(lowNs), firstFrom(ratio * lowNs)]
      const excess = end - first - CHANCE_FACTOR * chancePerNs * (ratio - 1) * lowNs
      if (excess >= PAIRS_MIN) ranges.push({ first, end, excess })
    }
  }
  return ranges.sort((a, b) => b.excess - a.excess).slice(0, RANGES_MAX)
}

/** With gossip on timers in phase, each message both follows one period after another and precedes a third. */
function playBothRoles(candidates: readonly RoundTrip[]): boolean {
  const requests = new Set(candidates.map(({ request }) => request))
  const inBoth = candidates.filter(({ reply }) => requests.has(reply))
  return inBoth.length > BOTH_ROLES_SHARE_MAX * candidates.length
}

function withoutSharedMessages(candidates: readonly RoundTrip[]): RoundTrip[] {
  const used = new Set<Transfer>()
  const pairs: RoundTrip[] = []
  for (const pair of candidates.toSorted((a, b) => a.request.sentNs - b.request.sentNs)) {
    if (used.has(pair.request) || used.has(pair.reply)) continue
    used.add(pair.request).add(pair.reply)
    pairs.push(pair)
  }
  return pairs
}

/** Independent timers also give steady delays, but a different one on each link. */
function isOnMostLinks(pairs: readonly RoundTrip[], linkCount: number): boolean {
  const reachedAtRandom = linkCount * (1 - Math.exp(-pairs.length / linkCount))
  return countLinks(pairs) >= LINK_SHARE_MIN * reachedAtRandom
}

function countLinks(pairs: readonly RoundTrip[]): number {
  return new Set(pairs.map(({ request }) => `${request.from} ${request.to}`)).size
}

function isRegular(pairs: readonly RoundTrip[], variationMax: number): boolean {
  const gapsNs = gapsBetweenRounds(pairs)
  if (gapsNs.length < PAIRS_MIN) return false
  const limit = Math.min(variationMax, 1 - VARIATION_ERROR / Math.sqrt(gapsNs.length))
  return standardDeviation(gapsNs) <= limit * mean(gapsNs)
}

export function gapsBetweenRounds(pairs: readonly RoundTrip[]): number[] {
  return gapsBetweenSends(pairs.map(({ request }) => request))
}
