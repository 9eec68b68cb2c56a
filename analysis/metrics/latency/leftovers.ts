/**
 * Finding a kind of request takes about a dozen replies, and a probe can be rarer than that. So every message that is
 * left over must be accounted for: it is either part of an exchange that can be timed, or it leaves a doubt.
 */
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { ROUND_NS, type RoundTrip } from './inferred-cycle.ts'
import { withoutTypedGossip } from './one-way-gossip.ts'
import { Traffic, type Transfer } from './pair-messages.ts'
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
  /** In the order of sending. */
  readonly unpaired: readonly Transfer[]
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
  const { messages } = new Traffic(withoutReceipts(unexplained, timed, reactionNs))
  const conversations = shortConversations(messages.map(({ transfer }) => transfer))
  const inConversation = new Set(conversations.map(({ request }) => request.connection))
  const rest = withoutTypedGossip(
    messages.filter(({ transfer }) => !inConversation.has(transfer.connection)),
    timed,
  ).map(({ transfer }) => transfer)
  const isReported = ({ request }: RoundTrip): boolean => request.sentNs >= span.fromNs
  const byTime = promptPairs(rest, Math.max(ROUND_NS, reactionNs))
  const pairs = haveOverlappingSizes(byTime.filter(isReported)) ? [] : byTime
  const unpaired = withoutPairs(rest, pairs).filter(
    ({ sentNs, arrivesNs }) => sentNs >= span.fromNs && arrivesNs !== null,
  )
  return {
    exchanges: [...conversations, ...pairs].filter(isReported),
    unpaired: mayAllAwaitReplies(unpaired, span) ? [] : unpaired,
  }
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
function mayAllAwaitReplies(inOrder: readonly Transfer[], { toNs }: Span): boolean {
  const mayBeSame = (one: string, other: string): boolean =>
    one === other || one === UNKNOWN_MEMBER || other === UNKNOWN_MEMBER
  return inOrder.every(
    ({ from, to, sentNs }, at) =>
      sentNs > toNs - EXCHANGE_NS_MAX &&
      !inOrder.slice(0, at).some((one) => mayBeSame(one.to, from) && mayBeSame(one.from, to)),
  )
}
