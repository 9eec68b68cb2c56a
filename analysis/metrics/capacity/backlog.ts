/** Whether gossip queued up after the peers' changes, and when it was at rest again. */
import type { PeerChanges, PeersRecord, PeersSample } from '../../records/peers.ts'

type Direction = keyof NonNullable<PeersSample['gossip']>

/** Bursts queue up for a second or two even at a pace that gossip carries. */
const SATURATED_QUEUE_S = 5
/**
 * Gossip at rest is none unless packets get lost. Both directions together may then be this many times what the peers sent
 * in the warm-up. What the member sent is no guide, because it may not have finished gossiping its join.
 */
const REST_FACTOR = 4

/** The longest that a run waits for rest. */
export const BACKLOG_S_MAX = 300

/** Gossip is at rest after this long without any. It spans several probes, because they may be all that carries gossip. */
export function quietSOf(probeIntervalMs: number): number {
  return Math.max(3, (3 * probeIntervalMs) / 1000)
}

/** The peers that left or crashed, and whose place another took. */
export function replacedIn({ joins, leaves, crashes }: PeerChanges): number {
  return Math.min(joins, leaves + crashes)
}

/** Whether peers were replaced, and no other work shares the cost of that. */
export function isRolloutAlone(changes: PeerChanges): boolean {
  return replacedIn(changes) > 0 && changes.updates + changes.pauses === 0
}

/**
 * Whether the measurement ended before the work of a rollout did, or gossip could not come to rest within the wait after
 * any other change. Records up to 0.7.0 do not say.
 */
export function isUnfinished({ backlogS, changedAtS, changes, samples }: PeersRecord): boolean {
  if (backlogS !== null) return false
  const { atS = 0, queuedS = 0 } = samples.at(-1) ?? {}
  return replacedIn(changes) > 0 || atS - (changedAtS ?? 0) + queuedS >= BACKLOG_S_MAX
}

/** Whether 0.8.0 measured the backlog without waiting for the joiners that it included, so that it is a lower bound. */
export function isBacklogShortened({ restS, joinersBacklogS }: PeersRecord): boolean {
  return restS === undefined && typeof joinersBacklogS === 'number'
}

export function hasQueuedUp(samples: readonly PeersSample[]): boolean {
  return samples.some(({ queuedS = 0 }) => queuedS > SATURATED_QUEUE_S)
}

/**
 * The times from the last change until the members list the right peers and gossip stays at rest for `quietS`. `restS` is
 * about both directions, and `backlogS` about what the members send. Undefined if the samples show no rest.
 */
export function backlogOf(
  samples: readonly PeersSample[],
  changedAtS: number,
  quietS: number,
): { readonly backlogS: number; readonly restS: number } | undefined {
  const warmUp = samples.filter(({ atS }) => atS <= 0)
  const restBytesPerS = REST_FACTOR * gossipRate(warmUp[0], warmUp.at(-1), 'received')
  const later = samples.filter(({ atS }) => atS >= changedAtS)
  const isQuietFrom = (first: PeersSample, ...directions: readonly Direction[]): boolean => {
    const last = later.find(({ atS }) => atS >= first.atS + quietS)
    const listsRightPeers = first.outdated === 0 && last?.outdated === 0
    return listsRightPeers && gossipRate(first, last, ...directions) <= restBytesPerS
  }
  const resting = later.find((one) => !hasQueuedUp([one]) && isQuietFrom(one, 'sent', 'received'))
  if (resting === undefined) return undefined
  // A member may fall quiet and then hear more news, so its queue ends after the last time that it was busy.
  const lastBusy = later.findLastIndex((one) => one.atS < resting.atS && !isQuietFrom(one, 'sent'))
  const idle = later[lastBusy + 1] ?? resting
  return { backlogS: idle.atS - changedAtS, restS: resting.atS - changedAtS }
}

function gossipRate(
  from: PeersSample | undefined,
  to: PeersSample | undefined,
  ...directions: readonly Direction[]
): number {
  const [before, after] = [from?.gossip, to?.gossip]
  if (!from || !to || !before || !after || from === to) return 0
  const bytes = directions.reduce((sum, direction) => sum + after[direction] - before[direction], 0)
  return bytes / (to.atS - from.atS)
}
