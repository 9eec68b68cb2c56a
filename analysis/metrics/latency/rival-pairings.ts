/** If replies echo nothing, only their order links them to requests. These checks find where that order misleads. */
import { mean, median } from 'simple-statistics'
import { followsTimer } from './background-requests.ts'
import { type Cycles, PAIRS_MIN, ROUND_NS, requestsWithoutReply } from './inferred-cycle.ts'
import { isNamedProbe } from './message-names.ts'
import { BY_LINK } from './pair-kinds.ts'
import { type Message, sentBetween, Traffic, type Transfer } from './pair-messages.ts'

export const UNPROVEN = 'replies echo nothing of their requests, and could belong to more than one'
/** A pairing is steadier if its delays have at most this share of the other's spread. */
const STEADIER = 0.8
/** The other delays are outliers, such as stalls. */
const USUAL_SHARE = 0.8
/** By how many requests a reply may be late. */
const SHIFTS = [1, 2, 3, 4]
const OMITTED_SHARE_MAX = 0.4

type Times = { readonly requestNs: number; readonly replyNs: number }

/**
 * Whether the messages fit a much longer delay better. An ack that comes just after the next ping seems to answer that
 * ping, and one that comes just before it seems to be answered by it. Such a false delay includes the jitter of the
 * prober's timer, so it varies more than the true one.
 */
export function hasSteadierPairing(requests: readonly Message[]): boolean {
  const links = [...Map.groupBy(requests, BY_LINK.ofRequest).values()]
  const replies = requests.flatMap(({ reply }) => reply ?? [])
  const areReversed =
    doRepliesKeepTime(links.map(timesOf)) || (haveOwnTimer(replies) && !followsTimer(requests))
  if (areReversed && !requests.some(isNamedProbe)) return true
  return rivalSpreads(links, 2 * PAIRS_MIN).some(({ ownNs, rivalNs }) => rivalNs < STEADIER * ownNs)
}

/** Whether every such longer delay fits clearly worse. Each link has the requests from one member to another. */
export function isSteadiestPairing(links: readonly (readonly Message[])[]): boolean {
  // A few false pairs break up the fixed interval, so the steadier half of the delays must show it too.
  const spreads = [USUAL_SHARE, 0.5].flatMap((share) => rivalSpreads(links, PAIRS_MIN / 2, share))
  return spreads.length > 0 && spreads.every(({ ownNs, rivalNs }) => ownNs < STEADIER * rivalNs)
}

/** The spread of the delays in each other pairing that has `countMin` pairs, beside that of the pairs that it replaces. */
function rivalSpreads(
  requestsByLink: readonly (readonly Message[])[],
  countMin: number,
  share = USUAL_SHARE,
): { readonly ownNs: number; readonly rivalNs: number }[] {
  const links = requestsByLink.map(timesOf)
  const directions = requestsByLink.flat().some(isNamedProbe) ? [forward] : [forward, reversed]
  return SHIFTS.flatMap((shift) => {
    const ownDelaysNs = links.flatMap((link) => link.slice(shift).map((one) => forward(one, one)))
    // Each further shift is another chance for a coincidence, and so needs more pairs.
    if (ownDelaysNs.length < Math.max(countMin, (shift - 1) * PAIRS_MIN)) return []
    const ownNs = spreadOf(ownDelaysNs, share)
    return directions.map((delayOf) => {
      const delaysNs = links.flatMap((link) =>
        link.slice(shift).map((later, at) => delayOf(link[at] as Times, later)),
      )
      return { ownNs, rivalNs: spreadOf(delaysNs, share) }
    })
  })
}

/** Whether each member replies once per period, to changing peers. Replies to one prober only follow its timer. */
function haveOwnTimer(replies: readonly Message[]): boolean {
  const linkCount = new Set(replies.map(BY_LINK.ofRequest)).size
  return linkCount > new Set(replies.map(({ from }) => from)).size && followsTimer(replies)
}

function timesOf(requests: readonly Message[]): Times[] {
  return requests.flatMap(({ sentNs, reply }) =>
    reply ? { requestNs: sentNs, replyNs: reply.sentNs } : [],
  )
}

/** A reply inherits the jitter of its request. If the supposed replies are much more regular, they are the requests. */
function doRepliesKeepTime(links: readonly (readonly Times[])[]): boolean {
  const gapsOf = (end: keyof Times): number[] =>
    links.flatMap((link) => link.slice(1).map((one, at) => one[end] - (link[at] as Times)[end]))
  const gapsNs = gapsOf('replyNs')
  return (
    gapsNs.length >= 2 * PAIRS_MIN && spreadOf(gapsNs) < STEADIER * spreadOf(gapsOf('requestNs'))
  )
}

