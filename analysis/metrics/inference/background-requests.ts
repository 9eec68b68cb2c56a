/**
 * Tells probes from other periodic requests, such as anti-entropy. SWIM probes its targets in rotation, whereas gossip
 * picks them at random.
 */
import { mean, median, variance } from 'simple-statistics'
import { similarSize } from './message-fields.ts'
import type { Message, Transfer } from './pair-messages.ts'

const EVIDENCE_MIN = 8
/** `irregularity` is at most 1/6 for a shuffled rotation. For random targets it approaches 1/2 or more. */
const ROTATION_IRREGULARITY_MAX = 0.18
const [GAP_TOLERANCE, ON_TIMER_SHARE_MIN] = [0.1, 0.7]

/**
 * The kinds of answered request that follow a timer and go to random peers. Empty unless other messages on a timer
 * go to the peers in rotation. `messages` have been paired, and are in the order of sending.
 */
export function backgroundRequests(messages: readonly Message[]): (readonly Message[])[] {
  const requests = messages.filter(({ isReply }) => !isReply)
  return randomBesideRotation([...Map.groupBy(requests, similarSize(requests)).values()]).filter(
    (kind) => kind.filter(({ reply }) => reply).length >= kind.length / 2,
  )
}

/** The kinds of request that follow a timer and go to random peers, provided that another goes to them in rotation. */
export function randomBesideRotation<Kind extends readonly Transfer[]>(
  kinds: readonly Kind[],
): Kind[] {
  const series = kinds.flatMap((requests) => {
    const bySender = [...Map.groupBy(requests, ({ from }) => from).values()]
    const value = followsTimer(requests) ? irregularity(bySender) : undefined
    return value === undefined ? [] : { requests, irregularity: value }
  })
  const lowest = Math.min(...series.map((one) => one.irregularity))
  if (lowest > ROTATION_IRREGULARITY_MAX) return []
  return series
    .filter((one) => one.irregularity > Math.max(ROTATION_IRREGULARITY_MAX, 2 * lowest))
    .map(({ requests }) => requests)
}

/** The times between each sender's messages, which are in the order of sending. */
export function gapsOf(messages: readonly Transfer[]): number[] {
  return [...Map.groupBy(messages, ({ from }) => from).values()].flatMap((sent) =>
    sent.slice(1).map(({ sentNs }, at) => sentNs - (sent[at]?.sentNs ?? 0)),
  )
}

/** How many of those gaps are about one period, if most are. Otherwise 0. */
export function timerTicks(messages: readonly Transfer[]): number {
  const gapsNs = gapsOf(messages)
  if (gapsNs.length < EVIDENCE_MIN) return 0
  const commonNs = median(gapsNs)
  const usual = [...Map.groupBy(messages, ({ from }) => from).values()].flatMap((sent) => {
    // A comparison gives each member a period of its own.
    const ownGapsNs = gapsOf(sent)
    const usualNs = ownGapsNs.length < EVIDENCE_MIN ? commonNs : median(ownGapsNs)
    return ownGapsNs.filter((gapNs) => Math.abs(gapNs - usualNs) < GAP_TOLERANCE * usualNs)
  })
  return usual.length >= ON_TIMER_SHARE_MIN * gapsNs.length ? usual.length : 0
}

export function followsTimer(messages: readonly Transfer[]): boolean {
  return timerTicks(messages) > 0
}

/**
 * The squared coefficient of variation of the number of messages until a sender returns to a peer. Undefined if that
 * happens too rarely, or if senders keep to one peer.
 */
function irregularity(bySender: readonly (readonly Transfer[])[]): number | undefined {
  const returns = bySender.flatMap((sent) => {
    const lastAt = new Map<string, number>()
    return sent.flatMap(({ to }, at) => {
      const previous = lastAt.get(to)
      lastAt.set(to, at)
      return previous === undefined ? [] : at - previous
    })
  })
  if (returns.length < EVIDENCE_MIN || mean(returns) < 1.25) return undefined
  return variance(returns) / mean(returns) ** 2
}
