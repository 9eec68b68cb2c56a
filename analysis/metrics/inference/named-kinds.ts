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
import { KINDS_MAX, largestGroups, similarSize, spreadSample } from './message-fields.ts'
import { isTypedAsProbe } from './message-names.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
import { pairPromptly } from './rare-requests.ts'
import { isLongPollBackwards } from './request-kinds.ts'

export type NamedKind = {
  /** Undefined if only its size identifies it. */
  readonly name: string | undefined
  readonly pairs: readonly RoundTrip[]
  /** Its messages that have no reply. */
  readonly unpaired: readonly Transfer[]
  /** They are requests even if none is answered, because HTTP or their name says so. */
  readonly areRequests?: boolean
}

/** The name of the row for all messages that are too rare or too varied for one of their own. */
export const OTHER = 'other'
const [SAMPLE_SIZE, RECURRENCES_MIN, PAIRED_SHARE_MIN] = [16, 3, 0.65]
/** Encrypted gossip has many sizes, so a size gets a row only with this share of the unpaired messages. */
const SIZE_SHARE_MIN = 0.2

/** If there are cycles, their kind comes first, with the requests of its name that have no reply. */
export function namedKinds(
  inference: Inference,
  transfers: readonly Transfer[],
  nameOf: NameOf,
): NamedKind[] {
  const left = unpairedIn(transfers, inference)
  const names = new Map(left.map((one) => [one, nameOf(one)]))
  const found = kindsOf(inference)
  const timed = found.slice(0, 1)
  const others = [...found.slice(1), ...rarePairs(left, (one) => names.get(one))]
  const paired = new Set(others.flat().flatMap(Object.values))
  const usualName = (pairs: readonly RoundTrip[], side: keyof RoundTrip): string | undefined =>
    largestGroups(
      spreadSample(pairs, SAMPLE_SIZE).map((one) => nameOf(one[side])),
      String,
      1,
    )[0]?.[0]
  const answered = [
    ...timed,
    ...others
      .filter((pairs) => !isLongPollBackwards(pairs))
      .flatMap((pairs) => [
        ...Map.groupBy(pairs, ({ request }) => request.method && nameOf(request)).values(),
      ]),
  ].map((pairs) => ({ name: usualName(pairs, 'request'), pairs, unpaired: [] as Transfer[] }))
  const replyNames = new Set(answered.map(({ pairs }) => usualName(pairs, 'reply')))
  const sizes = answered.map(({ pairs }) => new Set(pairs.map(({ request }) => request.bytes)))
  const oneWay = left.filter((message) => {
    if (paired.has(message) || message.method === '') return false
    const name = names.get(message)
    const kind = answered.find(
      (one, at) => one.name === name && (name !== undefined || sizes[at]?.has(message.bytes)),
    )
    kind?.unpaired.push(message)
    // A reply that came too late is no kind of its own.
    return kind === undefined && (name === undefined || !replyNames.has(name))
  })
  return [...answered, ...oneWayKinds(oneWay, transfers, (one) => names.get(one))]
}

/** Kinds that are too rare for the inference. HTTP pairs even one call, and other messages must be followed promptly by one other type. */
function rarePairs(messages: readonly Transfer[], nameOf: NameOf): RoundTrip[][] {
  const calls = [...Map.groupBy(messages, ({ call }) => call).values()].flatMap(
    ([request, reply, more]) =>
      request?.method && reply?.method === '' && !more ? { request, reply } : [],
  )
  const typed = messages.filter((one) => one.call === undefined && nameOf(one) !== undefined)
  const ofType = Map.groupBy(typed, nameOf)
  const prompt = roundTripsOf(
    pairPromptly(
      new Traffic(typed),
      () => true,
      () => true,
    ),
  )
  const byTypes = Map.groupBy(prompt, ({ request, reply }) => `${nameOf(request)} ${nameOf(reply)}`)
  const recurring = [...byTypes.values()].filter((pairs) => {
    const [asked, replied] = Object.values(pairs[0] as RoundTrip).map(
      (one) => ofType.get(nameOf(one)) ?? [],
    )
    const countMin = PAIRED_SHARE_MIN * Math.max(asked?.length ?? 0, replied?.length ?? 0)
    return asked !== replied && pairs.length >= Math.max(RECURRENCES_MIN, countMin)
  })
  return [calls, ...recurring].filter(({ length }) => length > 0)
}

function oneWayKinds(
  messages: readonly Transfer[],
  all: readonly Transfer[],
  nameOf: NameOf,
): NamedKind[] {
  const sizeOf = similarSize(messages)
  const groups = largestGroups(messages, (one) => nameOf(one) ?? sizeOf(one), KINDS_MAX)
  const byCall = Map.groupBy(all, ({ call }) => call)
  const kinds = groups.flatMap((unpaired): NamedKind | [] => {
    const first = unpaired[0] as Transfer
    const name = nameOf(first)
    const countMin = name === undefined ? SIZE_SHARE_MIN * messages.length : 0
    if (!first.method && unpaired.length < Math.max(RECURRENCES_MIN, countMin)) return []
    // The messages of a stream may be heartbeats.
    const isCall = Boolean(first.method) && byCall.get(first.call)?.length === 1
    return { name, pairs: [], unpaired, areRequests: isCall || isTypedAsProbe(first.content) }
  })
  const listed = new Set(kinds.flatMap(({ unpaired }) => unpaired))
  const unpaired = messages.filter((one) => !listed.has(one))
  return [...kinds, { name: OTHER, pairs: [], unpaired }]
}

/** The median size of its requests or one-way messages. */
export function requestBytesOf({ pairs, unpaired }: NamedKind): number {
  const messages = pairs.length > 0 ? pairs.map(({ request }) => request) : unpaired
  return messages.length === 0 ? 0 : Math.round(median(messages.map(({ bytes }) => bytes)))
}
