/**
 * Pairs requests that are too rare to form a kind, as those of a member that probes every ten seconds. With so few messages, a
 * prompt one in the other direction is no coincidence, unless both follow timers that fire together.
 */
import type { TimedKind } from '../../records/round-trip.ts'
import { PAIRS_MIN, type RoundTrip, roundTripsOf } from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { contentFields, type Field, similarSize } from './message-fields.ts'
import { contradictsNames, isNamedProbe } from './message-names.ts'
import { isUnpaired, type Message, Traffic, type Transfer } from './pair-messages.ts'

/** Beyond this, the inference has had enough messages, and its refusal stands. */
const MESSAGES_MAX = 8 * PAIRS_MIN
/** Only HTTP says which messages belong together. Any other pairs must recur. */
const COUNT_MIN = { ofCalls: 1, ofKnownKind: 3, otherwise: 6 }
/** A reply takes at most this share of the mean time between two messages on its link. */
const PROMPT_SHARE_MAX = 1 / 10
const PAIRED_SHARE_MIN = { ofKnownKind: 0.65, otherwise: 0.8 }

/** The round trips of each kind of request, beginning with the likeliest probe. Empty unless they explain nearly all messages. */
export function rareRequests(transfers: readonly Transfer[]): RoundTrip[][] {
  if (transfers.length > MESSAGES_MAX) return []
  const traffic = new Traffic(transfers)
  const requests = pairPromptly(
    traffic,
    ({ transfer }) => transfer.method !== '',
    () => true,
  )
  const sizeOf = similarSize(requests)
  const byKind = Map.groupBy(requests, (one) => one.transfer.method ?? sizeOf(one))
  const isNamed = (kind: readonly Message[]): number => Number(kind.every(isNamedProbe))
  const kinds = [...byKind.values()].sort((a, b) => isNamed(b) - isNamed(a) || b.length - a.length)
  const [probes = []] = kinds
  if (contradictsNames(traffic.messages, probes)) return []
  const areCalls = probes.every(({ transfer }) => transfer.call !== undefined)
  // One call of another name may be a join, in a run that ended before the first probe.
  if (areCalls && probes.length >= COUNT_MIN.ofCalls && isNamed(probes))
    return kinds.map(roundTripsOf)
  const isProven =
    probes.length >= COUNT_MIN.otherwise &&
    2 * requests.length >= PAIRED_SHARE_MIN.otherwise * transfers.length &&
    differFromReplies(probes)
  return isProven ? kinds.map(roundTripsOf) : []
}

/** The round trips of a kind that a longer run has found. Empty if many messages of its size have no such reply. */
export function rareRequestsOf(kind: TimedKind, transfers: readonly Transfer[]): RoundTrip[] {
  const traffic = new Traffic(transfers)
  const isRequest = ({ bytes }: Message): boolean => isAbout(bytes, kind.requestBytes)
  const requests = pairPromptly(traffic, isRequest, ({ bytes }) => isAbout(bytes, kind.replyBytes))
  const { length: sent } = traffic.messages.filter((one) => isRequest(one) && !one.isReply)
  const countMin = Math.max(COUNT_MIN.ofKnownKind, PAIRED_SHARE_MIN.ofKnownKind * sent)
  return requests.length >= countMin && sent <= MESSAGES_MAX ? roundTripsOf(requests) : []
}

/** Gives each request the next message that comes back, and returns those that have one. */
export function pairPromptly(
  traffic: Traffic,
  isRequest: (one: Message) => boolean,
  isReply: (one: Message) => boolean,
): Message[] {
  const { messages } = traffic
  const candidates = messages.filter(isRequest)
  const spanNs = (messages.at(-1)?.sentNs ?? 0) - (messages[0]?.sentNs ?? 0)
  const linkCount = new Set(candidates.map(({ from, to }) => `${from} ${to}`)).size
  const promptNs = (PROMPT_SHARE_MAX * spanNs * linkCount) / candidates.length
  return candidates.filter((request) => {
    if (request.isReply) return false
    const { call } = request.transfer
    request.reply = traffic
      .responses(request, call === undefined ? promptNs : Number.POSITIVE_INFINITY)
      .find((one) => isUnpaired(one) && isReply(one) && one.transfer.call === call)
    if (request.reply !== undefined) request.reply.isReply = true
    return request.reply !== undefined
  })
}

/** Heartbeats whose timers fire together look alike, whereas a reply has another type or size. With one sender, that may be its name. */
function differFromReplies(requests: readonly Message[]): boolean {
  const replies = requests.flatMap(({ reply }) => reply ?? [])
  const messages = [...requests, ...replies]
  const separates = (field: Field): boolean => {
    const values = new Set(requests.map(field))
    return values.size === 1 && !replies.some((one) => values.has(field(one)))
  }
  const hasSeveralSenders = requests.some(({ from }) => from !== requests[0]?.from)
  return hasSeveralSenders && [similarSize(messages), ...contentFields(messages)].some(separates)
}
