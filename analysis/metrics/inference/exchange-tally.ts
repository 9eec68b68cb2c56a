/** Adds up the table of exchanges, a stretch of the run at a time. Its memory does not grow with the run's length. */
import { median } from 'simple-statistics'
import { getOrInsert } from '../../records/get-or-insert.ts'
import {
  type Exchange,
  LINKED_MEMBERS_MAX,
  type Outcomes,
  type RequestKind,
} from '../../records/round-trip.ts'
import { Ranked } from '../latency/ranked.ts'
import { answeredShareOf } from '../latency/request-counts.ts'
import { isAbout } from './match-kinds.ts'
import { type NamedKind, OTHER, requestBytesOf } from './named-kinds.ts'
import { outcomesOf, type Requests, type Span, sentIn } from './outcomes.ts'
import { firstByteOf } from './pair-messages.ts'
import { areEchoed } from './reply-types.ts'
import { delayedAckIn } from './request-kinds.ts'

/** `timed` is set for the kind of the RTT. `isEchoProven` says that the inference has paired it by an echo. */
export type SeenKind = NamedKind & {
  readonly transport: 'udp' | 'tcp'
  readonly timed?: Requests & { readonly isEchoProven: boolean }
}

/** Plain data, so that it can be cloned. Counts are totals, whereas sizes and the rest are from the latest stretch that has them. */
export type Tally = Outcomes &
  Pick<SeenKind, 'name' | 'transport'> &
  Pick<RequestKind, 'requestBytes' | 'replyBytes' | 'delayedAck'> & {
    isTimed: boolean
    areRequests: boolean
    isEchoed?: boolean | undefined
    count: number
    /** The count of each RTT, to four digits. */
    readonly rttsS: Map<number, number>
    /** By sender and recipient. */
    readonly links: Map<string, Record<string, number>>
  }

const [ROWS_MAX, REPLY_TYPES_MAX] = [32, 16]

export function addKinds(
  tallies: Tally[],
  kinds: readonly SeenKind[],
  span: Span,
  memberAt: (host: string) => string,
): void {
  const isInSpan = sentIn(span)
  const taken = new Set<Tally>()
  for (const kind of kinds) {
    const { name, pairs, unpaired, timed } = kind
    // A message that has only the size of a request may be gossip.
    const requests =
      timed ??
      (name
        ? { pairs, unanswered: unpaired, unread: [] }
        : { pairs, unanswered: [], unread: unpaired })
    const all = [
      pairs.map(({ request }) => request),
      unpaired,
      requests.unanswered,
      requests.unread,
    ]
    const sent = new Set(all.flat().filter(isInSpan))
    if (sent.size === 0) continue
    const tally = tallyFor(kind, tallies, taken)
    if (timed) for (const one of tallies) one.isTimed = one === tally
    tally.areRequests ||= kind.areRequests === true || pairs.length > 0
    tally.count += sent.size
    for (const { from, to } of tally.links.size > LINKED_MEMBERS_MAX + 1 ? [] : sent) {
      const counts = getOrInsert(tally.links, memberAt(from), () => ({}))
      counts[memberAt(to)] = (counts[memberAt(to)] ?? 0) + 1
    }
    addOutcomes(tally, outcomesOf(requests, span))
    const arrived = pairs.filter(
      ({ request, reply }) => isInSpan(request) && reply.arrivesNs !== null,
    )
    if (arrived.length === 0) continue
    for (const { request, reply } of arrived) {
      const rttS = Number((((reply.arrivesNs ?? 0) - firstByteOf(request)) / 1e9).toPrecision(4))
      tally.rttsS.set(rttS, (tally.rttsS.get(rttS) ?? 0) + 1)
    }
    tally.replyBytes = Math.round(median(arrived.map(({ reply }) => reply.bytes)))
    if (timed) tally.isEchoed = timed.isEchoProven || areEchoed(arrived)
    Object.assign(tally, delayedAckIn(arrived))
  }
}

