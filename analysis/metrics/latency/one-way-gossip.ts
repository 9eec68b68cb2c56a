/** Recognizes unpaired messages that cannot be pings and acks, by their type or by their timing. */
import { median, quantile } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { gapsBetweenSends } from './background-requests.ts'
import { PAIRS_MIN, ROUND_NS, type RoundTrip } from './inferred-cycle.ts'
import {
  contentFields,
  type Field,
  KINDS_MAX,
  largestGroups,
  similarSize,
  spreadSample,
} from './message-fields.ts'
import { type Message, Traffic } from './pair-messages.ts'
import { mirror } from './slower-requests.ts'

const SAMPLE_SIZE = 32
/** Stalls and other messages disturb up to this share of a timer's gaps. */
const ODD_SHARE_MAX = 0.1
const ON_TICK_SHARE_MIN = 0.6
/** This allows for a period that varies by ±50 %. */
const JITTER_RATIO_MAX = 2.5
/** As a share of the period. */
const TICK_TOLERANCE = 0.05
/** Smaller groups of similar sizes arise by chance. */
const KIND_SHARE_MIN = 0.15

/** Whether messages have a readable type, and no two types could be a request and its reply. */
export function haveOneWayTypes(
  messages: readonly Message[],
  timed: readonly RoundTrip[],
): boolean {
  return oneWayKinds(messages, timed).length > 0
}

/** A ping and its ack may share a type, so a type counts as gossip only if it also keeps to its senders' timers. */
export function withoutTypedGossip(
  messages: readonly Message[],
  timed: readonly RoundTrip[],
): Message[] {
  const gossip = new Set(oneWayKinds(messages, timed).filter(haveOneTimer).flat())
  return messages.filter((one) => !gossip.has(one))
}

function oneWayKinds(messages: readonly Message[], timed: readonly RoundTrip[]): Message[][] {
  if (messages.length < PAIRS_MIN) return []
  // The first pairs may include a join, which has other types.
  const typeOf = typeFieldOf(spreadSample(timed.slice(timed.length / 2), SAMPLE_SIZE))
  if (typeOf === undefined) return []
  const kinds = largestGroups(messages, typeOf, KINDS_MAX).filter(
    ({ length }) => length >= PAIRS_MIN,
  )
  // A field with many values is no type in these messages.
  if (kinds.flat().length < messages.length / 2) return []
  const hasExchange = kinds.some((one) =>
    kinds.some((other) => other !== one && mirror(one, other)),
  )
  return hasExchange ? [] : kinds
}

/** The first field that has one value in all requests, and another in all replies. */
function typeFieldOf(pairs: readonly RoundTrip[]): Field | undefined {
  const requests = new Traffic(pairs.map(({ request }) => request)).messages
  const replies = new Traffic(pairs.map(({ reply }) => reply)).messages
  return contentFields([...requests, ...replies]).find((field) => {
    const values = [requests, replies].flatMap((side) => [...new Set(side.map(field))])
    return values.length === 2 && values[0] !== values[1] && !values.includes(undefined)
  })
}

/** Leaves out the messages if they have one timer, or else each size of message that has its own. */
export function withoutTimed(messages: readonly Message[]): readonly Message[] {
  if (haveOneTimer(messages)) return []
  const timed = new Set(
    largestGroups(messages, similarSize(messages), KINDS_MAX)
      .filter((kind) => kind.length >= KIND_SHARE_MIN * messages.length && haveOneTimer(kind))
      .flat(),
  )
  return messages.filter((one) => !timed.has(one))
}

function haveOneTimer(messages: readonly Message[]): boolean {
  const gapsNs = gapsBetweenSends(messages)
  return gapsNs.length >= PAIRS_MIN && areTimerGaps(gapsNs)
}

/** A timer may have jitter, or skip the ticks at which there is no update to send. */
export function areTimerGaps(gapsNs: number[]): boolean {
  if (gapsNs.length === 0) return false
  const [shortNs, longNs] = [quantile(gapsNs, ODD_SHARE_MAX), quantile(gapsNs, 1 - ODD_SHARE_MAX)]
  return longNs <= JITTER_RATIO_MAX * shortNs || periodOf(gapsNs, 1 - ODD_SHARE_MAX) !== undefined
}

/** If most of the messages are sent on the ticks of an exact timer, returns the others. */
export function offTimer(messages: readonly Message[]): readonly Message[] {
  const periodNs = periodOf(gapsBetweenSends(messages), ON_TICK_SHARE_MIN)
  if (periodNs === undefined) return messages
  const bySender = Map.groupBy(messages, ({ from }) => from)
  return messages.filter(({ from, sentNs }) => {
    const sent = bySender.get(from) ?? []
    const firstAfter = (ns: number): number =>
      firstWhere(0, sent.length, (at) => (sent[at]?.sentNs ?? 0) > ns)
    const neighbours = [
      sent[firstAfter(sentNs - ROUND_NS) - 1],
      sent[firstAfter(sentNs + ROUND_NS)],
    ]
    return !neighbours.some((one) => one && isWholePeriods(Math.abs(one.sentNs - sentNs), periodNs))
  })
}

/** A period of which this `share` of the gaps are multiples. */
function periodOf(gapsNs: number[], share: number): number | undefined {
  if (gapsNs.length < PAIRS_MIN) return undefined
  const sortedNs = gapsNs.toSorted((a, b) => a - b)
  return [0.5, 0.25, 0.1]
    .map((rank) => sortedNs[Math.floor(rank * gapsNs.length)] ?? 0)
    .map((roughNs) =>
      median(gapsNs.filter((ns) => Math.abs(ns - roughNs) <= TICK_TOLERANCE * roughNs)),
    )
    .find(
      (periodNs) =>
        gapsNs.filter((ns) => isWholePeriods(ns, periodNs)).length >= share * gapsNs.length,
    )
}

function isWholePeriods(gapNs: number, periodNs: number): boolean {
  const periods = gapNs / periodNs
  return Math.abs(periods - Math.max(1, Math.round(periods))) <= TICK_TOLERANCE
}
