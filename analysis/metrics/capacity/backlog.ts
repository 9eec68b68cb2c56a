/** Whether gossip kept up with the peers' changes, when it was at rest again, and what pace it can carry. */
import type { PeerChanges, PeersRecord, PeersSample } from '../../records/peers.ts'

type Direction = keyof NonNullable<PeersSample['gossip']>

/** Bursts queue up for a second or two even at a pace that gossip carries. */
const SATURATED_QUEUE_S = 5
/**
 * Gossip at rest is none unless packets get lost. Both directions together may then be this many times what the peers sent
 * in the warm-up. What the member sent is no guide, because it may not have finished gossiping its join.
 */
const REST_FACTOR = 4
/** The highest rate over this time is what gossip carries. */
const PLATEAU_S = 5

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
 * Whether the measurement ended before the work of a rollout did, or gossip did not come to rest in the whole wait after
 * any other change. Records up to 0.7.0 do not say.
 */
export function isUnfinished({ backlogS, changedAtS, changes, samples }: PeersRecord): boolean {
  if (backlogS !== null) return false
  const waitedS = (samples.at(-1)?.atS ?? 0) - (changedAtS ?? 0)
  return replacedIn(changes) > 0 || waitedS >= BACKLOG_S_MAX
}

export function isSaturated(samples: readonly PeersSample[]): boolean {
  return samples.some(({ queuedS = 0 }) => queuedS > SATURATED_QUEUE_S)
}

/**
 * The time from the last change until the members list the right peers and their gossip is at rest, and stays so for
 * `quietS`. Null if the samples do not show that.
 */
export function backlogOf(
  samples: readonly PeersSample[],
  changedAtS: number,
  quietS: number,
): number | null {
  const warmUp = samples.filter(({ atS }) => atS <= 0)
  const restBytesPerS = REST_FACTOR * gossipRate(warmUp[0], warmUp.at(-1), 'received')
  const resting = samples.find((first) => {
    if (first.atS < changedAtS || first.outdated !== 0 || isSaturated([first])) return false
    const last = samples.find(({ atS }) => atS >= first.atS + quietS)
    return last?.outdated === 0 && gossipRate(first, last, 'sent', 'received') <= restBytesPerS
  })
  return resting === undefined ? null : resting.atS - changedAtS
}

/**
 * The time from the last change until real joiners would have gossiped the member lists that the peers sent early. Null
 * unless that exceeds the measured backlog. A run may outlast the joiners, so the latest outlook that has any counts.
 */
export function joinersBacklogOf(
  outlooks: readonly { readonly atS: number; readonly joinersS: number }[],
  { changedAtS, backlogS }: Required<Pick<PeersRecord, 'changedAtS' | 'backlogS'>>,
): number | null {
  const latest = outlooks.findLast(({ joinersS }) => joinersS > 0)
  if (latest === undefined || changedAtS === null) return null
  const estimateS = latest.atS + latest.joinersS - changedAtS
  return estimateS > (backlogS ?? 0) ? estimateS : null
}

/** Whether real joiners would have gossiped for longer than the peers did, so that the backlog is only a lower bound. */
export function isBacklogShortened({ joinersBacklogS }: PeersRecord): boolean {
  return typeof joinersBacklogS === 'number'
}

/**
 * The replacements per second that gossip carries: their number, divided by the time that their gossip takes at its full
 * rate. Null unless gossip was saturated by replacements alone, because only then has it shown its full rate.
 *
 * In a backlog, a death replaces the suspicions before they have been sent in full. At a pace that gossip carries it does
 * not, so the time is at least that of all transmissions that the peers have offered.
 */
export function paceMaxOf({
  samples,
  changes,
}: Pick<PeersRecord, 'samples' | 'changes'>): number | null {
  const measured = samples.filter(({ atS }) => atS >= 0)
  const [first, last, replaced] = [measured[0], measured.at(-1), replacedIn(changes)]
  if (!first || !last || !isSaturated(measured) || !isRolloutAlone(changes)) return null
  const fullRateS = (direction: Direction): number => {
    const rates = measured.map((from) => {
      const to = measured.find(({ atS }) => atS >= from.atS + PLATEAU_S)
      return gossipRate(from, to, direction)
    })
    const bytes = gossipRate(first, last, direction) * (last.atS - first.atS)
    return bytes === 0 ? 0 : bytes / Math.max(...rates)
  }
  const takenS = Math.max(fullRateS('sent'), fullRateS('received')) + (last.queuedS ?? 0)
  const busyS = Math.max(takenS, (last.offeredS ?? 0) - (first.offeredS ?? 0))
  return Number.isFinite(busyS) && busyS > 0 ? replaced / busyS : null
}

/** The departures per second while they went on. Undefined if they came at once. */
export function paceOf({ samples, changes }: PeersRecord): number | undefined {
  const departures = ({ leaves, crashes }: PeerChanges): number => leaves + crashes
  const during = samples.filter(
    (sample) => departures(sample.changes) > 0 && departures(sample.changes) < departures(changes),
  )
  const [first, last] = [during[0], during.at(-1)]
  if (first === undefined || last === undefined || first === last) return undefined
  return (departures(last.changes) - departures(first.changes)) / (last.atS - first.atS)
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
