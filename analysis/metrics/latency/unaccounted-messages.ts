/**
 * No test of timing proves that a message is gossip: an ack may leave on the gossip timer, or among gossip of its own
 * size. A probe that was not paired does leave its pings over, however, whatever the delay of its acks. So the timed
 * requests are trusted to be the slowest only if nearly every recent message is accounted for.
 */
import { median } from 'simple-statistics'
import {
  type Cycles,
  PAIRS_MIN,
  type RoundTrip,
  responseNs,
  spanOf,
  transfersIn,
} from './inferred-cycle.ts'
import { withoutTypedGossip } from './one-way-gossip.ts'
import { type Message, sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/** A reaction takes at most this many times as long as the timed replies. */
export const REACTION_RATIO = 3
/** Fewer messages are no lasting traffic. leftovers.ts accounts for them. */
const UNACCOUNTED_MIN = 6
/** An episode, such as the gossip about a leave, takes at most this share of the time. */
const EPISODE_SHARE_MAX = 0.1
/** As a share of the timed pairs. Fewer pairs are rare syncs, or pings that were relayed. */
const KIND_SHARE_MIN = 0.1

/** The messages that are in no cycle, and in no pair of another kind. */
export function unexplained(
  transfers: readonly Transfer[],
  { cycles, undecided, otherKinds = [] }: Cycles,
): Transfer[] {
  const explained = new Set([
    ...[...cycles, ...otherKinds.flat()].flatMap(({ request, reply }) => [request, reply]),
    ...cycles.flatMap(({ relays }) => relays.flatMap(Object.values)),
    ...undecided,
  ])
  return transfers.filter((one) => !explained.has(one))
}

/** Those `unpaired` messages that could be probes or acks, and slower than the `timed` ones. They are in the order of sending. */
export function unaccounted(
  unpaired: readonly Transfer[],
  timed: readonly RoundTrip[],
  observer?: string,
): Transfer[] {
  const reactionNs = reactionLimitNs(timed)
  const others = withoutReceipts(unpaired, timed, reactionNs)
  const { messages } = new Traffic(withoutPairs(others, promptPairs(others, reactionNs, observer)))
  return withoutTypedGossip(messages, timed).map(({ transfer }) => transfer)
}

/** Unlike joins, probes still occur in the last third of the time. Unlike an episode, they recur in its second half. */
export function goOn(messages: readonly Transfer[], timed: readonly RoundTrip[]): boolean {
  const [endNs, spanNs] = [timed.at(-1)?.request.sentNs ?? 0, spanOf(timed)]
  const inLast = (share: number): Transfer[] =>
    messages.filter(({ sentNs }) => sentNs >= endNs - share * spanNs)
  const spreadNs = (messages.at(-1)?.sentNs ?? 0) - (inLast(1 / 2)[0]?.sentNs ?? 0)
  return inLast(1 / 3).length >= UNACCOUNTED_MIN && spreadNs > EPISODE_SHARE_MAX * spanNs
}

/** So many pairs are a kind of their own that nothing has timed, or pings and slow acks that cross. */
export function haveManyPromptPairs(
  unpaired: readonly Transfer[],
  timed: readonly RoundTrip[],
): boolean {
  const inPairs = transfersIn(promptPairs(unpaired, reactionLimitNs(timed)))
  const paired = unpaired.filter((one) => inPairs.has(one))
  return (
    paired.length / 2 >= Math.max(PAIRS_MIN, KIND_SHARE_MIN * timed.length) && goOn(paired, timed)
  )
}

export function reactionLimitNs(timed: readonly RoundTrip[]): number {
  return REACTION_RATIO * median(timed.map(responseNs))
}

/** Rare syncs and the peers' probes of a traced process are in no cycle, but are normally answered at once. */
export function promptPairs(
  unpaired: readonly Transfer[],
  withinNs: number,
  observer?: string,
): RoundTrip[] {
  const traffic = new Traffic(unpaired)
  const paired = new Set<Message>()
  // Two pings that cross look like a prompt pair, as do their acks. A traced process begins one of the two.
  const mayCross = (first: Message, second: Message): boolean =>
    observer === undefined ? first.bytes === second.bytes : first.from === observer
  return traffic.messages.flatMap((request) => {
    if (paired.has(request)) return []
    const reply = traffic.responses(request, withinNs).find((one) => !paired.has(one))
    if (reply === undefined || mayCross(request, reply)) return []
    paired.add(request).add(reply)
    return { request: request.transfer, reply: reply.transfer }
  })
}

export function withoutPairs(
  transfers: readonly Transfer[],
  pairs: readonly RoundTrip[],
): Transfer[] {
  const paired = transfersIn(pairs)
  return transfers.filter((one) => !paired.has(one))
}

/** If replies are confirmed as a rule, as in a three-way handshake, each accounts for one message, however late that is. */
export function withoutReceipts(
  unpaired: readonly Transfer[],
  timed: readonly RoundTrip[],
  reactionNs: number,
): readonly Transfer[] {
  const traffic = new Traffic(unpaired)
  const confirmations = timed.flatMap(({ reply }): RoundTrip[] => {
    const [next] = sentBetween(
      traffic.link(reply.to, reply.from),
      reply.sentNs,
      Number.POSITIVE_INFINITY,
      1,
    )
    return next ? [{ request: reply, reply: next.transfer }] : []
  })
  const prompt = confirmations.filter((one) => responseNs(one) <= reactionNs)
  if (prompt.length < timed.length / 2) return unpaired
  const receipts = new Set(confirmations.map(({ reply }) => reply))
  return unpaired.filter((one) => !receipts.has(one))
}
