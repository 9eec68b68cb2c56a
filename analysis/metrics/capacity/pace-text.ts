/** The words for a rollout's pace, which its headline, its figures and its finding share. */
import { formatCount, formatDurationShort, formatPercent } from '../../formatting/format.ts'
import type { PeerChanges, PeersRecord } from '../../records/peers.ts'
import { hasQueuedUp } from './backlog.ts'
import { carriedEveryMs, isTooFast } from './pace.ts'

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

/** A crash takes more gossip than a graceful leave, so the time holds only for a rollout with as many crashes. */
export function mixText({ leaves, crashes }: PeerChanges): string {
  const share = crashes / (leaves + crashes)
  if (crashes === 0) return ''
  if (leaves === 0) return ' if the peers crash'
  const part = Math.abs(share - 0.5) < 0.1 ? 'half' : loadPercent(share)
  return ` if ${part} of the peers crash`
}

/** A load above the limit never reads as 100 %. */
export function loadPercent(load: number): string {
  if (load < 0.01) return formatPercent(load)
  return `${formatCount(Math.max(100 * load, load > 1 ? 101 : 0))} %`
}

/** The predicate of a sentence about gossip. Empty if no peer was replaced. */
export function capacityText(peers: PeersRecord): string {
  const capacity = peers.capacityPerSecond ?? null
  if (!capacity) return ''
  return `carries ${rateText(capacity)} replacements a second at this size, so a full rollout takes at least ${fullRolloutText(peers.count, capacity)}${mixText(peers.changes)}`
}

/** Empty if the replacements came at once. */
export function loadText(peers: PeersRecord): string {
  const { replacedPerSecond, gossipLoad, changes } = peers
  if (!replacedPerSecond || !gossipLoad) return ''
  const mean = isBursty(peers) ? ' on average' : ''
  const others = changes.updates > 0 ? 'with its updates, ' : ''
  return `this one offered ${rateText(replacedPerSecond)} a second${mean}: ${others}${loadPercent(gossipLoad)} of that`
}

/** Whether gossip queued up although the mean pace was not too fast. */
export function isBursty(peers: PeersRecord): boolean {
  return !isTooFast(peers) && hasQueuedUp(peers.samples)
}

export function burstText({ samples }: PeersRecord): string {
  const longestS = Math.max(...samples.map(({ queuedS = 0 }) => queuedS))
  return `bursts of changes queued up ${formatDurationShort(Math.round(longestS))} of gossip`
}

/** The remedy for saturated gossip. Of the scenarios, only churn is known to have `--every`. */
export function paceAdvice(peers: PeersRecord, scenario: string | undefined): string {
  const capacity = peers.capacityPerSecond ?? null
  const slower = (): string => {
    if (peers.changes.updates > 0) return 'Use fewer --updates or slower changes'
    if (!capacity || !isTooFast(peers)) return 'Change fewer peers at once'
    const everyMs = carriedEveryMs(capacity)
    const flag = scenario === 'churn' ? ` (--every ${everyMs}ms)` : ''
    return `Replace one peer every ${formatDurationShort(everyMs / 1000)}${flag}`
  }
  return `${slower()}, or shorten --gossip-interval.`
}
