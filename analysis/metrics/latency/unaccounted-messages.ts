/**
 * No test of timing proves that a message is gossip: an ack may leave on the gossip timer, or among gossip of its own
 * size. A probe that was not paired does leave its pings over, however, whatever the delay of its acks. So the timed
 * requests are trusted to be the slowest only if nearly every recent message is accounted for.
 */
import { quantile } from 'simple-statistics'
import { type Cycles, ROUND_NS, type RoundTrip, responseNs, spanOf } from './inferred-cycle.ts'
import { withoutTypedGossip } from './one-way-gossip.ts'
import { type Message, sentBetween, Traffic, type Transfer } from './pair-messages.ts'

/** A reaction takes at most this many times as long as the slower timed replies. */
const REACTION_RATIO = 3
/** Fewer messages may be pairs that a stall or the end of the capture has split. */
const UNACCOUNTED_MIN = 6
/** An episode, such as the gossip about a leave, takes at most this share of the time. */
const EPISODE_SHARE_MAX = 0.1
/** So many requests without a sample could change the p99. */
const OMITTED_MIN = { count: 3, share: 0.01 }

/** Those `unpaired` messages that could be probes or acks, and slower than the `timed` ones. They are in the order of sending. */
export function unaccounted(unpaired: readonly Transfer[], timed: readonly RoundTrip[]): Message[] {
  const reactionNs = reactionLimitNs(timed)
  const others = withoutPromptPairs(withoutReceipts(unpaired, timed, reactionNs), reactionNs)
  return withoutTypedGossip(others, timed)
}

/** Unlike joins, probes still occur in the last third of the time. Unlike an episode, they recur in its second half. */
export function goOn(messages: readonly Message[], timed: readonly RoundTrip[]): boolean {
  const [endNs, spanNs] = [timed.at(-1)?.request.sentNs ?? 0, spanOf(timed)]
  const inLast = (share: number): Message[] =>
    sentBetween(messages, endNs - share * spanNs, Number.POSITIVE_INFINITY)
  const spreadNs = (messages.at(-1)?.sentNs ?? 0) - (inLast(1 / 2)[0]?.sentNs ?? 0)
  return inLast(1 / 3).length >= UNACCOUNTED_MIN && spreadNs > EPISODE_SHARE_MAX * spanNs
}

/**
 * Whether requests of the timed kind got no prompt answer from a running member, and are neither samples nor timeouts.
 * One undecided request leaves all timeouts unknown.
 */
export function omitsSlowRequests(
  { cycles, undecided, periodNs }: Cycles,
  timed: readonly RoundTrip[],
  transfers: readonly Transfer[],
): boolean {
  if (undecided.length === 0) return false
  const traffic = new Traffic(transfers)
  const promptNs = Math.max(ROUND_NS, reactionLimitNs(timed))
  const waitNs = periodNs ?? promptNs
  const endNs = traffic.messages.at(-1)?.sentNs ?? 0
  const unanswered = cycles.flatMap(({ request, reply }) => (reply ? [] : request))
  const omitted = [...undecided, ...unanswered].filter(
    ({ from, to, arrivesNs }) =>
      arrivesNs !== null &&
      arrivesNs + waitNs <= endNs &&
      !traffic.isSilent(to, arrivesNs, Number.POSITIVE_INFINITY) &&
      sentBetween(traffic.link(to, from), arrivesNs, arrivesNs + promptNs, 1).length === 0,
  )
  return omitted.length >= Math.max(OMITTED_MIN.count, OMITTED_MIN.share * timed.length)
}

export function reactionLimitNs(timed: readonly RoundTrip[]): number {
  return REACTION_RATIO * quantile(timed.map(responseNs), 0.75)
}

/** Rare syncs and the peers' probes of a traced process are in no cycle, but hide no delay if they are answered at once. */
function withoutPromptPairs(unpaired: readonly Transfer[], reactionNs: number): Message[] {
  const traffic = new Traffic(unpaired)
  const paired = new Set<Message>()
  for (const request of traffic.messages) {
    if (paired.has(request)) continue
    const reply = traffic.responses(request, reactionNs).find((one) => !paired.has(one))
    if (reply) paired.add(request).add(reply)
  }
  return traffic.messages.filter((one) => !paired.has(one))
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
