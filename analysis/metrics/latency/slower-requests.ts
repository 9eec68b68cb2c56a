/**
 * Pairing by time favours the fastest kind of request, which need not be the probe. These tests look for signs of a
 * slower kind among messages that all look alike.
 */
import { quantile, sum } from 'simple-statistics'
import { firstWhere } from '../../statistics/first-where.ts'
import { PAIRS_MIN } from './inferred-cycle.ts'
import { type Message, Traffic, type Transfer } from './pair-messages.ts'
import type { ProbeTimer } from './probe-timer.ts'

const [DELAY_NS_MIN, DELAY_NS_MAX] = [1e6, 1e9]
const LINK_SHARE_MIN = 0.75

/**
 * Whether many messages are followed by one in the opposite direction after the same delay on most links. Independent
 * timers also give steady delays, but a different one on each link.
 */
export function haveCommonDelay(transfers: readonly Transfer[], countMin: number): boolean {
  const traffic = new Traffic(transfers)
  const { messages } = traffic
  const responses = messages
    .flatMap((one) =>
      traffic.responses(one, DELAY_NS_MAX).map(({ sentNs }) => ({
        delayNs: sentNs - (one.arrivesNs ?? 0),
        link: traffic.link(one.from, one.to),
      })),
    )
    .sort((a, b) => a.delayNs - b.delayNs)
  const linkCount = (some: typeof responses): number => new Set(some.map(({ link }) => link)).size
  const linksMin = LINK_SHARE_MIN * Math.min(linkCount(responses), messages.length / 2)
  const spanNs = (messages.at(-1)?.sentNs ?? 0) - (messages[0]?.sentNs ?? 0)
  const chancePerNs = sum(messages.map(({ from, to }) => traffic.link(to, from).length)) / spanNs
  const firstFrom = (ns: number): number =>
    firstWhere(0, responses.length, (at) => (responses[at]?.delayNs ?? 0) >= ns)
  const widthAt = (delayNs: number): number => DELAY_NS_MIN + delayNs / 100
  for (let delayNs = DELAY_NS_MIN; delayNs < DELAY_NS_MAX; delayNs += widthAt(delayNs) / 2) {
    const near = responses.slice(firstFrom(delayNs), firstFrom(delayNs + widthAt(delayNs)))
    const chance = chancePerNs * widthAt(delayNs)
    if (near.length >= countMin + 3 * chance && linkCount(near) >= linksMin) return true
  }
  return false
}

/** Whether the first request of each period is answered at another speed than the others, and so is of another kind. */
export function differByPosition(requests: readonly Message[], { periodNs }: ProbeTimer): boolean {
  const [firstNs, laterNs]: [number[], number[]] = [[], []]
  const lastSentNs = new Map<string, number>()
  for (const { from, sentNs, reply } of requests) {
    const isFirst = sentNs - (lastSentNs.get(from) ?? Number.NEGATIVE_INFINITY) > periodNs / 2
    const delaysNs = isFirst ? firstNs : laterNs
    if (reply !== undefined) delaysNs.push(reply.sentNs - sentNs)
    lastSentNs.set(from, sentNs)
  }
  if (Math.min(firstNs.length, laterNs.length) < PAIRS_MIN) return false
  const isSlower = (a: number[], b: number[]): boolean => quantile(a, 0.4) > 3 * quantile(b, 0.6)
  return isSlower(firstNs, laterNs) || isSlower(laterNs, firstNs)
}
