/** Makes the RTT that of the kind of request that the user has named, or that an earlier run chose. */
import { median } from 'simple-statistics'
import type { TimedKind } from '../../records/round-trip.ts'
import { answeredOnly, type Inference, kindsOf, NOT_ANSWERED, PAIRS_MIN } from './inferred-cycle.ts'
import { isAbout } from './match-kinds.ts'
import { type NamedKind, requestBytesOf, requestsOf } from './named-kinds.ts'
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

/** The kind that an earlier run chose. Undefined if a commit has changed the size of its requests. It has no pairs if they get no replies. */
export function kindLike(
  choice: TimedKind,
  kinds: readonly NamedKind[],
  transfers: readonly Transfer[],
): NamedKind | undefined {
  const { name, requestBytes, replyBytes } = choice
  const asked = kinds.filter(
    (one) => one.pairs.length > 0 && isAbout(requestBytesOf(one), requestBytes),
  )
  const same = asked.filter(({ pairs }) =>
    isAbout(median(pairs.map(({ reply }) => reply.bytes)), replyBytes),
  )
  if (same.length > 0) return same.find((one) => one.name === name) ?? same[0]
  const rare = {
    name: undefined,
    pairs: rareRequestsOf(choice, transfers),
    unanswered: [],
    unread: [],
  }
  if (rare.pairs.length > 0) return rare
  const sent = kinds.flatMap((one) => (one.pairs.length > 0 ? [] : requestsOf(one)))
  const isIgnored = sent.filter(({ bytes }) => bytes === requestBytes).length >= PAIRS_MIN
  return asked[0] ?? (isIgnored ? rare : undefined)
}

/** The inference with this kind as the timed one. No other takes the place of a kind that gets no replies. */
export function timing({ name, pairs, unanswered }: NamedKind, inference: Inference): Inference {
  const kinds = kindsOf(inference)
  if (pairs[0]?.request === kinds[0]?.[0]?.request) return inference
  if (pairs.length === 0) return { withheld: NOT_ANSWERED }
  const timed = new Set(pairs.map(({ request }) => request))
  const others = kinds.filter((one) => !one.some(({ request }) => timed.has(request)))
  return { ...answeredOnly([pairs, ...others]), ...(name && { unanswered }) }
}
