/**
 * The pace of replacements that gossip carries, and a rollout's load as a share of that. Both follow from the sizes of the
 * messages and from the settings, so they are known at any pace, and do not depend on how long a run lasts.
 */
import type { PeerChanges, PeersRecord } from '../../records/peers.ts'
import { replacedIn } from './backlog.ts'

/** For each kind of change, the mean time for which its transmissions fill a member's datagrams. 0 if there was none. */
export type GossipTimes = Readonly<Record<'departure' | 'join' | 'update', number>>

/** The rates between a run's first departure and its last. */
export type Pace = { readonly departuresPerS: number; readonly updatesPerS: number }

/** The time of a departure, and the changes until then. */
export type Departure = { readonly atS: number; readonly changes: PeerChanges }

type RolloutFigures = Required<
  Pick<PeersRecord, 'capacityPerSecond' | 'replacedPerSecond' | 'gossipLoad'>
>

/** Departures within this time are a burst, which has no pace. Only the queue that it leaves is judged. */
const BURST_S = 1
/** The load of the pace that we advise. Near the limit, chance alone makes gossip queue up for seconds. */
const ADVISED_LOAD = 0.8

export function paceBetween(first: Departure, last: Departure): Pace | undefined {
  const spanS = last.atS - first.atS
  if (spanS < BURST_S) return undefined
  const perS = (kind: keyof PeerChanges): number =>
    (last.changes[kind] - first.changes[kind]) / spanS
  return { departuresPerS: perS('leaves') + perS('crashes'), updatesPerS: perS('updates') }
}

/** All are null unless peers were replaced. */
export function rolloutFigures(
  changes: PeerChanges,
  gossipS: GossipTimes | undefined,
  pace: Pace | undefined,
): RolloutFigures {
  const { departure = 0, join = 0, update = 0 } = gossipS ?? {}
  const isRollout = replacedIn(changes) > 0 && join > 0
  const capacityPerSecond = isRollout ? 1 / (departure + join) : null
  if (!isRollout || !pace) return { capacityPerSecond, replacedPerSecond: null, gossipLoad: null }
  // Of the peers that go, only this share is replaced.
  const replacedPerS =
    (pace.departuresPerS * replacedIn(changes)) / (changes.leaves + changes.crashes)
  return {
    capacityPerSecond,
    replacedPerSecond: replacedPerS,
    gossipLoad: pace.departuresPerS * departure + replacedPerS * join + pace.updatesPerS * update,
  }
}

export function isTooFast(peers: PeersRecord | undefined): boolean {
  return (peers?.gossipLoad ?? 0) > 1
}

/** The `--every` that gives this load or a little less, with two significant digits. */
export function carriedEveryMs(capacityPerS: number, load = ADVISED_LOAD): number {
  const exactMs = 1000 / (load * capacityPerS)
  const stepMs = 10 ** Math.max(0, Math.floor(Math.log10(exactMs)) - 1)
  return stepMs * Math.ceil(exactMs / stepMs)
}
