/** The words for a rollout's pace, which its headline, its figures and its finding share. */
import { formatCount, formatDurationShort, formatPercent } from '../../formatting/format.ts'
import type { PeersRecord } from '../../records/peers.ts'
import { capacityOf, carriedEveryMs, isTooFast } from './pace.ts'

/** Two significant digits, because the capacity is an estimate. */
export function rateText(perS: number): string {
  return perS >= 100 ? formatCount(perS) : String(Number(perS.toPrecision(2)))
}

/** Rounded down, because it is a lower bound. */
export function fullRolloutText(peers: number, capacityPerS: number): string {
  const exactS = peers / capacityPerS
  const stepS = exactS >= 300 ? 60 : 1
  return formatDurationShort(exactS < 1 ? exactS : stepS * Math.floor(exactS / stepS))
}

/** A load above the limit never reads as 100 %. */
export function loadPercent(load: number): string {
  if (load < 0.01) return formatPercent(load)
  return `${formatCount(Math.max(100 * load, load > 1 ? 101 : 0))} %`
}

/** The predicate of a sentence about gossip. Empty if no peer was replaced. */
export function capacityText(peers: PeersRecord): string {
  const capacity = capacityOf(peers)
  if (!capacity) return ''
  return `carries ${rateText(capacity)} replacements a second at this size, so a full rollout takes at least ${fullRolloutText(peers.count, capacity)}`
}

/** Empty if the replacements came at once. */
export function loadText({ replacedPerSecond, gossipLoad, changes }: PeersRecord): string {
  if (!replacedPerSecond || !gossipLoad) return ''
  const others = changes.updates > 0 ? 'with its updates, ' : ''
  return `this one offered ${rateText(replacedPerSecond)} a second: ${others}${loadPercent(gossipLoad)} of that`
}

/** The remedy for saturated gossip. */
export function paceAdvice(peers: PeersRecord): string {
  const capacity = capacityOf(peers)
  if (!capacity || !isTooFast(peers) || peers.changes.updates > 0)
    return 'Use a longer --every or fewer --updates, or a shorter --gossip-interval.'
  const everyMs = carriedEveryMs(capacity)
  return `Replace one peer every ${formatDurationShort(everyMs / 1000)} (--every ${everyMs}ms), or shorten --gossip-interval.`
}
