/**
 * A reply can fall into the kind of its requests, as when an ack without gossip has the size of a ping. Both messages then
 * look like requests without an answer, and would count as timeouts.
 */
import type { Pair } from './pair-in-order.ts'
import { isUnpaired, type Message, sentBetween, type Traffic } from './pair-messages.ts'

type Candidate = Pick<Pair, 'request' | 'reply'>

export type Schedule = { readonly periodNs: number; readonly ticks: ReadonlySet<Message> }

/** As a share of the period. A later message may be on its sender's own timer. */
const DELAY_SHARE_MAX = 0.25
/** A message is on its sender's timer if the nearest request is a few whole periods away. Both are in periods. */
const [TICK_TOLERANCE, TICK_DISTANCE_MAX] = [0.1, 3.5]
/** Gossip that looks like a request mostly comes unasked. */
const ASKED_SHARE_MIN = 0.8

/** Pairs those of `requests` that are replies to others, and returns whether there are any. They are in the order of sending. */
export function pairLookalikes(
  traffic: Traffic,
  requests: readonly Message[],
  { periodNs, ticks }: Schedule,
): boolean {
  const unanswered = requests.filter(isUnpaired)
  const candidates = candidatesAmong(traffic, unanswered, DELAY_SHARE_MAX * periodNs)
  const replies = new Set(candidates.map(({ reply }) => reply))
  const others = Map.groupBy(
    requests.filter((one) => !replies.has(one)),
    ({ from }) => from,
  )
  const pairs = candidates
    // Two messages between the ticks are no timeouts anyway. foca answers gossip with gossip of a ping's size.
    .filter(({ request, reply }) => ticks.has(request) || ticks.has(reply))
    // Two members that ignore each other send pings that cross now and then.
    .filter(({ reply }) => !isOnTimer(reply, others.get(reply.from) ?? [], periodNs))
  const asking = new Set(candidates.map(({ request }) => request))
  const unasked = unanswered.filter(
    (one) => one.arrivesNs !== null && !ticks.has(one) && !replies.has(one) && !asking.has(one),
  )
  if (pairs.length < ASKED_SHARE_MIN * (pairs.length + unasked.length)) return false
  for (const { request, reply } of pairs) {
    request.reply = reply
    reply.isReply = true
  }
  return pairs.length > 0
}

/** Each message with the first that comes back. No message is in two pairs. */
function candidatesAmong(
  traffic: Traffic,
  messages: readonly Message[],
  withinNs: number,
): Candidate[] {
  const free = new Set(messages)
  return messages.flatMap((request) => {
    if (!free.delete(request)) return []
    const reply = traffic.responses(request, withinNs).find((one) => free.has(one))
    if (reply === undefined) return []
    free.delete(reply)
    return { request, reply }
  })
}

function isOnTimer(
  { sentNs }: Message,
  sendersOthers: readonly Message[],
  periodNs: number,
): boolean {
  const reachNs = TICK_DISTANCE_MAX * periodNs
  const near = sentBetween(sendersOthers, sentNs - reachNs, sentNs + reachNs)
  // If most requests are lost, a sender's other ones may be too far away to rule its timer out.
  if (near.length === 0) return sendersOthers.length > 0
  const periods = Math.min(...near.map((one) => Math.abs(one.sentNs - sentNs))) / periodNs
  return Math.abs(periods - Math.max(1, Math.round(periods))) <= TICK_TOLERANCE
}
