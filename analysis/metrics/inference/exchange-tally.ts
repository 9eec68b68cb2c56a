/** Adds up the table of exchanges, a stretch of the run at a time. Its memory does not grow with the run's length. */
import { median } from 'simple-statistics'
import {
  type Exchange,
  LINKS_MAX,
  type Link,
  type Outcomes,
  type RequestKind,
} from '../../records/round-trip.ts'
import { summedLinks } from '../detection/member-links.ts'
import { Ranked } from '../latency/ranked.ts'
import { answeredShareOf, summed } from '../latency/request-counts.ts'
import { isAbout } from './match-kinds.ts'
import { type NamedKind, OTHER, requestBytesOf, requestsOf } from './named-kinds.ts'
import { outcomesOf, type Requests, type Span, sentIn, summedReplies } from './outcomes.ts'
import { firstByteOf } from './pair-messages.ts'
import { areEchoed } from './reply-types.ts'
import { delayedAckIn } from './request-kinds.ts'

/** `timed` is set for the kind of the RTT. `isEchoProven` says that the inference has paired it by an echo. */
export type SeenKind = NamedKind & {
  readonly transport: 'udp' | 'tcp'
  readonly timed?: Requests & { readonly isEchoProven: boolean }
}

/** Counts are totals, whereas sizes and the rest are from the latest stretch that has them. */
export type Tally = Outcomes &
  Pick<SeenKind, 'name' | 'transport' | 'isOneWay'> &
  Pick<Exchange, 'count' | 'isEchoed' | 'isTimed'> & {
    readonly requestBytes: number
    readonly answer?: Pick<RequestKind, 'replyBytes' | 'delayedAck'>
    /** To four digits. */
    readonly rtts: readonly { readonly valueS: number; readonly count: number }[]
    /** One more than `LINKS_MAX` stands for too many. */
    readonly links: readonly Link[]
  }

const ROWS_MAX = 32

/** The tallies with the messages of this span. */
export function withKinds(
  tallies: readonly Tally[],
  kinds: readonly SeenKind[],
  span: Span,
  memberAt: (host: string) => string,
): Tally[] {
  const left = new Set(tallies)
  const added = kinds
    .map((kind) => tallyOf(kind, span, memberAt))
    .filter(({ count }) => count > 0)
    .map((tally) => {
      const { name, transport, requestBytes } = tally
      const distanceOf = (one: Tally): number => Math.abs(one.requestBytes - requestBytes)
      const known = [...left]
        .filter((one) => one.name === name && one.transport === transport)
        .sort((a, b) => distanceOf(a) - distanceOf(b))
        .find((one) => name !== undefined || isAbout(one.requestBytes, requestBytes))
      return known && left.delete(known) ? merged(known, tally) : tally
    })
  // Of two kinds that were timed, the later one comes first.
  const rankOf = ({ isTimed, isOneWay }: Tally): number => Number(!!isTimed) + Number(!isOneWay)
  const all = [...added, ...left].sort(
    (a, b) => rankOf(b) - rankOf(a) || (a.isTimed ? 0 : b.count - a.count),
  )
  const [first, ...others] = all.slice(0, ROWS_MAX)
  return first ? [first, ...others.map(({ isTimed: _, ...one }) => one)] : []
}

function tallyOf(kind: SeenKind, span: Span, memberAt: (host: string) => string): Tally {
  const { name, transport, isOneWay = false, timed } = kind
  const isInSpan = sentIn(span)
  const sent = [...new Set([kind, timed ?? kind].flatMap(requestsOf))].filter(isInSpan)
  const pairs = kind.pairs.filter(
    ({ request, reply }) => isInSpan(request) && reply.arrivesNs !== null,
  )
  const rtts = pairs.map(({ request, reply }) => {
    const rttS = ((reply.arrivesNs ?? 0) - firstByteOf(request)) / 1e9
    return { valueS: Number(rttS.toPrecision(4)), count: 1 }
  })
  const replyBytes = pairs.length && Math.round(median(pairs.map(({ reply }) => reply.bytes)))
  const isEchoed = timed && (timed.isEchoProven || areEchoed(pairs))
  return {
    name,
    transport,
    isOneWay,
    ...(timed && { isTimed: true }),
    ...(isEchoed !== undefined && { isEchoed }),
    ...(pairs.length > 0 && { answer: { replyBytes, ...delayedAckIn(pairs) } }),
    ...outcomesOf(timed ?? kind, span),
    requestBytes: requestBytesOf(kind),
    count: sent.length,
    rtts,
    links: summedLinks(
      sent.map(({ from, to }) => ({ from: memberAt(from), to: memberAt(to), count: 1 })),
    ),
  }
}

function merged(earlier: Tally, later: Tally): Tally {
  return {
    ...earlier,
    ...later,
    isOneWay: Boolean(earlier.isOneWay && later.isOneWay),
    count: earlier.count + later.count,
    replies: summedReplies([...earlier.replies, ...later.replies]),
    unanswered: earlier.unanswered + later.unanswered,
    unread: earlier.unread + later.unread,
    rtts: summed([...earlier.rtts, ...later.rtts], ({ valueS }) => valueS),
    links: summedLinks([...earlier.links, ...later.links]).slice(0, LINKS_MAX + 1),
  }
}

export function exchangesIn(tallies: readonly Tally[], seconds: number): Exchange[] {
  return tallies.map(({ name, isOneWay, answer, rtts, links, ...rest }, at) => {
    const label = rest.transport.toUpperCase()
    const isFirst = tallies.findIndex((one) => one.name === name) === at
    const sized = name && isFirst ? name : `${name ?? label} ${rest.requestBytes} B`
    return {
      name: name === OTHER ? `${label} ${OTHER}` : sized,
      perSecond: rest.count / seconds,
      ...rest,
      ...(isOneWay ? { isOneWay, unanswered: 0, unread: 0 } : answeredShareOf(rest)),
      ...(answer && { rtt: { ...answer, ...percentilesOf(rtts) } }),
      ...(links.length <= LINKS_MAX && { links: [...links] }),
    }
  })
}

function percentilesOf(rtts: Tally['rtts']): Pick<RequestKind, 'count' | 'p50' | 'tail'> {
  const sorted = rtts.toSorted((a, b) => a.valueS - b.valueS)
  let count = 0
  const cumulative = Float64Array.from(sorted, (one) => {
    count += one.count
    return count
  })
  const ranked = new Ranked(
    Float64Array.from(sorted, ({ valueS }) => valueS),
    cumulative,
  )
  const tail = { p95: ranked.quantile(0.95), p99: ranked.quantile(0.99), max: ranked.quantile(1) }
  return { count, p50: ranked.quantile(0.5), tail }
}
