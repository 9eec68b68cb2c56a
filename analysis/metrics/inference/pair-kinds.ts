/**
 * Tests whether one kind of message answers another, and pairs them. A reply belongs to the request whose value it
 * echoes. If replies echo nothing, they answer the requests in order.
 */
import { median, quantileSorted, sum } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { followsTimer } from './background-requests.ts'
import { EARLY_SHARE_MAX } from './in-phase.ts'
import { PAIRS_MIN, responseNs } from './inferred-cycle.ts'
import { type Field, type FieldValue, largestGroups, spreadSample } from './message-fields.ts'
import { namedSides } from './message-names.ts'
import { type Pair, pairInOrder, pairNeighbours, type Route } from './pair-in-order.ts'
import { arrivalOf, type Message, sentBetween, type Traffic } from './pair-messages.ts'

/** A request and its reply have the same route. How much a route says depends on which senders are known. */
export type Routing = {
  readonly ofRequest: (request: Message) => string
  readonly ofReply: (reply: Message) => string
}
export const BY_LINK: Routing = {
  ofRequest: ({ from, to }) => `${from} ${to}`,
  ofReply: ({ from, to }) => `${to} ${from}`,
}
export const BY_PROBER: Routing = { ofRequest: ({ from }) => from, ofReply: ({ to }) => to }
export const BY_ECHO_ALONE: Routing = { ofRequest: () => '', ofReply: () => '' }

/** A kind of request with its kind of reply. */
export type Exchange = {
  readonly requests: readonly Message[]
  readonly replies: readonly Message[]
  readonly pairs: readonly Pair[]
  /** `steady-delay` proves nothing by itself: the next request can follow a reply just as steadily. */
  readonly evidence: 'echo' | 'prompt-reply' | 'steady-delay'
  /** The values may agree without being echoed, because they rise like a clock, or many requests have the same. */
  readonly isEchoWeak: boolean
  /** The median time from a request's arrival until its reply is sent. */
  readonly delayNs: number
}

type Echo = { readonly inRequest: Field; readonly inReply: Field }
type Pairing = {
  readonly requests: Kind
  readonly replies: Kind
  readonly pairs: readonly Pair[]
  /** Sorted. */
  readonly delaysNs: readonly number[]
  readonly echo: Echo | undefined
  /** The echoed values are new on their links. */
  readonly isNew: boolean
}

const [SAMPLE_SIZE, CANDIDATES_MAX, CHANGING_FIELDS_MAX] = [24, 12, 32]
const ANSWERED_SHARE_MIN = 0.65
/** The other replies may be forwarded acks, or answer another kind of request. */
const PAIRED_REPLY_SHARE_MIN = 0.4
/** A true echo finds nearly all the pairs that their order finds. */
const ECHOED_SHARE_MIN = 0.8
const COMMON_SHARE_MIN = 0.25
const [UNIQUE_SHARE_MIN, NEW_SHARE_MIN, DIGITS_MAX] = [0.95, 0.85, 16]
/** The last digit of a clock also wraps around. */
const RISING_SHARE_MIN = 0.8
/** A prompt reply takes at most this share of the mean time between two such messages on its route. */
const PROMPT_SHARE_MAX = 1 / 4
/** The most by which the quartiles of a steady delay differ, as a ratio. */
const STEADY_SPREAD_MAX = 1.5
/** Kinds that are further apart than this many requests merely come at different times. */
const STEADY_GAPS_MAX = 3
const connectionOf: Field = ({ transfer }) => transfer.call ?? transfer.connection

/** The messages that have one value in a type field, indexed for both roles. */
export class Kind {
  readonly messages: readonly Message[]
  readonly routing: Routing
  /** By route, without those that were lost. */
  readonly asRequests: ReadonlyMap<string, readonly Message[]>
  readonly asReplies: ReadonlyMap<string, readonly Message[]>
  /** The mean time between two requests on one route. */
  readonly gapNs: number
  /** The same for messages of any kind. */
  readonly anyGapNs: number
  /** The requests that reached a running member. */
  readonly answerable: readonly Message[]
  readonly changingFields: readonly Field[]
  readonly #values = new Map<Message, FieldValue[]>()

