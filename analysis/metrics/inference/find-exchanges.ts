/**
 * Finds the kinds of request and reply in traffic of an unknown format. Each field that may hold a message's type is
 * tried, and the one under which the most messages pair up is taken.
 */
import { mean, sum } from 'simple-statistics'
import { timerTicks } from './background-requests.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import {
  contentFields,
  type Field,
  KINDS_MAX,
  largestGroups,
  typeFields,
} from './message-fields.ts'
import { isNamedProbe, namedSides } from './message-names.ts'
import { bytesOf, clearCount, type Exchange, Kind, pairKinds, type Routing } from './pair-kinds.ts'
import type { Message, Traffic } from './pair-messages.ts'

export type Exchanges = {
  readonly typeOf: Field
  /** No message is in two of their pairs. */
  readonly exchanges: readonly Exchange[]
  /** Those whose messages pair up equally well in another way, with another delay. */
  readonly contested: ReadonlySet<Exchange>
}

type Trial = Exchanges & { readonly routing: Routing }
type Criterion = (exchanges: readonly Exchange[]) => number

/** Fields are tried on this many of the latest messages. */
const TRIAL_MESSAGES = 800
/** Counts within this ratio are taken as equal. */
const EQUAL_COUNT = 0.95
/** Messages that one handler sends in a row are at most this far apart. */
const TOGETHER_NS = 200_000
const ASKED_SHARE_MIN = 0.6
const STRENGTH: Readonly<Record<Exchange['evidence'], number>> = {
  echo: 2,
  'prompt-reply': 1,
  'steady-delay': 0,
}

/** What makes one field a better type than another. Each criterion breaks the ties of those before it. */
const CRITERIA: readonly Criterion[] = [
  (all) => sum(all.map(namedCount)),
  (all) => sum(all.map((one) => weightOf(one, all))),
  // Requests get lost, but no reply is sent unasked.
  (all) => mean(all.map(({ pairs, replies }) => pairs.length / replies.length)),
  // A field that joins gossip to the requests makes them seem lost.
  (all) =>
    sum(all.map(({ pairs }) => pairs.length)) / sum(requestKinds(all).map(({ length }) => length)),
  // A field that joins two kinds of request hides their timers.
  (all) => sum(requestKinds(all).map(timerTicks)),
  // A field that splits one kind explains no more with more exchanges.
  (all) => 1 / all.length,
]

/** Undefined if no kind of message answers another. */
export function findExchanges(
  traffic: Traffic,
  routings: readonly Routing[],
): Exchanges | undefined {
  const latest = traffic.messages.slice(-TRIAL_MESSAGES)
  const fields = contentFields(latest)
  const exchangesIn = (
    messages: readonly Message[],
    typeOf: Field,
    routing: Routing,
  ): Exchanges => {
    const kinds = largestGroups(messages, typeOf, KINDS_MAX)
      .filter(({ length }) => length >= PAIRS_MIN)
      .map((alike) => new Kind(alike, traffic, fields, routing))
    const candidates = kinds.flatMap((requests) =>
      kinds
        .filter((one) => one !== requests)
        .flatMap((replies) => pairKinds(requests, replies) ?? []),
    )
    const asked = withoutOneWayReplies(candidates)
    const { exchanges, contested } = withoutRivals(asked)
    const rivals = candidates.filter((one) => !one.isEchoWeak || asked.includes(one))
    const preceded = exchanges.filter((one) => rivals.some((rival) => echoesSooner(rival, one)))
    return { typeOf, exchanges, contested: new Set([...contested, ...preceded]) }
  }
  const types = typeFields(traffic.messages, fields)
  // If only one of two members probes, the type passes for an address, but a name still shows the requests.
  if (traffic.bySender.size === 2) types.push((one) => Number(isNamedProbe(one)))
  const trials: Trial[] = []
  for (const typeOf of types) {
    const tried = routings.map((routing) => ({ routing, ...exchangesIn(latest, typeOf, routing) }))
    trials.push(...tried.filter(({ exchanges }) => exchanges.length > 0))
    if (trials.some((trial) => isConclusive(trial, latest.length))) break
  }
  const [best] = CRITERIA.reduce(withHighest, trials)
  if (best === undefined || latest.length === traffic.messages.length) return best
  const whole = exchangesIn(traffic.messages, best.typeOf, best.routing)
  return whole.exchanges.length > 0 ? whole : undefined
}

/**
 * Pairs count for more if they are clear and well proven. They count for less if many replies are left over, because the
 * field has then mixed several kinds, such as Pekko's heartbeats and handshakes.
 */
function weightOf(exchange: Exchange, all: readonly Exchange[]): number {
  const { pairs, replies } = exchange
  const askedCount = sum(all.map((one) => (one.replies === replies ? one.pairs.length : 0)))
  const askedShare = askedCount / replies.length
  return (pairs.length + clearCount(pairs)) * (1 + proofOf(exchange)) * askedShare
}

function namedCount({ pairs }: Exchange): number {
  return namedSides(pairs) === 2 ? pairs.filter((one) => namedSides([one]) === 2).length : 0
}

/** An echo that may be a clock proves no more than a prompt reply. */
function proofOf({ evidence, isEchoWeak }: Exchange): number {
  return STRENGTH[isEchoWeak ? 'prompt-reply' : evidence]
}

