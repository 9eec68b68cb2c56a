/** If replies echo nothing, only their order links them to requests. These checks find where that order misleads. */
import { mean, median } from 'simple-statistics'
import { PAIRS_MIN } from './inferred-cycle.ts'
import { isNamedProbe } from './message-names.ts'
import { BY_LINK } from './pair-kinds.ts'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

export const UNPROVEN = 'replies echo nothing of their requests, and could belong to more than one'
/** A pairing is steadier if its delays have at most this share of the other's spread. */
const STEADIER = 0.8
/** The other delays are outliers, such as stalls. */
const USUAL_SHARE = 0.8
/** Messages that one timer tick sends are at most this far apart. */
const TOGETHER_NS = 5e6

type Times = { readonly requestNs: number; readonly replyNs: number }

/**
 * Whether the messages fit a much longer delay better. An ack that comes just after the next ping seems to answer that
 * ping, and one that comes just before it seems to be answered by it. Such a false delay includes the jitter of the
 * prober's timer, so it varies more than the true one.
 */
export function hasSteadierPairing(requests: readonly Message[]): boolean {
  const links = [...Map.groupBy(requests, BY_LINK.ofRequest).values()].map((link) =>
    link.flatMap(({ sentNs, reply }) =>
      reply ? { requestNs: sentNs, replyNs: reply.sentNs } : [],
    ),
  )
  const isSteadier = (
    shift: number,
    delayOf: (earlier: Times, later: Times) => number,
  ): boolean => {
    const delaysNs = links.flatMap((link) =>
      link.slice(shift).map((later, at) => delayOf(link[at] as Times, later)),
    )
    const ownNs = links.flatMap((link) => link.slice(shift).map((one) => forward(one, one)))
    return delaysNs.length >= 2 * PAIRS_MIN && spreadOf(delaysNs) < STEADIER * spreadOf(ownNs)
  }
  const mayBeReversed = !requests.some(isNamedProbe)
  if (mayBeReversed && doRepliesKeepTime(links)) return true
  return [1, 2].some(
    (shift) => isSteadier(shift, forward) || (mayBeReversed && isSteadier(shift, reversed)),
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

function spreadOf(delaysNs: number[]): number {
  const usualNs = median(delaysNs)
  const deviationsNs = delaysNs.map((ns) => Math.abs(ns - usualNs)).sort((a, b) => a - b)
  return mean(deviationsNs.slice(0, Math.ceil(USUAL_SHARE * deviationsNs.length)))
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
      if (others(sentNs - TOGETHER_NS, reply.sentNs).length === 0) return false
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
