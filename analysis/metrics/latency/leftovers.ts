/**
 * Finding a kind of request takes about a dozen replies, and a probe can be rarer than that. So every message that is
 * left over must be accounted for: it is either part of an exchange that can be timed, or it leaves a doubt. Even
 * a one-way type on a timer could be a ping, whose ack rides on another message.
 */
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { ROUND_NS, type RoundTrip } from './inferred-cycle.ts'
import type { Transfer } from './pair-messages.ts'
import {
  promptPairs,
  reactionLimitNs,
  withoutPairs,
  withoutReceipts,
} from './unaccounted-messages.ts'
import { haveOverlappingSizes } from './uncertain-pairs.ts'

export type Leftovers = {
  /** They may be of several kinds, so only the longest says anything about a probe among them. */
  readonly exchanges: readonly RoundTrip[]
  /** The messages that could be pings or acks, and whose RTT is unknown. */
  readonly doubtful: readonly Transfer[]
}

/** The time that is reported. */
export type Span = { readonly fromNs: number; readonly toNs: number }

/** Messages that are further apart are not taken for one exchange. */
export const EXCHANGE_NS_MAX = 1e9

/** `unexplained` may begin before the span, and may mix transports, because an ack need not take its ping's. */
export function leftoversOf(
  unexplained: readonly Transfer[],
  timed: readonly RoundTrip[],
  span: Span,
): Leftovers {
  const reactionNs = reactionLimitNs(timed)
  const inOrder = withoutReceipts(unexplained, timed, reactionNs).toSorted(
    (a, b) => a.sentNs - b.sentNs,
  )
  const conversations = shortConversations(inOrder)
  const inConversation = new Set(conversations.map(({ request }) => request.connection))
  const rest = inOrder.filter(({ connection }) => !inConversation.has(connection))
  const isReported = ({ request }: RoundTrip): boolean => request.sentNs >= span.fromNs
  const byTime = promptPairs(rest, Math.max(ROUND_NS, reactionNs))
  const pairs = haveOverlappingSizes(byTime.filter(isReported)) ? [] : byTime
  const unpaired = withoutPairs(rest, pairs).filter(
    ({ sentNs, arrivesNs }) => sentNs >= span.fromNs && arrivesNs !== null,
  )
  const exchanges = [...conversations, ...pairs].filter(isReported)
  return {
    exchanges,
    doubtful: [
      ...(mayAllAwaitReplies(unpaired, span) ? [] : unpaired),
      ...mayHaveOnlyReceipts(exchanges),
    ],
  }
}

/** A reply may be only a receipt, such as HTTP's 202, and the ack then comes as a later request in the opposite direction. */
function mayHaveOnlyReceipts(exchanges: readonly RoundTrip[]): Transfer[] {
  const requests = exchanges.map(({ request }) => request)
  return requests.filter((ping) => requests.some((ack) => mayAnswer(ping, ack)))
}

/** The first and the last message of each connection that was used briefly, and in both directions. */
function shortConversations(inOrder: readonly Transfer[]): RoundTrip[] {
  return [...Map.groupBy(inOrder, ({ connection }) => connection).values()].flatMap((messages) => {
    const [request, reply] = [messages[0], messages.at(-1)]
    if (request?.connection === undefined || reply === undefined) return []
    const isAnswered = messages.some(({ from }) => from !== request.from)
    return isAnswered && reply.sentNs - request.sentNs <= EXCHANGE_NS_MAX ? { request, reply } : []
  })
}

/** Whether the messages were all sent just before the end, and none could be the reply to another. */
function mayAllAwaitReplies(messages: readonly Transfer[], { toNs }: Span): boolean {
  return messages.every(
    (one) =>
      one.sentNs > toNs - EXCHANGE_NS_MAX && !messages.some((other) => mayAnswer(one, other)),
  )
}

function mayAnswer(request: Transfer, { from, to, sentNs }: Transfer): boolean {
  const mayBeSame = (one: string, other: string): boolean =>
    one === other || one === UNKNOWN_MEMBER || other === UNKNOWN_MEMBER
  return (
    sentNs > request.sentNs &&
    to !== request.to &&
    mayBeSame(request.to, from) &&
    mayBeSame(request.from, to)
  )
}