  constructor(
    messages: readonly Message[],
    traffic: Traffic,
    fields: readonly Field[],
    routing: Routing,
  ) {
    const arrived = messages.filter(({ arrivesNs }) => arrivesNs !== null)
    const spanNs = (messages.at(-1)?.sentNs ?? 0) - (messages[0]?.sentNs ?? 0)
    this.messages = messages
    this.routing = routing
    this.asRequests = Map.groupBy(arrived, routing.ofRequest)
    this.asReplies = Map.groupBy(messages, routing.ofReply)
    this.gapNs = (spanNs * this.asRequests.size) / messages.length
    const all = traffic.messages
    const wholeNs = (all.at(-1)?.sentNs ?? 0) - (all[0]?.sentNs ?? 0)
    this.anyGapNs = (wholeNs * this.asReplies.size) / all.length
    // Requests that share a write get their replies together, with a longer silence between.
    const silenceNs = (2 * this.gapNs * arrived.length) / new Set(arrived.map(arrivalOf)).size
    this.answerable = arrived.filter(
      (one) => routing !== BY_LINK || !traffic.isSilent(one.to, arrivalOf(one), silenceNs),
    )
    this.changingFields = changingFields(messages, [connectionOf, ...fields])
  }

  /** The values of `changingFields`. */
  valuesOf(message: Message): FieldValue[] {
    const values = this.#values.get(message) ?? this.changingFields.map((field) => field(message))
    this.#values.set(message, values)
    return values
  }
}

/** The fields that may identify a request, because they change from one message on a link to the next. */
function changingFields(messages: readonly Message[], fields: readonly Field[]): Field[] {
  const successive = [...Map.groupBy(messages, BY_LINK.ofRequest).values()].flatMap((link) =>
    link.slice(1).map((one, at) => [link[at] as Message, one] as const),
  )
  const sample = spreadSample(successive, SAMPLE_SIZE)
  const some = spreadSample(messages, 2 * SAMPLE_SIZE)
  const changes = (field: Field): boolean => {
    let repeats = 0
    return sample.every(([a, b]) => field(a) !== field(b) || ++repeats <= sample.length / 4)
  }
  const found: { field: Field; valueCount: number }[] = []
  for (const field of fields) {
    const valueCount = changes(field) ? new Set(some.map(field)).size : 0
    if (valueCount >= PAIRS_MIN) found.push({ field, valueCount })
    if (found.length === CHANGING_FIELDS_MAX) break
  }
  return found.sort((a, b) => b.valueCount - a.valueCount).map(({ field }) => field)
}

/** Undefined unless `replies` answer `requests`. Their order and timing count only if they echo nothing, or what may be a clock. */
export function pairKinds(requests: Kind, replies: Kind): Exchange | undefined {
  const echo = findEcho(requests, replies)
  const byEcho = echo && exchangeOf(requests, replies, echo)
  const echoed = byEcho?.pairs.length ?? 0
  const possible = Math.min(requests.answerable.length, replies.messages.length)
  const isProven = byEcho?.isEchoWeak === false && echoed >= ECHOED_SHARE_MIN * possible
  if (requests.routing === BY_ECHO_ALONE || isProven) return byEcho
  const inOrder = exchangeOf(requests, replies, undefined)
  if (byEcho === undefined || inOrder?.evidence !== 'prompt-reply') return byEcho ?? inOrder
  // A clock in both messages looks like an echo, but would lose the slow replies.
  return echoed < ECHOED_SHARE_MIN * inOrder.pairs.length ? inOrder : byEcho
}

/**
 * The two fields whose values most often agree between neighbours on a route. The search starts from the rarer kind, because any
 * share of the requests may be lost, and one kind of reply may serve several kinds of request.
 */
function findEcho(requests: Kind, replies: Kind): Echo | undefined {
  const areRepliesRarer = replies.messages.length < requests.messages.length
  const [rarer, other] = areRepliesRarer ? [replies, requests] : [requests, replies]
  const { ofRequest, ofReply } = requests.routing
  const requestsBefore = (reply: Message): Message[] => {
    const onRoute = requests.asRequests.get(ofReply(reply)) ?? []
    const end = firstWhere(0, onRoute.length, (at) => arrivalOf(onRoute[at]) > reply.sentNs)
    return onRoute.slice(Math.max(0, end - CANDIDATES_MAX), end).reverse()
  }
  const repliesAfter = (request: Message): Message[] => {
    const onRoute = replies.asReplies.get(ofRequest(request)) ?? []
    return sentBetween(onRoute, arrivalOf(request), Number.POSITIVE_INFINITY, CANDIDATES_MAX)
  }
  // A counter that gains a byte moves the fields after it, so the sample covers all of the time.
  const outerFirst = areRepliesRarer ? replies.messages : requests.answerable.toReversed()
  const sample = spreadSample(outerFirst, SAMPLE_SIZE)
  const neighbours = sample
    .map(areRepliesRarer ? requestsBefore : repliesAfter)
    .map((near) => near.map((one) => other.valuesOf(one)))
  const columns = other.changingFields.map((field, at) => ({
    field,
    values: neighbours.map((near) => near.map((values) => values[at])),
  }))
  let best: [Field, Field] | undefined
  let missesToBeat = (1 - ANSWERED_SHARE_MIN) * sample.length
  for (const [at, own] of rarer.changingFields.entries()) {
    const wanted = sample.map((one) => rarer.valuesOf(one)[at])
    // Few values also agree by chance, so such a field must be clearly better than an earlier one.
    const handicap = best && new Set(wanted).size <= sample.length / 2 ? sample.length / 8 : 0
    for (const { field, values } of columns) {
      const misses = handicap + countMisses(wanted, values, missesToBeat)
      if (misses >= missesToBeat) continue
      best = areRepliesRarer ? [field, own] : [own, field]
      missesToBeat = misses
    }
  }
  return best && { inRequest: best[0], inReply: best[1] }
}

