/** Makes the RTT that of the kind of request that an earlier run chose, so that short runs need not recognize the probe anew. */
import { median } from 'simple-statistics'
import type { TimedKind } from '../../records/round-trip.ts'
import {
  answeredOnly,
  type Inference,
  kindsOf,
  NOT_ANSWERED,
  PAIRS_MIN,
  type RoundTrip,
  unpairedIn,
} from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { isTypedAsProbe } from './message-names.ts'
import type { Transfer } from './pair-messages.ts'
import { rareRequestsOf } from './rare-requests.ts'

/**
 * The inference stands if it has found requests that call themselves probes, or if a commit has changed the kind's size. If the
 * kind is still sent but no longer answered, no other takes its place.
 */
export function withTimedKind(
  inference: Inference,
  transfers: readonly Transfer[],
  kind: TimedKind,
): Inference {
  const kinds = kindsOf(inference)
  const [first = []] = kinds
  const isNamed = first.some(({ request, reply }) => isTypedAsProbe(request.content, reply.content))
  if (isNamed || timesKind(inference, kind)) return inference
  const same = kinds.find((one) => isOfKind(one, kind)) ?? rareRequestsOf(kind, transfers)
  const pairs = same.length > 0 ? same : kinds.find((one) => has(one, 'request', kind.requestBytes))
  if (pairs === undefined) {
    const sent = unpairedIn(transfers, inference).filter(({ bytes }) => bytes === kind.requestBytes)
    return first.length > 0 && sent.length >= PAIRS_MIN ? { withheld: NOT_ANSWERED } : inference
  }
  if (pairs === first) return inference
  const timed = new Set(pairs.map(({ request }) => request))
  const others = kinds.filter((one) => !one.some(({ request }) => timed.has(request)))
  return answeredOnly([pairs, ...others])
}

export function timesKind(inference: Inference, kind: TimedKind): boolean {
  return isOfKind(kindsOf(inference)[0] ?? [], kind)
}

function isOfKind(pairs: readonly RoundTrip[], { requestBytes, replyBytes }: TimedKind): boolean {
  return has(pairs, 'request', requestBytes) && has(pairs, 'reply', replyBytes)
}

function has(pairs: readonly RoundTrip[], side: keyof RoundTrip, bytes: number): boolean {
  return pairs.length > 0 && isAbout(median(pairs.map((pair) => pair[side].bytes)), bytes)
}
