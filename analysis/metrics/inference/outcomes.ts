/** What became of the requests of one kind. None is left out, unless its reply may be yet to come. */
import { quantile } from 'simple-statistics'
import { type Exchange, type Outcomes, outcomes } from '../../records/round-trip.ts'
import { countOf, summed } from '../latency/request-counts.ts'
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
import type { Transfer } from './pair-messages.ts'
import { replyTypesIn } from './reply-types.ts'

/** A reply is due after this time, or after twice that of the slow ones. */
const DUE_NS_MIN = 200e6
const TYPES_MAX = 16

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
      ? [...new Set([...undecided, ...unpairedIn(transfers, inference).filter(isAlike)])]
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
  const described = pairs.map((pair) => ({ ...typeOf(pair), bytes: pair.reply.bytes, count: 1 }))
  const isEncrypted =
    pairs.length > 0 &&
    pairs[0]?.request.call === undefined &&
    !described.some(({ type }) => type.byte || type.words.length > 0)
  return {
    replies: summedReplies(described.sort((a, b) => a.bytes - b.bytes)),
    unanswered: [...lost, ...unanswered].filter(isDue).length,
    unread: unread.filter(isDue).length,
    ...(isEncrypted && { isEncrypted }),
  }
}

/** Adds up the replies of each type. The rarest types are told apart only by their status. */
export function summedReplies(replies: Outcomes['replies']): Outcomes['replies'] {
  const all = summed(replies, ({ type, name, status }) => JSON.stringify([type, name, status]))
  return [...all.slice(0, TYPES_MAX), ...summed(all.slice(TYPES_MAX), ({ status }) => status)]
}

/** For messages that could not be paired. Undefined if they are one-way, such as heartbeats. */
export function outcomesWithoutPairs(
  withheld: string,
  exchanges: readonly Exchange[],
): Outcomes | undefined {
  const requests = exchanges.find(({ isOneWay, rtt }) => !isOneWay && !rtt)
  if (requests && requests.count >= PAIRS_MIN) return outcomes.parse(requests)
  const areRequests = [UNPROVEN, PINGS_UNANSWERED, NOT_ANSWERED].includes(withheld)
  return areRequests
    ? { replies: [], unanswered: 0, unread: Math.ceil(countOf(exchanges) / 2) }
    : undefined
}