/** How many values are not among those of their neighbours. It stops counting at `missesMax`. */
function countMisses(
  sent: readonly FieldValue[],
  returned: readonly (readonly FieldValue[])[],
  missesMax: number,
): number {
  let misses = 0
  for (let at = 0; at < sent.length && misses < missesMax; at++) {
    const order = sent[at] === undefined ? -1 : (returned[at]?.indexOf(sent[at]) ?? -1)
    // The first replies and the last requests may have their partners outside the capture.
    if (order < 0) misses += at < sent.length / 4 ? 1 / 4 : 1
    // A single digit soon recurs by chance, so a match with a later reply is worth a little less.
    else misses += order / (4 * CANDIDATES_MAX)
  }
  return misses
}

function exchangeOf(requests: Kind, replies: Kind, echo: Echo | undefined): Exchange | undefined {
  const isNew = echo !== undefined && isNewOnLinks(requests, echo.inRequest)
  const isNamed =
    namedSides([
      { request: requests.messages[0] as Message, reply: replies.messages[0] as Message },
    ]) === 2
  // Any two kinds have some pairs by chance, so without such proof most requests must have a reply.
  const shareMin = isNew || isNamed ? 0 : ANSWERED_SHARE_MIN
  const pairsMin = Math.max(PAIRS_MIN, shareMin * requests.answerable.length)
  if (replies.messages.length < pairsMin) return undefined
  const routes = [...requests.asRequests].map(([route, sent]) => ({
    requests: sent,
    replies: replies.asReplies.get(route) ?? [],
  }))
  const found = echo ? routes.flatMap((route) => pairByEcho(route, echo)) : pairInOrder(routes)
  const pairs = found.filter(({ request, reply }) => request.to !== reply.to)
  if (pairs.length < pairsMin) return undefined
  const delaysNs = pairs.map(responseNs).sort((a, b) => a - b)
  const evidence = evidenceOf({ requests, replies, pairs, delaysNs, echo, isNew })
  const delayNs = quantileSorted(delaysNs, 0.5)
  if (evidence === undefined) return undefined
  // Gossip among the requests must not make a counter look less like a clock, or a field that joins them would win.
  const answered = pairs.map(({ request }) => request).sort((a, b) => a.sentNs - b.sentNs)
  const isEchoWeak =
    echo !== undefined &&
    (risesWithTime(answered, echo.inRequest) || hasCommonValue(requests.messages, echo.inRequest))
  return {
    requests: requests.messages,
    replies: replies.messages,
    pairs,
    evidence,
    isEchoWeak,
    delayNs,
  }
}

function pairByEcho({ requests, replies }: Route, { inRequest, inReply }: Echo): Pair[] {
  const byValue = Map.groupBy(replies, inReply)
  return [...Map.groupBy(requests, inRequest)].flatMap(([value, alike]) =>
    pairNeighbours({ requests: alike, replies: byValue.get(value) ?? [] }),
  )
}

/** Whether the field has more values than a digit, and a link's latest requests repeat hardly any. A single byte wraps around. */
function isNewOnLinks({ asRequests, messages }: Kind, field: Field): boolean {
  const latest = [...asRequests.values()].map((sent) => sent.slice(-SAMPLE_SIZE).map(field))
  const newCount = sum(latest.map((values) => new Set(values).size))
  const { size } = new Set(messages.slice(-8 * SAMPLE_SIZE).map(field))
  return size > DIGITS_MAX && newCount >= NEW_SHARE_MIN * latest.flat().length
}

