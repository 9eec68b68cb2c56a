/** The response times of each kind of request, as a record stores them beside its table of exchanges. */
import { max, mean, median, sum } from 'simple-statistics'
import type { Exchange, RequestKind } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { gapsOf } from './background-requests.ts'
import { PAIRS_MIN, type RoundTrip } from './inferred-cycle.ts'
import { isNamedProbe } from './message-names.ts'
import { sentBetween, Traffic, type Transfer } from './pair-messages.ts'

export type ResponseTimes = Pick<
  RunRecord,
  'requestKinds' | 'unpairedShare' | 'otherRequests' | 'leftoverRequests'
>

/** Writes that are further apart may be one-way messages on a lasting connection. */
const CONVERSATION_NS_MAX = 1e9
/** If both ends of a connection send requests, the server has about half of them. */
const SERVER_SHARE_MAX = 0.9

/** Empty if no timed request was answered. */
export function responseTimes(
  exchanges: readonly Exchange[],
  unpairedShare: number,
): ResponseTimes {
  const [timed, ...others] = exchanges.flatMap(
    ({ name, transport = 'udp', requestBytes = 0, rtt }) =>
      rtt ? { name, transport, requestBytes, ...rtt, replyBytes: rtt.replyBytes ?? 0 } : [],
  )
  if (timed === undefined || !exchanges[0]?.isTimed || !exchanges[0].rtt) return {}
  const rare = others.filter(({ count }) => count < PAIRS_MIN)
  const otherRequests = others
    .filter((one) => !rare.includes(one))
    .map(({ requestBytes, count, p50, tail }) => ({ requestBytes, count, p50, tail }))
    .sort((a, b) => b.p50 - a.p50)
  return {
    requestKinds: [timed, ...others],
    unpairedShare,
    ...(otherRequests.length > 0 && { otherRequests }),
    ...(rare.length > 0 && {
      leftoverRequests: {
        count: sum(rare.map(({ count }) => count)),
        max: max(rare.map(({ tail }) => tail.max)),
      },
    }),
  }
}

/** The first and the last write of each connection that was used briefly, and in both directions, as for a state sync. */
export function conversationsIn(writes: readonly Transfer[]): RoundTrip[] {
  return [...Map.groupBy(writes, ({ connection }) => connection).values()].flatMap((inOrder) => {
    const request = inOrder[0] as Transfer
    const reply = inOrder.findLast(({ from }) => from !== request.from)
    return reply && reply.sentNs - request.sentNs <= CONVERSATION_NS_MAX ? { request, reply } : []
  })
}

/** A client renews a long poll as soon as it is answered, which looks like a prompt reply to a request from the server. */
export function isLongPollBackwards(pairs: readonly RoundTrip[]): boolean {
  const fromServer = pairs.filter(
    ({ request }) => request.isFromServer && !isNamedProbe({ transfer: request }),
  )
  return fromServer.length > SERVER_SHARE_MAX * pairs.length
}

/** The last message of an exchange with three steps needs no answer. */
export function withoutThirdSteps(unpaired: Transfer[], timed: readonly RoundTrip[]): Transfer[] {
  if (unpaired.length <= timed.length / 2) return unpaired
  const rest = new Traffic(unpaired)
  const withinNs = mean([0, ...gapsOf(timed.map(({ request }) => request))]) / 4
  const next = timed.flatMap(({ reply: { from, to, sentNs } }) =>
    sentBetween(rest.link(to, from), sentNs, sentNs + withinNs, 1),
  )
  const steps = new Set(next.map(({ transfer }) => transfer))
  return steps.size > timed.length / 2 ? unpaired.filter((one) => !steps.has(one)) : unpaired
}

export function delayedAckIn(pairs: readonly RoundTrip[]): Pick<RequestKind, 'delayedAck'> {
  const waitNs = (...sides: (keyof RoundTrip)[]): number =>
    median(pairs.map((pair) => sum(sides.map((side) => pair[side].delayedAckNs ?? 0))))
  const p50 = waitNs('request', 'reply') / 1e9
  return p50 === 0
    ? {}
    : { delayedAck: { p50, heldIn: waitNs('request') > 0 ? 'request' : 'reply' } }
}
