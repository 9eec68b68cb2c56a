/**
 * Pairs requests and replies that nothing but their order tells apart.
 *
 * One-way messages may look like either. In a first-in, first-out queue, a single one would shift all later pairs, and two
 * would make a slow pair by chance. So only neighbours are paired, and only at delays that chance does not explain.
 */
import { sum } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { responseNs } from './inferred-cycle.ts'
import { arrivalOf, type Message } from './pair-messages.ts'

/** The requests that one member got from another, and the replies that it sent back. Both are in order. */
export type Route = { readonly requests: readonly Message[]; readonly replies: readonly Message[] }

export type Pair = {
  readonly request: Message
  readonly reply: Message
  /** No other request was waiting for this reply. */
  readonly isClear: boolean
}

/** In standard deviations. A single pair passes if chance would make one like it in fewer than 2 % of the captures. */
const ABOVE_CHANCE = 7
/** Since the last request, queued replies take at most this many times as long as the first. A later one is unrelated. */
const TOGETHER_RATIO = 8

export function pairInOrder(routes: readonly Route[]): Pair[] {
  const whole = routes.map(withoutOpenEnds)
  const pairs = whole.flatMap(pairNeighbours)
  const spare = (side: keyof Route): number =>
    sum(whole.map((route) => route[side].length)) - pairs.length
  const routeTimeNs = sum(
    whole.map(
      ({ requests, replies }) => (replies.at(-1)?.sentNs ?? 0) - (requests[0]?.sentNs ?? 0),
    ),
  )
  return beyondChance(pairs, (spare('requests') * spare('replies')) / routeTimeNs)
}

/** After several requests in a row, as during a stall, the replies that follow together answer the latest of them. */
export function pairNeighbours(route: Route): Pair[] {
  const { requests, replies } = route
  const arrivedBefore = ({ sentNs }: Message): number =>
    firstWhere(0, requests.length, (at) => arrivalOf(requests[at]) > sentNs)
  const pairs: Pair[] = []
  let [requestCount, replyCount] = [0, 0]
  for (const [arrivedCount, inARow] of Map.groupBy(replies, arrivedBefore)) {
    const waitsNs = inARow.map(({ sentNs }) => sentNs - arrivalOf(requests[arrivedCount - 1]))
    const together = waitsNs.filter((ns) => ns <= TOGETHER_RATIO * (waitsNs[0] ?? 0))
    const count = Math.min(together.length, arrivedCount - requestCount)
    for (let at = 0; at < count; at++)
      pairs.push(pairAt(route, arrivedCount - count + at, replyCount + at))
    requestCount = arrivedCount
    replyCount += inARow.length
  }
  return pairs
}

/** The first replies may answer requests from before the capture, and the last requests may be waiting, or sent to a dead member. */
function withoutOpenEnds({ requests, replies }: Route): Route {
  const lastNs = replies.at(-1)?.sentNs ?? Number.NEGATIVE_INFINITY
  return {
    requests: requests.filter((one) => arrivalOf(one) <= lastNs),
    replies: replies.filter(({ sentNs }) => sentNs >= arrivalOf(requests[0])),
  }
}

function pairAt({ requests, replies }: Route, requestAt: number, replyAt: number): Pair {
  const [request, reply] = [requests[requestAt] as Message, replies[replyAt] as Message]
  const previousNs = replies[replyAt - 1]?.sentNs ?? Number.NEGATIVE_INFINITY
  const isFirstInLine =
    requestAt === 0 ||
    (arrivalOf(requests[requestAt - 1]) <= previousNs && previousNs < arrivalOf(request))
  return {
    request,
    reply,
    isClear: isFirstInLine && reply.sentNs < arrivalOf(requests[requestAt + 1]),
  }
}

/** Keeps a pair if far more pairs have between half and twice its delay than the spare messages would make by chance. */
function beyondChance(pairs: readonly Pair[], chancePairsPerNs: number): Pair[] {
  const delaysNs = pairs.map(responseNs).sort((a, b) => a - b)
  const countUpTo = (ns: number): number =>
    firstWhere(0, delaysNs.length, (at) => (delaysNs[at] as number) > ns)
  return pairs.filter((pair) => {
    const [fromNs, toNs] = [responseNs(pair) / 2, 2 * responseNs(pair)]
    const expected = chancePairsPerNs * (toNs - fromNs)
    return countUpTo(toNs) - countUpTo(fromNs) >= expected + ABOVE_CHANCE * Math.sqrt(expected)
  })
}
