/** Makes the RTT that of the kind of request that the user has named, or that an earlier run chose. */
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
import { type NamedKind, requestBytesOf } from './named-kinds.ts'
import type { Transfer } from './pair-messages.ts'
import { rareRequestsOf } from './rare-requests.ts'

/** A name of the table, of which the first word may be left out. A size at its end need not be exact. */
export function kindNamed(
  probe: string,
  transport: string,
  kinds: readonly NamedKind[],
): NamedKind | undefined {
  const [, type = '', size] = /^(.*?) ?(?:\b(\d+) b)?$/.exec(probe.trim().toLowerCase()) ?? []
  const distanceOf = (one: NamedKind): number => Math.abs(requestBytesOf(one) - Number(size ?? 0))
  return kinds
    .filter(({ name, pairs }) => {
      const label = (name ?? (size && transport) ?? '').toLowerCase()
      return pairs.length > 0 && label !== '' && (!type || ` ${label}`.endsWith(` ${type}`))
    })
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .find((one) => size === undefined || isAbout(requestBytesOf(one), Number(size)))
}

/** The inference with one of its `kinds` as the timed one. */
export function timing(kind: NamedKind, inference: Inference): Inference {
  const cycles = withFirst(kind.pairs, inference)
  return cycles === inference || kind.name === undefined
    ? cycles
    : { ...cycles, unanswered: kind.unanswered }
}

/**
 * The inference stands if it has found requests that call themselves probes, or if a commit has changed the kind's size. If the
 * kind is still sent but no longer answered, no other takes its place.
 */
export function withTimedKind(
  inference: Inference,
  transfers: readonly Transfer[],
  kind: TimedKind,
  named: readonly NamedKind[],
): Inference {
  const kinds = kindsOf(inference)
  const [first = []] = kinds
  const isNamed = first.some(({ request, reply }) => isTypedAsProbe(request.content, reply.content))
  if (isNamed) return inference
  const byName = named.find(
    ({ name, pairs }) => name && name === kind.name && isOfKind(pairs, kind),
  )
  if (byName) return timing(byName, inference)
  if (timesKind(inference, kind)) return inference
  const same = kinds.find((one) => isOfKind(one, kind)) ?? rareRequestsOf(kind, transfers)
  const pairs = same.length > 0 ? same : kinds.find((one) => has(one, 'request', kind.requestBytes))
  if (pairs === undefined) {
    const sent = unpairedIn(transfers, inference).filter(({ bytes }) => bytes === kind.requestBytes)
    return first.length > 0 && sent.length >= PAIRS_MIN ? { withheld: NOT_ANSWERED } : inference
  }
  return withFirst(pairs, inference)
}

function withFirst(pairs: readonly RoundTrip[], inference: Inference): Inference {
  const kinds = kindsOf(inference)
  if (pairs[0]?.request === kinds[0]?.[0]?.request) return inference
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
