/** What became of the requests of one kind. None is left out, unless its reply may be yet to come. */
import { median, quantile } from 'simple-statistics'
import type { Outcomes } from '../../records/round-trip.ts'
import {
  type Cycles,
  NOT_ANSWERED,
  PAIRS_MIN,
  PINGS_UNANSWERED,
  type RoundTrip,
  responseNs,
  timedKind,
  UNPROVEN,
  unpairedIn,
} from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { isTypedAsProbe } from './message-names.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
import { replyTypesIn } from './reply-types.ts'

/** A reply is due after this time, or after twice that of the slow ones. */
const DUE_NS_MIN = 200e6

/** The requests that were sent from `fromNs` until `toNs` count. Packets have been read until `readNs`. */
export type Span = Readonly<Record<'fromNs' | 'toNs' | 'readNs', number>>

/** For `unread` requests, neither a reply nor its absence can be shown. */
export type Requests = {
  readonly pairs: readonly RoundTrip[]
  readonly unanswered: readonly Transfer[]
  readonly unread: readonly Transfer[]
}

export function sentIn({ fromNs, toNs }: Span, untilNs = toNs): (one: Transfer) => boolean {
  return ({ sentNs }) => sentNs >= fromNs && sentNs < Math.min(toNs, untilNs)
}

export function timedRequests(inference: Cycles, transfers: readonly Transfer[]): Requests {
  const { cycles, periodNs, undecided, unanswered } = inference
  const pairs = timedKind(inference)
  const failed = cycles.flatMap(({ request, reply }) => (reply ? [] : request))
  // Where only pairs were found, an unpaired message that looks like their requests may be one.
  const usual = pairs[pairs.length >> 1]?.request
  const isAlike = ({ bytes, method }: Transfer): boolean =>
    method === usual?.method && isAbout(bytes, usual?.bytes ?? 0)
  const unread =
    periodNs === null && unanswered === undefined
      ? unpairedIn(transfers, inference).filter(isAlike)
      : undecided
  return { pairs, unanswered: [...failed, ...(unanswered ?? [])], unread }
}

export function outcomesOf({ pairs: all, unanswered, unread }: Requests, span: Span): Outcomes {
  const replied = all.filter(({ reply }) => reply.arrivesNs !== null)
  const lost = all.flatMap(({ request, reply }) => (reply.arrivesNs === null ? request : []))
  const waitNs = 2 * quantile([0, ...replied.map(responseNs)], 0.95)
  const isDue = sentIn(span, span.readNs - Math.max(DUE_NS_MIN, waitNs))
  // Counting the last slow replies, but not the requests that wait beside them, would understate the loss.
  const isCounted = waitNs > DUE_NS_MIN ? isDue : sentIn(span)
  const pairs = replied.filter(({ request }) => isCounted(request))
  const typeOf = replyTypesIn(pairs)
  const described = pairs.map((pair) => ({ bytes: pair.reply.bytes, kind: typeOf(pair) }))
  const byKind = Map.groupBy(described, ({ kind }) => JSON.stringify(kind))
  const isEncrypted =
    pairs.length > 0 &&
    pairs[0]?.request.call === undefined &&
    !described.some(({ kind: { type } }) => type.byte || type.words.length > 0)
  return {
    replies: [...byKind.values()].map((alike) => ({
      ...(alike[0] as (typeof described)[number]).kind,
      bytes: Math.round(median(alike.map(({ bytes }) => bytes))),
      count: alike.length,
    })),
    unanswered: [...lost, ...unanswered].filter(isDue).length,
    unread: unread.filter(isDue).length,
    ...(isEncrypted && { isEncrypted }),
  }
}

/**
 * Without a pair, only a name or HTTP shows which messages are requests. Any other message that came back may be its reply. Undefined
 * if the messages are one-way, such as heartbeats.
 */
export function outcomesWithoutPairs(
  withheld: string,
  transfers: readonly Transfer[],
  span: Span,
): Outcomes | undefined {
  const isDue = sentIn(span, span.readNs - DUE_NS_MIN)
  // The messages of a stream may be heartbeats.
  const byCall = Map.groupBy(
    transfers.filter(({ method }) => method),
    ({ call }) => call,
  )
  const isRequest = ({ method, call, content }: Transfer): boolean =>
    (Boolean(method) && byCall.get(call)?.length === 1) || isTypedAsProbe(content)
  const requests = transfers.filter((one) => isDue(one) && isRequest(one))
  if (requests.length < PAIRS_MIN) {
    const unread = Math.ceil(transfers.filter(isDue).length / 2)
    const areRequests = [UNPROVEN, PINGS_UNANSWERED, NOT_ANSWERED].includes(withheld)
    return areRequests ? { replies: [], unanswered: 0, unread } : undefined
  }
  const others = new Traffic(transfers.filter((one) => !isRequest(one)))
  const { length: unread } = requests.filter(
    ({ from, to, sentNs }) => (others.link(to, from).at(-1)?.sentNs ?? 0) > sentNs,
  )
  return { replies: [], unanswered: requests.length - unread, unread }
}
