/** How much work a cost run among scripted peers gives a member. It depends on the wire format, and never on the build. */
import type { FormatName } from '../peers/formats/registry.ts'

export type PeerWork = {
  /** The peers that the member learns when it starts, which is not measured. */
  readonly initialPeers: number
  readonly joins: number
  readonly syncs: number
  /** Each of these is one update that the member receives, and one that it publishes. */
  readonly steadyUpdates: number
  readonly burstUpdates: number
  /** The reliable messages of memberlist, or the deleted keys of dskit, in the `updates` phase and in each round of its soak. */
  readonly sideCalls: number
  readonly suspectedPeers: number
  readonly relays: number
  /** How often the member itself is suspected. */
  readonly refutations: number
  readonly replaced: number
  /** The peers that leave before the retained memory is read. */
  readonly leaving: number | 'all but one'
  /** The number of membership changes that the member gets before it may come to rest. */
  readonly batch: number
  /** The probe cycles that a soak may fire without waiting. memberlist finishes each first, but foca's would time out. */
  readonly cyclesAtOnce: number
}

const CYCLES_AT_ONCE = 100
const SIDE_CALLS = 4

export const USUAL_PEERS: Readonly<Record<FormatName, number>> = {
  dskit: 500,
  foca: 1000,
  'foca-unframed': 1000,
  memberlist: 1000,
  swimbench: 1000,
}

/** Valgrind counts some 70 million instructions a second, so only a part of the cluster joins or is replaced. */
export function peerWork(format: FormatName, peers: number, hasSideCalls = false): PeerWork {
  const sideCalls = hasSideCalls ? SIDE_CALLS : 0
  if (format === 'dskit') return { ...ringWork(peers), sideCalls }
  // foca searches a shuffled list for each peer, so only a sum over most of them is the same in every run.
  const isFoca = format.startsWith('foca')
  const joins = Math.round(0.25 * peers)
  return {
    initialPeers: peers - joins,
    joins,
    // In foca, a state sync is a single datagram.
    syncs: isFoca ? 60 : 3,
    steadyUpdates: 4,
    burstUpdates: isFoca ? 500 : 60,
    sideCalls,
    suspectedPeers: isFoca ? peers : Math.min(40, Math.round(peers / 2)),
    relays: 20,
    refutations: isFoca ? 48 : 12,
    replaced: Math.round((isFoca ? 0.8 : 0.1) * peers),
    leaving: 'all but one',
    batch: peers,
    cyclesAtOnce: isFoca ? 1 : CYCLES_AT_ONCE,
  }
}

/**
 * dskit rebuilds its ring after a change. That costs far more than the change itself, and it skips rebuilds when changes
 * come faster than it works. It therefore gets few changes, one at a time.
 */
function ringWork(peers: number): Omit<PeerWork, 'sideCalls'> {
  const joins = 2
  return {
    initialPeers: peers - joins,
    joins,
    syncs: 1,
    steadyUpdates: 8,
    burstUpdates: 0,
    suspectedPeers: 10,
    relays: 5,
    refutations: 3,
    replaced: 2,
    leaving: 10,
    batch: 1,
    cyclesAtOnce: CYCLES_AT_ONCE,
  }
}
