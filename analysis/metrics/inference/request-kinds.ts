/** The response times of each kind of request, as a record stores them beside its table of exchanges. */
import { max, median, sum } from 'simple-statistics'
import type { Exchange, RequestKind } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { countOf } from '../latency/request-counts.ts'
import { PAIRS_MIN, type RoundTrip } from './inferred-cycle.ts'
import { isNamedProbe } from './message-names.ts'
import type { Transfer } from './pair-messages.ts'

export type ResponseTimes = Pick<
  RunRecord,
  'requestKinds' | 'unpairedShare' | 'otherRequests' | 'leftoverRequests'
>

/** Writes that are further apart may be one-way messages on a lasting connection. */
const CONVERSATION_NS_MAX = 1e9
/** If both ends of a connection send requests, the server has about half of them. */
const SERVER_SHARE_MAX = 0.9

/** Empty if no timed request was answered. */
export function responseTimes(exchanges: readonly Exchange[]): ResponseTimes {
  const [timed, ...others] = exchanges.flatMap(
    ({ name, transport = 'udp', requestBytes = 0, rtt }) =>
      rtt ? { name, transport, requestBytes, ...rtt } : [],
  )
  if (timed === undefined || !exchanges[0]?.isTimed || !exchanges[0].rtt) return {}
  const [sent, answered] = [countOf(exchanges), countOf([timed, ...others])]
  const rare = others.filter(({ count }) => count < PAIRS_MIN)
  const otherRequests = others
    .filter((one) => !rare.includes(one))
    .map(({ requestBytes, count, p50, tail }) => ({ requestBytes, count, p50, tail }))
    .sort((a, b) => b.p50 - a.p50)
  return {
    requestKinds: [timed, ...others],
    unpairedShare: (sent - answered) / (sent + answered),
    ...(otherRequests.length > 0 && { otherRequests }),
    ...(rare.length > 0 && {
      leftoverRequests: {
        count: countOf(rare),
        max: max(rare.map(({ tail }) => tail.max)),
      },
    }),
  }
}

/** The first and the last write of each connection that was used briefly, and in both directions, as for a state sync. HTTP has its calls. */
export function conversationsIn(writes: readonly Transfer[]): RoundTrip[] {
  return [...Map.groupBy(writes, ({ connection }) => connection).values()].flatMap((inOrder) => {
    const request = inOrder[0] as Transfer
    const reply = inOrder.findLast(({ from }) => from !== request.from)
    const isBrief = reply && reply.sentNs - request.sentNs <= CONVERSATION_NS_MAX
    return isBrief && request.call === undefined ? { request, reply } : []
  })
}

/** A client renews a long poll as soon as it is answered, which looks like a prompt reply to a request from the server. */
export function isLongPollBackwards(pairs: readonly RoundTrip[]): boolean {
  const fromServer = pairs.filter(
    ({ request }) => request.isFromServer && !isNamedProbe({ transfer: request }),
  )
  return fromServer.length > SERVER_SHARE_MAX * pairs.length
}

export function delayedAckIn(pairs: readonly RoundTrip[]): Pick<RequestKind, 'delayedAck'> {
  const waitNs = (...sides: (keyof RoundTrip)[]): number =>
    median(pairs.map((pair) => sum(sides.map((side) => pair[side].delayedAckNs ?? 0))))
  const p50 = waitNs('request', 'reply') / 1e9
  return p50 === 0
    ? {}
    : { delayedAck: { p50, heldIn: waitNs('request') > 0 ? 'request' : 'reply' } }
}
