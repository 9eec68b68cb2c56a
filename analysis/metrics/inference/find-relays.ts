/** Recognizes indirect probes among paired messages. */
import type { InferredRelay } from './inferred-cycle.ts'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

/** The maximum time between a failed ping and its ping-reqs. */
const FALLBACK_NS = 6e9

/**
 * Finds indirect probes, keyed by the failed ping. The pattern is that the prober sends a message to a third member,
 * which immediately sends a message to the target.
 */
export function findRelays(
  traffic: Traffic,
  isRequest: (one: Message) => boolean,
  windowNs: number,
): Map<Message, InferredRelay<Message>[]> {
  const relays = new Map<Message, InferredRelay<Message>[]>()
  const assigned = new Set<Message>()
  for (const failedPing of traffic.messages) {
    if (
      !isRequest(failedPing) ||
      assigned.has(failedPing) ||
      (failedPing.reply?.arrivesNs ?? null) !== null
    )
      continue
    const relaysOfPing: InferredRelay<Message>[] = []
    const sent = traffic.bySender.get(failedPing.from) ?? []
    for (const request of sentBetween(
      sent,
      failedPing.sentNs + 1e6,
      failedPing.sentNs + FALLBACK_NS,
      64,
    )) {
      if (request.to === failedPing.to && isRequest(request) && !assigned.has(request)) break
      const relay = assigned.has(request)
        ? undefined
        : relayOf(traffic, request, failedPing.to, windowNs)
      if (relay === undefined || assigned.has(relay.ping)) continue
      // A prober asks all its relays at once.
      if (request.sentNs - (relaysOfPing[0]?.request.sentNs ?? request.sentNs) > windowNs) break
      assigned.add(request).add(relay.ping)
      relaysOfPing.push(relay)
    }
    if (relaysOfPing.length > 0) relays.set(failedPing, relaysOfPing)
  }
  return relays
}

function relayOf(
  traffic: Traffic,
  request: Message,
  target: string,
  windowNs: number,
): InferredRelay<Message> | undefined {
  const following = ({ to: sender, arrivesNs }: Message, to: string): Message[] =>
    arrivesNs === null ? [] : sentBetween(traffic.link(sender, to), arrivesNs, arrivesNs + windowNs)
  const pings = following(request, target).filter(({ isReply }) => !isReply)
  const ping = pings.find(({ reply }) => reply !== undefined) ?? pings[0]
  if (request.isReply || ping === undefined) return undefined
  const ack = ping.reply
  // A request that was answered before the target's ack came back was a probe of the relay itself.
  if (request.reply && request.reply.sentNs < (ack?.arrivesNs ?? Number.POSITIVE_INFINITY)) {
    return undefined
  }
  return { request, ping, ack, forwarded: ack && following(ack, request.from)[0] }
}