/** Messages on two timers keep a distance that depends on their link. The delays of replies vary on a link as they do between links. */
function followTimers(pairs: readonly Pair[], lowNs: number, highNs: number): boolean {
  const byLink = Map.groupBy(pairs, ({ request }) => BY_LINK.ofRequest(request))
  const changesNs = [...byLink.values()].flatMap((link) =>
    link.slice(1).map((one, at) => Math.abs(responseNs(one) - responseNs(link[at] as Pair))),
  )
  return highNs > 1.05 * lowNs && median([0, ...changesNs]) < (highNs - lowNs) / 8
}

function hasCommonValue(messages: readonly Message[], field: Field): boolean {
  const [commonest = []] = largestGroups(messages, field, 1)
  return commonest.length > COMMON_SHARE_MIN * messages.length
}

function risesWithTime(messages: readonly Message[], field: Field): boolean {
  const values = messages.slice(-4 * SAMPLE_SIZE).flatMap((one) => field(one) ?? [])
  const rises = values.slice(1).filter((value, at) => value >= (values[at] ?? ''))
  return field !== connectionOf && rises.length >= RISING_SHARE_MIN * (values.length - 1)
}

/** Why the pairs are more than coincidence, if they are. Any two kinds of message can be paired somehow. */
function evidenceOf(pairing: Pairing): Exchange['evidence'] | undefined {
  const { requests, replies, pairs, delaysNs, echo, isNew } = pairing
  const [lowNs, highNs] = [quantileSorted(delaysNs, 0.25), quantileSorted(delaysNs, 0.75)]
  // On a single link, two timers are often close by chance.
  const [busiest = []] = largestGroups(pairs, ({ request }) => BY_LINK.ofRequest(request), 1)
  const isOneLink = busiest.length > 0.8 * pairs.length
  const gapNs = Math.min(requests.gapNs, replies.gapNs)
  const promptNs = (PROMPT_SHARE_MAX * gapNs) / (isOneLink ? 8 : 1)
  const replyShare = pairs.length / replies.messages.length
  const isSteady =
    highNs <= Math.min(STEADY_SPREAD_MAX * lowNs, STEADY_GAPS_MAX * gapNs) &&
    replyShare >= ANSWERED_SHARE_MIN
  const isPrompt = highNs < promptNs
  // Values that no two requests share need no further proof. Counters of different members also agree by themselves.
  const { size: valueCount } = new Set(echo && pairs.map(({ request }) => echo.inRequest(request)))
  if (valueCount >= Math.max(DIGITS_MAX, UNIQUE_SHARE_MIN * pairs.length)) return 'echo'
  if (earlyCount(pairing, 4 * highNs) > EARLY_SHARE_MAX * pairs.length) return undefined
  if (echo !== undefined)
    return isPrompt || ((isNew || isSteady) && !followTimers(pairs, lowNs, highNs))
      ? 'echo'
      : undefined
  if (replyShare < PAIRED_REPLY_SHARE_MIN) return undefined
  // Scuttlebutt's digests come from a timer and in reaction to others, but each gets exactly one delta.
  const isOneToOne =
    pairs.length >= UNIQUE_SHARE_MIN * Math.max(requests.messages.length, replies.messages.length)
  const looksLikeProbe =
    namedSides(pairs) === 2 || (isSteady && (isOneToOne || followsTimer(requests.messages)))
  if (isPrompt && looksLikeProbe) return 'prompt-reply'
  // Rare kinds of gossip come in episodes, and so follow each other much sooner than their own rates suggest.
  if (2 * highNs < Math.min(promptNs, PROMPT_SHARE_MAX * replies.anyGapNs)) return 'prompt-reply'
  return isSteady ? 'steady-delay' : undefined
}

/** Counts the requests whose only timely "reply" came just before them, as happens if both follow timers in phase. */
function earlyCount({ requests, replies, pairs, echo }: Pairing, withinNs: number): number {
  const timely = pairs.filter((one) => responseNs(one) <= withinNs)
  const paired = new Set(timely.flatMap(({ request, reply }) => [request, reply]))
  return requests.answerable.filter((request) => {
    if (paired.has(request)) return false
    const onRoute = replies.asReplies.get(requests.routing.ofRequest(request)) ?? []
    const atNs = arrivalOf(request)
    return sentBetween(onRoute, atNs - withinNs, atNs, CANDIDATES_MAX).some(
      (one) => !paired.has(one) && echo?.inReply(one) === echo?.inRequest(request),
    )
  }).length
}

export function clearCount(pairs: readonly Pair[]): number {
  return pairs.filter(({ isClear }) => isClear).length
}

/** The median size of a request and its reply together. */
export function bytesOf({ pairs }: Exchange): number {
  return median(pairs.map(({ request, reply }) => request.bytes + reply.bytes))
}