function requestKinds(all: readonly Exchange[]): (readonly Message[])[] {
  return [...new Set(all.map(({ requests }) => requests))]
}

/** No other field can do better if nearly all messages pair up, and the requests are sent one per period. */
function isConclusive({ exchanges }: Trial, messageCount: number): boolean {
  return exchanges.some(
    ({ pairs, requests, evidence }) =>
      evidence === 'echo' &&
      2 * Math.min(pairs.length, timerTicks(requests)) >= EQUAL_COUNT * messageCount,
  )
}

function withHighest(trials: Trial[], criterion: Criterion): Trial[] {
  const scores = trials.map(({ exchanges }) => criterion(exchanges))
  return trials.filter((_, at) => (scores[at] ?? 0) >= EQUAL_COUNT * Math.max(...scores))
}

/** A kind of message that is often sent unasked is gossip, even if its timer happens to follow that of a request. */
function withoutOneWayReplies(candidates: readonly Exchange[]): Exchange[] {
  const asked = new Set(candidates.flatMap(({ pairs }) => pairs.map(({ reply }) => reply)))
  return candidates.filter(
    ({ replies }) =>
      replies.filter((one) => asked.has(one)).length >= ASKED_SHARE_MIN * replies.length,
  )
}

/** Gives each message to the exchange with the best claim to it. Gossip that accompanies a ping also precedes its ack. */
function withoutRivals(candidates: readonly Exchange[]): Omit<Exchanges, 'typeOf'> {
  // The third message of a handshake follows a reply, which does not make that reply a request.
  const follows = (earlier: readonly Exchange[], later: Exchange): boolean =>
    earlier.some(
      (other) =>
        other.replies === later.requests &&
        other.requests !== later.replies &&
        STRENGTH[other.evidence] >= Math.max(STRENGTH['prompt-reply'], proofOf(later)) &&
        other.pairs.length > later.requests.length / 2,
    )
  const openings = candidates.filter((one) => !follows(candidates, one))
  const thirds = candidates.filter((one) => follows(openings[0] ? openings : candidates, one))
  // If members count in step, a third message also seems to echo a request of its recipient.
  const endsInThird = ({ replies, pairs }: Exchange): boolean =>
    thirds.some((one) => one.replies === replies && one.pairs.length >= pairs.length)
  const ranked = candidates
    .filter((one) => !(thirds.includes(one) || endsInThird(one)) || namedSides(one.pairs) === 2)
    .map((exchange) => ({
      exchange,
      rank: 3 * STRENGTH[exchange.evidence] + namedSides(exchange.pairs),
    }))
    .sort((a, b) => b.rank - a.rank || compareFit(a.exchange, b.exchange))
  type Claim = (typeof ranked)[number]
  const owners = new Map<Message, Claim>()
  const disputed = new Set<Message>()
  const accepted: Claim[] = []
  const contested = new Set<Claim>()
  for (const claim of ranked) {
    const { pairs } = claim.exchange
    const rivals = pairs.flatMap(
      ({ request, reply }) => owners.get(request) ?? owners.get(reply) ?? [],
    )
    if (rivals.length > pairs.length / 2) {
      const rival = rivals[rivals.length >> 1] as Claim
      if (rival.rank === claim.rank && contests(claim.exchange, rival.exchange))
        contested.add(rival)
      continue
    }
    accepted.push(claim)
    for (const message of pairs.flatMap(({ request, reply }) => [request, reply])) {
      if (owners.has(message)) disputed.add(message)
      owners.set(message, claim)
    }
  }
  const exchanges = accepted.map(({ exchange }) => ({
    ...exchange,
    pairs: exchange.pairs.filter(
      ({ request, reply }) => !disputed.has(request) && !disputed.has(reply),
    ),
  }))
  return {
    exchanges: exchanges.filter(({ pairs }) => pairs.length > 0),
    contested: new Set(exchanges.filter((_, at) => contested.has(accepted[at] as Claim))),
  }
}

function haveEqualCounts(a: Exchange, b: Exchange): boolean {
  const counts = [clearCount(a.pairs), clearCount(b.pairs)]
  return Math.min(...counts) >= EQUAL_COUNT * Math.max(...counts)
}

/** The exchange with more clear pairs comes first, or else the smaller, because pings and acks are smaller than gossip. */
function compareFit(a: Exchange, b: Exchange): number {
  if (!haveEqualCounts(a, b)) return clearCount(b.pairs) - clearCount(a.pairs)
  return bytesOf(a) - bytesOf(b) || a.replies.length - b.replies.length
}

function contests(loser: Exchange, winner: Exchange): boolean {
  const leadNs = winner.delayNs - loser.delayNs
  // A value that comes back twice is answered by the first message.
  return (
    haveEqualCounts(loser, winner) &&
    (winner.evidence === 'echo' ? leadNs : Math.abs(leadNs)) > TOGETHER_NS
  )
}

/** Gossip that counts in step with the requests seems to echo them, and has more pairs than the replies of a lossy member. */
function echoesSooner(rival: Exchange, winner: Exchange): boolean {
  const isSooner = rival.evidence === 'echo' && rival.delayNs + TOGETHER_NS < winner.delayNs
  if (!winner.isEchoWeak || !isSooner) return false
  // An error answers other requests than the acks do.
  const answered = new Set(winner.pairs.map(({ request }) => request))
  return rival.pairs.filter(({ request }) => answered.has(request)).length > rival.pairs.length / 2
}
