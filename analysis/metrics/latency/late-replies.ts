/**
 * Tries to refute that every reply is a whole number of periods later than it seems. Such a reply arrives just after
 * another tick of the prober's timer, and so seems to answer whatever that tick sent to the same peer.
 *
 * Each number of periods is a hypothesis, and the burden of proof is on the short RTT. A hypothesis falls if many replies,
 * or the first ones, have no request that long before them, or if they follow the jitter of those requests significantly less.
 */
import { quantile } from 'simple-statistics'
import { gapsBetweenSends } from './background-requests.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import { lookAlike } from './look-alikes.ts'
import { largestGroups, similarSize } from './message-fields.ts'
import { isNamedProbe } from './message-names.ts'
import { BY_LINK } from './pair-kinds.ts'
import { type Message, sentBetween, type Traffic } from './pair-messages.ts'
import { spreadOf } from './rival-pairings.ts'

export type Answered = Message & { readonly reply: Message }

export const LATE_PERIODS_MAX = 8
/** How far a request may be from its tick, as a share of the period. */
const TICK_TOLERANCE = 0.25
/** Messages of one kind differ in size by at most this share. */
const SIZE_TOLERANCE = 0.25
/** By chance, the logarithm of the ratio of two spreads of n delays stays below this, divided by √n. */
const SPREAD_ERROR = 2
/** On up to this share of the links, the first pair may be a coincidence. */
const FALSE_START_SHARE_MAX = 0.2
const EXPLAINED_SHARE_MIN = 0.7

type Hypothesis = {
  readonly lateNs: number
  readonly toleranceNs: number
  /** Requests from before this time are out of sight. */
  readonly visibleFromNs: number
  readonly answerableFromNs?: number
  readonly spreadError?: number
}

export function mayBePeriodsLate(
  traffic: Traffic,
  answered: readonly Answered[],
  isExcerpt: boolean,
): boolean {
  // Without names, an ack that comes just before the next ping may have been taken for the request.
  const reversed = answered
    .flatMap((one) => (isNamedProbe(one) ? [] : { ...one.reply, reply: one }))
    .sort((a, b) => a.sentNs - b.sentNs)
  const startNs = isExcerpt ? (traffic.messages[0]?.sentNs ?? 0) : Number.NEGATIVE_INFINITY
  return [answered, reversed].some((pairs) => {
    // If every second ping seems unanswered, the pairs alone suggest twice the period.
    const requests = pairs.some(isNamedProbe) ? allPings(traffic, pairs) : pairs
    const gapsNs = gapsBetweenSends(requests)
    if (gapsNs.length < PAIRS_MIN) return false
    const periodNs = periodOf(gapsNs)
    const toleranceNs = TICK_TOLERANCE * periodNs
    const quick = quickPairs(pairs, periodNs)
    const hypotheses = Array.from({ length: LATE_PERIODS_MAX }, (_, at) => ({
      lateNs: (at + 1) * periodNs,
      toleranceNs,
      visibleFromNs: startNs + toleranceNs,
    }))
    if (!hypotheses.every((one) => isRefuted(traffic, quick, one))) return true
    // One member may be late while the others are prompt.
    return [...Map.groupBy(quick, ({ to }) => to)].some(([target, incoming]) => {
      const ofMember = {
        // A ping to a member that has not started stays unanswered for ever.
        answerableFromNs: traffic.bySender.get(target)?.[0]?.sentNs ?? 0,
        // In an excerpt, the few pairs of each member could not all carry the burden of proof.
        spreadError: isExcerpt ? 0 : SPREAD_ERROR,
      }
      return !hypotheses.every((one) => isRefuted(traffic, incoming, { ...one, ...ofMember }))
    })
  })
}

