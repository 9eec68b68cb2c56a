/** Divides all messages of one transport into the rows of the table of exchanges. */
import { median } from 'simple-statistics'
import {
  type Inference,
  kindsOf,
  type RoundTrip,
  roundTripsOf,
  unpairedIn,
} from './inferred-cycle.ts'
import type { NameOf } from './kind-names.ts'
import { isAbout } from './match-kinds.ts'
import { KINDS_MAX, largestGroups, similarSize, spreadSample } from './message-fields.ts'
import { isTypedAsProbe } from './message-names.ts'
import { RECURRENCES_MIN } from './message-types.ts'
import type { Requests } from './outcomes.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
import { pairPromptly } from './rare-requests.ts'
import { isLongPollBackwards } from './request-kinds.ts'

export type NamedKind = {
  /** Undefined if only its size identifies it. */
  readonly name: string | undefined
  readonly pairs: readonly RoundTrip[]
  readonly unanswered: Transfer[]
  /** Those for which neither a reply nor its absence can be shown. */
  readonly unread: Transfer[]
  readonly isOneWay?: boolean
}

/** The name of the row for all messages that are too rare or too varied for one of their own. */
export const OTHER = 'other'
const [SAMPLE_SIZE, PAIRED_SHARE_MIN] = [16, 0.65]
/** Encrypted gossip has many sizes, so a size gets a row only with this share of the unpaired messages. */
const SIZE_SHARE_MIN = 0.2

/** If there are cycles, their kind comes first. */
export function namedKinds(
  inference: Inference,
  transfers: readonly Transfer[],
  nameOf: NameOf,
): NamedKind[] {
  const [found, ...others] = kindsOf(inference)
  // HTTP says better than the inference which messages belong together.
  const calls = [...Map.groupBy(transfers, ({ call }) => call).values()].flatMap(
    ([request, reply, more]) =>
      request?.method && reply?.method === '' && !more ? { request, reply } : [],
  )
  const inCalls = new Set(calls.map(({ request }) => request))
  // The inference keeps few kinds, and so may miss calls like the timed ones.
  const usual = found?.at(-1)?.request
  const isLikeTimed = ({ request }: RoundTrip): boolean =>
    usual !== undefined && isAbout(request.bytes, usual.bytes) && nameOf(request) === nameOf(usual)
  const timed = found && [
    ...new Map([...found, ...calls.filter(isLikeTimed)].map((one) => [one.request, one])).values(),
  ]
  const inTimed = new Set(timed?.map(({ request }) => request))
  // A kind with many names has no type in that place.
  const byName = (pairs: RoundTrip[]): RoundTrip[][] => {
    const groups = [...Map.groupBy(pairs, ({ request }) => nameOf(request)).values()]
    return groups.length <= KINDS_MAX || pairs[0]?.request.method ? groups : [pairs]
  }
  const untimed = [
    calls.filter(({ request }) => !inTimed.has(request)),
    ...others.map((pairs) => pairs.filter(({ request }) => !inCalls.has(request))),
  ]
    .flatMap(byName)
    .filter((pairs) => !isLongPollBackwards(pairs))
  const left = unpairedIn(transfers, inference).filter(
    (one) => !inCalls.has(one) && one.method !== '',
  )
  const known = withUnpaired(timed ? [timed, ...untimed] : untimed, left, nameOf, 'unanswered')
  const rare = withUnpaired(rarePairs(known.rest, nameOf), known.rest, nameOf, 'unread')
  return [...known.kinds, ...rare.kinds, ...unpairedKinds(rare.rest, left, nameOf)]
}

