/**
 * A ping or an ack that is packed together with gossip has another type and size, and so is missing from its kind. It still
 * contains the text that all the plain ones share, and the ping falls on a tick of the timer that has no cycle yet.
 */
import { min } from 'simple-statistics'
import {
  type Cycles,
  type InferredCycle,
  PAIRS_MIN,
  responseNs,
  timedKind,
} from './inferred-cycle.ts'
import { spreadSample } from './message-fields.ts'
import { type Message, Traffic, type Transfer } from './pair-messages.ts'

const [FRAGMENT_BYTES, FRAGMENTS_MIN, SAMPLE_SIZE] = [4, 6, 16]
/** The fragments at either end of a message change when it is packed. */
const CONTAINED_SHARE_MIN = 0.6
/** If more pings seem unanswered, the acks may be a period late, and belong to the pings before those that they follow. */
const UNANSWERED_SHARE_MAX = 0.1
/** As a share of the period. */
const TICK_TOLERANCE = 0.05

export function withPiggybacked(inference: Cycles, transfers: readonly Transfer[]): Cycles {
  const { cycles, periodNs, undecided, otherKinds = [] } = inference
  const known = timedKind(inference)
  if (periodNs === null || known.length < PAIRS_MIN) return inference
  const sample = spreadSample(known, SAMPLE_SIZE)
  const [pings, acks] = [sample.map(({ request }) => request), sample.map(({ reply }) => reply)]
  const [hasPing, hasAck] = [containsTextOf(pings, acks), containsTextOf(acks, pings)]
  const used = new Set(
    [...cycles, ...otherKinds.flat()].flatMap(({ request, reply }) => [request, reply]),
  )
  const traffic = new Traffic(transfers.filter((one) => !used.has(one)))
  const byProber = Map.groupBy(cycles, ({ prober }) => prober)
  const candidates = traffic.messages.filter(
    (one) => hasPing(one.transfer) && isOnFreeTick(one, byProber.get(one.from) ?? [], periodNs),
  )
  // A reply that is much quicker than all known ones belongs to another request.
  const responseNsMin = min(known.map(responseNs)) / 2
  // Gossip may share most of its text with an ack, but a plain ping's plain ack would have been found by its kind.
  const arePlain = (ping: Message, ack: Transfer): boolean =>
    undecided.includes(ping.transfer) && known.some(({ reply }) => reply.bytes === ack.bytes)
  const added = candidates.flatMap((ping): InferredCycle[] => {
    const isOnlyPing = candidates.every(
      (other) =>
        other === ping ||
        other.from !== ping.from ||
        Math.abs(other.sentNs - ping.sentNs) > periodNs / 2,
    )
    const [ack, second] = traffic
      .responses(ping, periodNs / 2)
      .filter(({ transfer }) => hasAck(transfer) && !arePlain(ping, transfer))
    if (!isOnlyPing || ack === undefined || second !== undefined) return []
    const pair = { request: ping.transfer, reply: ack.transfer }
    return responseNs(pair) < responseNsMin
      ? []
      : [{ prober: ping.from, target: ping.to, ...pair, relays: [] }]
  })
  const decided = new Set(added.map(({ request }) => request))
  // The acks of the latest pings may be yet to come.
  const dueNs = (traffic.messages.at(-1)?.sentNs ?? 0) - periodNs / 2
  const unanswered = candidates.filter(
    ({ sentNs, transfer }) => sentNs < dueNs && !decided.has(transfer),
  )
  if (unanswered.length > UNANSWERED_SHARE_MAX * candidates.length) return inference
  return {
    ...inference,
    cycles: [...cycles, ...added].sort((a, b) => a.request.sentNs - b.request.sentNs),
    undecided: undecided.filter((one) => !decided.has(one)),
  }
}

/** Returns a test for the text that all of `alike` have, and none of `others`. Encrypted messages have no such text. */
function containsTextOf(
  alike: readonly Transfer[],
  others: readonly Transfer[],
): (message: Transfer) => boolean {
  const text = alike[0]?.content ?? ''
  const all = Array.from({ length: text.length - FRAGMENT_BYTES + 1 }, (_, at) =>
    text.slice(at, at + FRAGMENT_BYTES),
  )
  const fragments = [...new Set(all)].filter((fragment) => {
    const hasIt = ({ content = '' }: Transfer): boolean => content.includes(fragment)
    return alike.every(hasIt) && !others.some(hasIt)
  })
  return ({ content = '' }) =>
    fragments.length >= FRAGMENTS_MIN &&
    fragments.filter((one) => content.includes(one)).length >=
      CONTAINED_SHARE_MIN * fragments.length
}

/** Whether the sender's nearest cycle is a whole number of periods away. */
function isOnFreeTick(
  { sentNs }: Message,
  own: readonly InferredCycle[],
  periodNs: number,
): boolean {
  if (own.length === 0) return false
  const periods = min(own.map(({ request }) => Math.abs(request.sentNs - sentNs))) / periodNs
  return Math.round(periods) > 0 && Math.abs(periods - Math.round(periods)) <= TICK_TOLERANCE
}
