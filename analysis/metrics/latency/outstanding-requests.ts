/**
 * If a member pings a peer at a fixed interval, an ack that takes one interval longer arrives at the same moments as a
 * prompt one. Without an echo, only two facts show that no earlier request was still waiting for it:
 *
 * - The count: every request since the start of the link has had its reply.
 * - The jitter: the replies follow the irregularities of their own requests, and not those of earlier ones.
 */
import { mean, median, quantile } from 'simple-statistics'
import { gapsOf } from './background-requests.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import {
  type Answered,
  delayOf,
  LATE_PERIODS_MAX,
  mayBePeriodsLate,
  resembles,
} from './late-replies.ts'
import { isNamedProbe } from './message-names.ts'
import { isUnpaired, type Message, sentBetween, type Traffic } from './pair-messages.ts'
import { isSteadiestPairing, spreadOf } from './rival-pairings.ts'

/** The answered requests from one member to another, divided at the first message that may still await its reply. */
type Link = {
  readonly target: string
  readonly counted: readonly Answered[]
  readonly uncounted: readonly Answered[]
  /** That message reached a target that was known to be running. */
  readonly wasTargetUp: boolean
}

/** Delays within this ratio are alike. */
const ALIKE = 2
/** No timer and no wait of a whole interval are exact enough to give a false delay with less spread. */
const TIMER_JITTER_NS_MIN = 1000
/** The first few pairs of a link may be coincidences while the true acks are still on their way. */
const COUNTED_MIN = 4

/** Whether some member's replies may belong to earlier requests. An excerpt does not show the start of its links. */
export function mayAnswerEarlierRequests(
  traffic: Traffic,
  requests: readonly Message[],
  isExcerpt: boolean,
): boolean {
  const answered = requests.filter((one): one is Answered => one.reply !== undefined)
  if (answered.length === 0) return false
  if (isExcerpt && spreadOf(answered.map(delayOf)) < TIMER_JITTER_NS_MIN) return false
  if (isExcerpt && followUnpairedTwins(traffic, answered)) return true
  if (mayBePeriodsLate(traffic, answered, isExcerpt)) return true
  // The recipient of a reply is the prober, even if the request's sender is unknown.
  const byLink = [...Map.groupBy(answered, ({ to, reply }) => `${reply.to} ${to}`).values()]
  const links = byLink.map((pairs) => divide(traffic, pairs, isExcerpt))
  const proven = isSteadiestPairing(byLink) ? answered : links.flatMap(({ counted }) => counted)
  // Links that were used only once have no fixed interval.
  if (proven.length === 0) return answered.length - links.length >= COUNTED_MIN
  return [...Map.groupBy(links, ({ target }) => target)].some(([target, incoming]) => {
    const uncounted = incoming.map((link) => link.uncounted)
    const repeatCount = uncounted.flatMap((pairs) => pairs.slice(1)).length
    if (repeatCount < PAIRS_MIN || isSteadiestPairing(uncounted)) return false
    // A ping to a member that has not started stays unanswered for ever. Such a member must be as fast as the others.
    const own = incoming.flatMap(({ counted }) => counted)
    if (own.length === 0 && incoming.some(({ wasTargetUp }) => wasTargetUp)) return true
    const reference = [...own, ...proven.filter(({ to }) => to !== target)]
    return reference.length === 0 || isSlower(uncounted.flat(), reference)
  })
}

/**
 * The requests near either end of the capture whose reply is about a period quicker than usual. It may answer an earlier
 * request: one from before the capture, or one that only seems unanswered because the last reply is yet to come.
 */
export function withInheritedReply({ messages }: Traffic, requests: readonly Message[]): Message[] {
  const answered = requests.filter((one): one is Answered => one.reply !== undefined)
  const gapsNs = gapsOf(answered)
  if (gapsNs.length === 0) return []
  const [usualNs, periodNs] = [median(answered.map(delayOf)), mean(gapsNs)]
  const isNearEnd = ({ sentNs }: Message): boolean =>
    [messages[0], messages.at(-1)].some(
      (end) => Math.abs(sentNs - (end?.sentNs ?? 0)) < usualNs + LATE_PERIODS_MAX * periodNs,
    )
  return answered.filter((one) => delayOf(one) < usualNs - periodNs / 2 && isNearEnd(one))
}

/** If a similar message goes to the same peer in every period, the replies fit those of any earlier period equally well. */
function followUnpairedTwins(traffic: Traffic, answered: readonly Answered[]): boolean {
  const gapsNs = gapsOf(answered)
  if (gapsNs.length === 0) return false
  const periodNs = median(gapsNs)
  const withTwin = answered.filter((one) => waitingBefore(traffic, one, periodNs))
  return withTwin.length > answered.length / 3
}

function divide(traffic: Traffic, pairs: readonly Answered[], isExcerpt: boolean): Link {
  const { to: target } = pairs[0] as Answered
  if (isExcerpt) return { target, counted: [], uncounted: pairs, wasTargetUp: false }
  const gapsNs = pairs.slice(1).map(({ sentNs }, at) => sentNs - (pairs[at] as Answered).sentNs)
  const gapNs = gapsNs.length === 0 ? 0 : median(gapsNs)
  const usualNs = median(pairs.map(delayOf))
  // A reply that did take an interval longer is no evidence for the prompt ones.
  const prompt = pairs.filter((one) => delayOf(one) <= usualNs + gapNs / 2)
  const upSinceNs = traffic.bySender.get(target)?.[0]?.sentNs ?? 0
  for (const [at, request] of prompt.entries()) {
    // Without names, the supposed reply may be the ping, and the supposed request the ack of the ping before it.
    const waiting =
      waitingBefore(traffic, request, gapNs) ??
      (at === 0 ? mistakenBefore(traffic, request, gapNs) : undefined) ??
      (isNamedProbe(request) ? undefined : waitingBefore(traffic, request.reply, gapNs))
    if (waiting === undefined) continue
    const wasTargetUp = waiting.sentNs >= upSinceNs
    return {
      target,
      counted: at < COUNTED_MIN ? [] : prompt.slice(0, at),
      uncounted: prompt.slice(at),
      wasTargetUp,
    }
  }
  return { target, counted: prompt, uncounted: [], wasTargetUp: false }
}

/** A similar message that was delivered on the same link about one interval earlier, and is in no pair. */
function waitingBefore(traffic: Traffic, message: Message, gapNs: number): Message | undefined {
  const { from, to, sentNs } = message
  return sentBetween(traffic.link(from, to), sentNs - 1.5 * gapNs, sentNs - gapNs / 2).findLast(
    (one) => isUnpaired(one) && one.arrivesNs !== null && resembles(one, message),
  )
}

/** A ping that is still waiting may itself have been taken for a reply, if the two have one size. */
function mistakenBefore(
  traffic: Traffic,
  { from, to, sentNs, bytes }: Message,
  gapNs: number,
): Message | undefined {
  return sentBetween(traffic.link(from, to), sentNs - 1.02 * gapNs, sentNs - 0.98 * gapNs).find(
    (one) => one.isReply && one.bytes === bytes,
  )
}

function isSlower(some: readonly Answered[], others: readonly Answered[]): boolean {
  return quantile(some.map(delayOf), 0.25) > ALIKE * quantile(others.map(delayOf), 0.75)
}