/** Gives each kind the messages that have its name and no reply, with this `fate`. `rest` belongs to none of them. */
function withUnpaired(
  paired: readonly (readonly RoundTrip[])[],
  messages: readonly Transfer[],
  nameOf: NameOf,
  fate: 'unanswered' | 'unread',
): { kinds: NamedKind[]; rest: Transfer[] } {
  const usualName = (pairs: readonly RoundTrip[], side: keyof RoundTrip): string | undefined => {
    const names = spreadSample(pairs, SAMPLE_SIZE).map((one) => nameOf(one[side]))
    return largestGroups(names, String, 1)[0]?.[0]
  }
  const kinds = paired.map(
    (pairs): NamedKind => ({
      name: usualName(pairs, 'request'),
      pairs,
      unanswered: [],
      unread: [],
    }),
  )
  const replyNames = new Set(paired.map((pairs) => usualName(pairs, 'reply')))
  const sizes = paired.map((pairs) => new Set(pairs.map(({ request }) => request.bytes)))
  const inPairs = new Set(paired.flat().flatMap(Object.values))
  const rest = messages.filter((message) => {
    if (inPairs.has(message)) return false
    const name = nameOf(message)
    const kind = kinds.find(
      (one, at) => one.name === name && (name || sizes[at]?.has(message.bytes)),
    )
    // A message that has only the size of a request may be gossip.
    kind?.[name ? fate : 'unread'].push(message)
    // A reply that came too late is no kind of its own.
    return kind === undefined && (name === undefined || !replyNames.has(name))
  })
  return { kinds, rest }
}

/** Kinds that are too rare for the inference: most messages of one type, each promptly followed by one of another. */
function rarePairs(messages: readonly Transfer[], nameOf: NameOf): RoundTrip[][] {
  const byName = Map.groupBy(messages, nameOf)
  const prompt = roundTripsOf(pairPromptly(new Traffic(messages), Boolean, Boolean))
  const namesOf = (pair: RoundTrip): (string | undefined)[] => Object.values(pair).map(nameOf)
  return [...Map.groupBy(prompt, (pair) => namesOf(pair).join()).values()].filter((pairs) => {
    const [asked, replied] = namesOf(pairs[0] as RoundTrip)
    const counts = [asked, replied].map((name) => byName.get(name)?.length ?? 0)
    const countMin = Math.max(RECURRENCES_MIN, PAIRED_SHARE_MIN * Math.max(...counts))
    return asked && replied && asked !== replied && pairs.length >= countMin
  })
}

/** Without a pair, only a name or HTTP shows which messages are requests. Any other message that came back may be the reply. */
function unpairedKinds(messages: Transfer[], all: Transfer[], nameOf: NameOf): NamedKind[] {
  const sizeOf = similarSize(messages)
  const byCall = Map.groupBy(messages, ({ call }) => call)
  // The messages of a stream may be heartbeats.
  const isRequest = ({ method, call, content }: Transfer): boolean =>
    method ? byCall.get(call)?.length === 1 : isTypedAsProbe(content)
  const others = new Traffic(all.filter((one) => !isRequest(one)))
  const mayHaveReply = ({ from, to, sentNs, call }: Transfer): boolean =>
    call === undefined && (others.link(to, from).at(-1)?.sentNs ?? 0) > sentNs
  const groups = largestGroups(
    messages,
    (one) => nameOf(one) ?? `${isRequest(one)} ${sizeOf(one)}`,
    KINDS_MAX,
  )
  const kinds = groups.flatMap((alike): NamedKind | [] => {
    const first = alike[0] as Transfer
    const name = nameOf(first)
    const countMin = Math.max(RECURRENCES_MIN, name ? 0 : SIZE_SHARE_MIN * messages.length)
    if (!first.method && alike.length < countMin) return []
    const { unanswered = [], unread = [] } = Object.groupBy(alike, (one) =>
      isRequest(one) && !mayHaveReply(one) ? 'unanswered' : 'unread',
    )
    return { name, pairs: [], unanswered, unread, isOneWay: !isRequest(first) }
  })
  const listed = new Set(kinds.flatMap(requestsOf))
  const unread = messages.filter((one) => !listed.has(one))
  return [...kinds, { name: OTHER, pairs: [], unanswered: [], unread, isOneWay: true }]
}

export function requestsOf({ pairs, unanswered, unread }: Requests): Transfer[] {
  return [...pairs.map(({ request }) => request), ...unanswered, ...unread]
}

/** The median size of its requests or one-way messages. */
export function requestBytesOf(kind: NamedKind): number {
  const sizes = requestsOf(kind).map(({ bytes }) => bytes)
  return sizes.length === 0 ? 0 : Math.round(median(sizes))
}