function isRefuted(
  traffic: Traffic,
  pairs: readonly Answered[],
  {
    lateNs,
    toleranceNs,
    visibleFromNs,
    answerableFromNs = Number.NEGATIVE_INFINITY,
    spreadError = SPREAD_ERROR,
  }: Hypothesis,
): boolean {
  const testable = pairs.filter(({ sentNs }) => sentNs - lateNs >= visibleFromNs)
  const rivals = testable.flatMap((pair) => {
    const earlier = requestNear(traffic, pair, pair.sentNs - lateNs, toleranceNs)
    return earlier && earlier.sentNs >= answerableFromNs
      ? { pair, delayNs: pair.reply.sentNs - earlier.sentNs }
      : []
  })
  if (rivals.length < Math.max(PAIRS_MIN, pairs.length / 2, explainedMin(testable.length)))
    return true

  const explained = new Set(rivals.map(({ pair }) => pair))
  if (testable.length === pairs.length && startsPromptly(pairs, explained)) return true

  const chanceRatio = Math.exp(spreadError / Math.sqrt(rivals.length))
  const ownSpreadNs = spreadOf([...explained].map(delayOf))
  return spreadOf(rivals.map(({ delayNs }) => delayNs)) > chanceRatio * ownSpreadNs
}

/**
 * How many of `count` replies a hypothesis must explain. Some pairs may be false under any hypothesis. With two random
 * targets, chance explains half of them, give or take two standard deviations.
 */
function explainedMin(count: number): number {
  const byChance = count / 2 + Math.sqrt(count)
  return Math.min(count, Math.max(EXPLAINED_SHARE_MIN * count, byChance))
}

/** Whether the first replies came too soon to be late. Two pings of one size that cross imitate that on one of their two links. */
function startsPromptly(pairs: readonly Answered[], explained: ReadonlySet<Answered>): boolean {
  const links = [...Map.groupBy(pairs, BY_LINK.ofRequest).values()]
  const prompt = links.filter(([first]) => first !== undefined && !explained.has(first))
  return prompt.length > links.length * (lookAlike(pairs) ? 0.5 : FALSE_START_SHARE_MAX)
}

function allPings({ messages }: Traffic, pairs: readonly Answered[]): Message[] {
  const replies = new Set(pairs.map(({ reply }) => reply))
  return messages.filter((one) => isNamedProbe(one) && !replies.has(one))
}

/** Requests that seem unanswered leave gaps of several periods. */
function periodOf(gapsNs: number[]): number {
  const limitNs = 1.5 * quantile(gapsNs, 0.25)
  return quantile(
    gapsNs.filter((gapNs) => gapNs < limitNs),
    0.5,
  )
}

/** The pairs that claim the short RTT. Until the first late acks arrive, messages of other sizes may pass for replies. */
function quickPairs(answered: readonly Answered[], periodNs: number): Answered[] {
  const replies = answered.map(({ reply }) => reply)
  const usualReplies = new Set(largestGroups(replies, similarSize(replies), 1)[0])
  const usual = answered.filter(({ reply }) => usualReplies.has(reply))
  const limitNs = quantile(usual.map(delayOf), 0.25) + periodNs / 2
  return usual.filter((one) => delayOf(one) < limitNs)
}

/** The message like `request` that was delivered on its link closest to `atNs`. */
function requestNear(
  traffic: Traffic,
  request: Message,
  atNs: number,
  withinNs: number,
): Message | undefined {
  return sentBetween(traffic.link(request.from, request.to), atNs - withinNs, atNs + withinNs)
    .filter((one) => one.arrivesNs !== null && resembles(one, request))
    .sort((a, b) => Math.abs(a.sentNs - atNs) - Math.abs(b.sentNs - atNs))[0]
}

export function resembles(one: Message, model: Message): boolean {
  return isNamedProbe(model)
    ? isNamedProbe(one)
    : Math.abs(one.bytes - model.bytes) <= SIZE_TOLERANCE * model.bytes
}

export function delayOf({ sentNs, reply }: Answered): number {
  return reply.sentNs - sentNs
}