function forward(earlier: Times, later: Times): number {
  return later.replyNs - earlier.requestNs
}

function reversed(earlier: Times, later: Times): number {
  return later.requestNs - earlier.replyNs
}

/** The mean distance from the median, for the `share` of the delays that are nearest to it. */
export function spreadOf(delaysNs: number[], share = USUAL_SHARE): number {
  const usualNs = median(delaysNs)
  const deviationsNs = delaysNs.map((ns) => Math.abs(ns - usualNs)).sort((a, b) => a - b)
  return mean(deviationsNs.slice(0, Math.ceil(share * deviationsNs.length)))
}

/**
 * The requests whose reply may belong to another message that was sent with them, such as a sync that gets the same ack.
 * Their own reply then comes later, and is left over.
 */
export function withSpareReply(
  traffic: Traffic,
  requests: readonly Message[],
  typeOf: (message: Message) => unknown,
): Message[] {
  const ofKind = new Set(requests)
  const acks = new Set(requests.flatMap(({ reply }) => reply ?? []))
  const acksByType = Map.groupBy(acks, typeOf)
  const wasRelayed = (request: Message, ack: Message): boolean =>
    sentBetween(traffic.bySender.get(ack.from) ?? [], request.sentNs, ack.sentNs).some(
      (ping) => ping.to !== ack.to && ping.reply !== undefined && ping.reply.sentNs < ack.sentNs,
    )
  return [...Map.groupBy(requests, BY_LINK.ofRequest).values()].flatMap((link) =>
    link.filter(({ from, to, sentNs, reply }, at) => {
      if (reply === undefined) return false
      // A size that few acks have is no type, and other messages have it by chance.
      if ((acksByType.get(typeOf(reply))?.length ?? 0) < acks.size / 4) return false
      const isAck = (one: Message): boolean => typeOf(one) === typeOf(reply)
      const others = (fromNs: number, toNs: number): Message[] =>
        sentBetween(traffic.link(from, to), fromNs, toNs).filter(
          (one) => !ofKind.has(one) && !isAck(one),
        )
      if (others(sentNs - ROUND_NS, reply.sentNs).length === 0) return false
      const untilNs = link[at + 1]?.sentNs ?? Number.POSITIVE_INFINITY
      const spare = sentBetween(traffic.link(to, from), reply.sentNs, untilNs).filter(
        (one) => isAck(one) && !acks.has(one),
      )
      // A later request accounts for its ack, but one-way gossip accounts for none.
      return spare.some(
        (one) =>
          !others(reply.sentNs, one.sentNs).some(
            (later) => later.reply === one || wasRelayed(later, one),
          ),
      )
    }),
  )
}

/**
 * The requests that were paired with a late reply, although another came in time. If one ping gets no recognized ack and
 * a spare one follows much later, such as one that a relay passes on, pairing in order shifts every ack between the two.
 * The acks of a member that was stalled are different, because they leave together.
 */
export function withSkippedReply(
  traffic: Traffic,
  answered: readonly Message[],
  periodNs: number,
): Message[] {
  const acks = new Set(answered.flatMap(({ reply }) => reply ?? []))
  return answered.filter((request) => {
    const latestNs = (request.reply?.sentNs ?? 0) - periodNs / 2
    return traffic
      .responses(request, periodNs)
      .some((one) => acks.has(one) && one.sentNs < latestNs)
  })
}

/**
 * Whether many of the requests to a running member have no RTT, while undecided ones leave the timeouts unknown. Its acks
 * may be late, and would then show in no figure at all.
 */
export function omitsOneMember(
  { cycles, undecided, periodNs }: Cycles,
  transfers: readonly Transfer[],
): boolean {
  if (undecided.length === 0 || periodNs === null) return false
  const traffic = new Traffic(transfers)
  const unanswered = requestsWithoutReply(cycles)
  const omitted = [...undecided, ...unanswered].filter(
    ({ from, to, arrivesNs }) =>
      arrivesNs !== null &&
      !traffic.isSilent(to, arrivesNs, periodNs) &&
      // A prompt ack may merely be packed with gossip.
      sentBetween(traffic.link(to, from), arrivesNs, arrivesNs + ROUND_NS, 1).length === 0,
  )
  const answered = Map.groupBy(
    cycles.filter(({ reply }) => reply),
    ({ target }) => target,
  )
  return [...Map.groupBy(omitted, ({ to }) => to)].some(([member, { length }]) => {
    const total = length + (answered.get(member)?.length ?? 0)
    return length >= Math.max(PAIRS_MIN, OMITTED_SHARE_MAX * total)
  })
}
