/**
 * If two members ping each other in every period, two quick exchanges have the same order as two pings that cross and
 * two slow acks. Only jitter tells them apart. In the first case, the time from one member's reply to the other's has the
 * jitter of both timers and both replies. In the second, it is the true delay, and steadier than the supposed ones.
 */
import { mean, median, quantile } from 'simple-statistics'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'

/** The other delays are outliers, such as stalls. */
const USUAL_SHARE = 0.75
/** A slow ack is looked for among this many later messages. */
const LATER_MAX = 8
/** The time between true replies varies at least √2 times as much as their delays. This leaves room for chance. */
const WIDER = 1.1
/** Crossing pings do not reach this ratio by chance. */
const WIDER_MAX = 2
/** Exchanges are close if they are fewer than this many ranges of their jitter apart. */
const APART_MIN = 20
/** Nearly all true replies take at least this share of the median delay. */
const FLOOR_SHARE = 0.5
/** With more exchanges beside the probes, such as syncs, the jitter shows nothing. */
const OTHER_SHARE_MAX = 0.1

/** Whether most of the answered requests could be pings and acks that cross. */
export function mayBeCrossing(traffic: Traffic, answered: readonly Message[]): boolean {
  // A trace has the peers' requests too, although they are not its samples.
  const paired = traffic.messages.filter(({ reply }) => reply !== undefined)
  const probers = new Set(answered.map(({ from }) => from))
  const otherCount = paired.filter(({ from }) => probers.has(from)).length - answered.length
  if (otherCount > OTHER_SHARE_MAX * answered.length) return true
  const byMembers = Map.groupBy(paired, ({ from, to }) => [from, to].sort().join(' '))
  return [...byMembers.values()].filter(fitsCrossing).flat().length > paired.length / 2
}

function fitsCrossing(answered: readonly Message[]): boolean {
  const [forth, back] = Map.groupBy(answered, ({ from }) => from).values()
  if (forth === undefined || back === undefined) return false
  const ownWidthsNs = [forth, back].map((requests) =>
    narrowestRange(requests.map(delayOf), USUAL_SHARE * requests.length),
  )
  const rivalWidthNs = narrowestRange(
    [...timesBetweenReplies(forth, back), ...timesBetweenReplies(back, forth)],
    (USUAL_SHARE * answered.length) / 2,
  )
  const ownWidthNs = Math.max(...ownWidthsNs)
  // Two crossing pings have only the timers' jitter between them, whereas their acks add their own.
  const inequality = ownWidthNs / Math.max(1, Math.min(...ownWidthsNs))
  const wider = Math.min(WIDER_MAX, WIDER * inequality)
  return rivalWidthNs <= wider * ownWidthNs || mayChangeOrder(answered, ownWidthNs)
}

/**
 * If crossing pings or their acks change their order from period to period, no delay is steady. The supposed exchanges are
 * then close together, and their delays reach down to zero, whereas a true reply needs some time.
 */
function mayChangeOrder(answered: readonly Message[], jitterNs: number): boolean {
  const apartNs = answered
    .slice(1)
    .map(({ sentNs }, at) => sentNs - (answered[at] as Message).sentNs)
  const closeNs = Math.min(APART_MIN * jitterNs, mean(apartNs) / 2)
  const byProber = [...Map.groupBy(answered, ({ from }) => from).values()].map((own) =>
    own.map(delayOf),
  )
  return (
    apartNs.filter((ns) => ns < closeNs).length >= (USUAL_SHARE * answered.length) / 2 &&
    byProber.some((delaysNs) => quantile(delaysNs, 0.05) < FLOOR_SHARE * median(delaysNs))
  )
}

function delayOf({ sentNs, reply }: Message): number {
  return (reply?.sentNs ?? sentNs) - sentNs
}

function timesBetweenReplies(first: readonly Message[], second: readonly Message[]): number[] {
  const later = second.flatMap(({ reply }) => reply ?? [])
  return first
    .flatMap(({ reply }) => reply?.sentNs ?? [])
    .flatMap((atNs) =>
      sentBetween(later, atNs, Number.POSITIVE_INFINITY, LATER_MAX).map((one) => one.sentNs - atNs),
    )
}

/** The width of the narrowest range that holds `count` of the values. Infinite if there are fewer. */
function narrowestRange(values: readonly number[], count: number): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted
    .slice(Math.ceil(count) - 1)
    .reduce(
      (width, last, at) => Math.min(width, last - (sorted[at] as number)),
      Number.POSITIVE_INFINITY,
    )
}