/** The row of this name that no other kind of the stretch has taken. Without a name, it is the nearest in size. */
function tallyFor(kind: SeenKind, tallies: Tally[], taken: Set<Tally>): Tally {
  const { transport } = kind
  const requestBytes = requestBytesOf(kind)
  const distanceOf = (one: Tally): number => Math.abs(one.requestBytes - requestBytes)
  const rowNamed = (name: string | undefined): Tally | undefined =>
    tallies
      .filter((one) => one.name === name && one.transport === transport && !taken.has(one))
      .sort((a, b) => distanceOf(a) - distanceOf(b))
      .find((one) => name !== undefined || isAbout(one.requestBytes, requestBytes))
  const name = rowNamed(kind.name) || tallies.length < ROWS_MAX || kind.timed ? kind.name : OTHER
  const tally: Tally = rowNamed(name) ?? {
    name,
    transport,
    requestBytes,
    replyBytes: 0,
    isTimed: false,
    areRequests: false,
    count: 0,
    replies: [],
    unanswered: 0,
    unread: 0,
    rttsS: new Map(),
    links: new Map(),
  }
  if (!tallies.includes(tally)) tallies.push(tally)
  if (name !== OTHER) taken.add(tally)
  return Object.assign(tally, { requestBytes })
}

function addOutcomes(tally: Tally, { replies, unanswered, unread, isEncrypted }: Outcomes): void {
  tally.unanswered += unanswered
  tally.unread += unread
  if (replies.length > 0) tally.isEncrypted = isEncrypted === true
  for (const reply of replies.sort((a, b) => b.count - a.count)) {
    const alike = tally.replies.filter(({ status }) => status === reply.status)
    const keyOf = ({ type, name }: typeof reply): string => JSON.stringify([type, name])
    const known = alike.find((one) => keyOf(one) === keyOf(reply)) ?? alike[REPLY_TYPES_MAX - 1]
    if (known === undefined) tally.replies.push(reply)
    else known.count += reply.count
  }
}

/** The timed kind comes first, then the other requests, and then one-way messages. */
export function exchangesIn(tallies: readonly Tally[], seconds: number): Exchange[] {
  const rankOf = ({ isTimed, areRequests }: Tally): number => Number(isTimed) + Number(areRequests)
  const sorted = tallies.toSorted((a, b) => rankOf(b) - rankOf(a) || b.count - a.count)
  return sorted.map((tally) => {
    const { transport, requestBytes, count, isEchoed, links } = tally
    const label = transport.toUpperCase()
    const type = tally.name === OTHER ? `${label} ${OTHER}` : tally.name
    const isShared = tallies.some((one) => one !== tally && one.name === type)
    const outcomes: Outcomes = {
      replies: tally.replies.toSorted((a, b) => b.count - a.count),
      unanswered: tally.areRequests ? tally.unanswered : 0,
      unread: tally.areRequests ? tally.unread : 0,
      ...(tally.isEncrypted && { isEncrypted: true }),
    }
    return {
      name: type === undefined || isShared ? `${type ?? label} ${requestBytes} B` : type,
      transport,
      ...(tally.isTimed && { isTimed: true }),
      ...(!tally.areRequests && { isOneWay: true }),
      count,
      perSecond: count / seconds,
      requestBytes,
      ...answeredShareOf(outcomes),
      ...outcomes,
      ...(isEchoed !== undefined && { isEchoed }),
      ...(tally.rttsS.size > 0 && { rtt: rttOf(tally) }),
      ...(links.size <= LINKED_MEMBERS_MAX + 1 && { links: Object.fromEntries(links) }),
    }
  })
}

function rttOf({ rttsS, replyBytes, delayedAck }: Tally): NonNullable<Exchange['rtt']> {
  const valuesS = Float64Array.from(rttsS.keys()).sort()
  let count = 0
  const cumulative = valuesS.map((valueS) => {
    count += rttsS.get(valueS) ?? 0
    return count
  })
  const ranked = new Ranked(valuesS, cumulative)
  const tail = { p95: ranked.quantile(0.95), p99: ranked.quantile(0.99), max: ranked.quantile(1) }
  return { replyBytes, count, p50: ranked.quantile(0.5), tail, ...(delayedAck && { delayedAck }) }
}
