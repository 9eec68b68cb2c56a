/** Makes the RTT that of the kind of request that an earlier run chose, so that short runs need not recognize the probe anew. */
import { median } from 'simple-statistics'
import type { TimedKind } from '../../records/round-trip.ts'
import { answeredOnly, type Inference, kindsOf, type RoundTrip } from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { isTypedAsProbe } from './message-names.ts'
import type { Transfer } from './pair-messages.ts'
import { rareRequestsOf } from './rare-requests.ts'

/** The inference stands if it has found requests that call themselves probes, or if a commit has changed the kind's sizes. */
export function withTimedKind(
  inference: Inference,
  transfers: readonly Transfer[],
  kind: TimedKind,
): Inference {
  if (timesKind(inference, kind) || timesNamedProbes(inference)) return inference
  const kinds = kindsOf(inference)
  const pairs = kinds.find((one) => isOfKind(one, kind)) ?? rareRequestsOf(kind, transfers)
  if (pairs.length === 0) return inference
  const timed = new Set(pairs.map(({ request }) => request))
  const others = kinds.filter((one) => !one.some(({ request }) => timed.has(request)))
  return answeredOnly([pairs, ...others])
}

export function timesKind(inference: Inference, kind: TimedKind): boolean {
  return isOfKind(kindsOf(inference)[0] ?? [], kind)
}

export function timesNamedProbes(inference: Inference): boolean {
  const [pairs = []] = kindsOf(inference)
  return pairs.some(({ request, reply }) => isTypedAsProbe(request.content, reply.content))
}

function isOfKind(pairs: readonly RoundTrip[], { requestBytes, replyBytes }: TimedKind): boolean {
  const sizeOf = (side: keyof RoundTrip): number => median(pairs.map((pair) => pair[side].bytes))
  return (
    pairs.length > 0 &&
    isAbout(sizeOf('request'), requestBytes) &&
    isAbout(sizeOf('reply'), replyBytes)
  )
}
