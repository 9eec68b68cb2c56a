/** The interface through which a run and its scenario control a cluster's scripted peers. `harness/peers/` implements it. */

import type { GossipTimes, Pace } from '../../../analysis/metrics/capacity/pace.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type {
  Acks,
  BytesByKind,
  PeerChanges,
  ScriptCounts,
} from '../../../analysis/records/peers.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { ReceivedEvent } from './member-rows.ts'
import type { PeerView } from './reported-views.ts'

/** What lies ahead of a real member at the cluster's present size. */
export type GossipForecast = {
  /** How long gossip needs for the transmissions that are queued, with the member's share of the joiners' member lists. */
  readonly queuedS: number
  /** The same for everything that was ever queued, had nothing been replaced by a newer broadcast. */
  readonly offeredS: number
  /** Its periodic state syncs over a connection, whichever side starts them. */
  readonly syncsPerS: number
  readonly gossipS: GossipTimes
  /** How long a joiner needs for its own gossip, if nothing else is queued. */
  readonly joinerBusyS: number
  /** Whether that gossip has every member that the joiner has learnt. */
  readonly gossipsLearntMembers: boolean
}

/** What paced peers have yet to send in the present stage, and what they await from the member. */
export type Outstanding = {
  readonly datagrams: number
  /** The delivered membership updates that the member has not yet gossiped or refuted. */
  readonly unechoed: number
  readonly relays: number
  /** Whether they still wait for the probe that they will ignore. */
  readonly isProbeDue: boolean
  /** Grows whenever the member gets a step closer to what they await. */
  readonly steps: number
}

/** What only paced peers do; see `PacedScript`. */
export type PacedInput =
  /** Gossips the next few datagrams of changes. */
  | { readonly kind: 'deliver' }
  /** Suspects these peers, or the real member. */
  | { readonly kind: 'suspect'; readonly members: readonly string[] }
  /** Asks the member for this many indirect probes, one after the other. */
  | { readonly kind: 'relay'; readonly count: number }
  /** The peer that is probed next stays silent until it is suspected. */
  | { readonly kind: 'ignore-probe' }
  /** Makes the peers stop waiting for the member. */
  | { readonly kind: 'give-up' }

/** The state of the peers' process. Totals count from its start. */
export type ScriptStatus = {
  readonly counts: ScriptCounts
  readonly isDraining: boolean
  /** The broadcasts that gossip has not yet had room to send even once. */
  readonly backlog: number
  /** Null for paced peers. */
  readonly forecast: GossipForecast | null
  /** Null unless they are paced. */
  readonly outstanding: Outstanding | null
  readonly pid: number
  /** What all real members have sent to running peers, and the gossip that they were sent, since the cluster formed. */
  readonly sentByKind: BytesByKind
  readonly gossipReceivedBytes: number
  /** The state syncs over a connection: those with which a peer joined, and all others. */
  readonly syncs: { readonly periodic: number; readonly joins: number }
  /** The longest delay of a timer since the previous status. */
  readonly lagS: number
  readonly cpuS: number
  /** The peak resident memory of the peers' process. */
  readonly rssBytes: number
  /** Datagrams that it could not send, or did not read in time. */
  readonly dropped: number
  /** When the first message of a member arrived. */
  readonly contactedAtNs: number | null
  /** The messages that the wire format could not read, and the reason for the first. */
  readonly unreadable: { readonly count: number; readonly reason: string } | null
}

/** Peers are identified by their addresses. A change takes effect at once, and members hear of it by gossip. */
export interface Peers {
  /** The number at the start. */
  readonly count: number
  /** The peers that have neither crashed nor left. */
  readonly running: readonly string[]
  readonly changes: Readonly<PeerChanges>
  /** When a peer last joined, went, paused or resumed. */
  readonly changedAtNs: number | undefined
  /** Undefined if no peers went, or all at once. */
  readonly rolloutPace: Pace | undefined
  /** The probe interval of the real members, if they have reported it. */
  readonly probeIntervalMs: number
  /** Rejects if the peers' process ends unexpectedly. Never resolves. */
  readonly failed: Promise<never>

  /** The most peers that a real member has listed as alive at once. */
  readonly known: number
  /** The most running peers that one real member does not list as alive now. */
  readonly missing: number
  /** The most peers that one real member lists although they have gone, or does not list although they answer. */
  readonly outdated: number
  /** The application updates that the real members have reported. */
  readonly updatesReceived: number
  /** Whether no real member lists the peer as alive or suspect. */
  isGone(peer: string): boolean
  /** The peers that a real member lists as alive or suspect. */
  viewOf(member: string): PeerView[]

  /** Starts a peer at a new address, or again at its old one, and returns the address. */
  join(peer?: string): string
  stop(how: 'crash' | 'leave', peer: string): void
  /** Silences a running peer until the returned function is called. Pauses may overlap. */
  pause(peer: string): () => void
  /** A random peer publishes an application update. */
  publish(payload: string): void
  /** A peer starts a state sync with each real member. */
  sync(): void
  /** Starts or stops emptying the real members' broadcast queues. The status tells when they are empty. */
  drain(isOn: boolean): void
  pace(input: PacedInput): void
  status(): Promise<ScriptStatus>

  /**
   * The pings that a real member has left unanswered, and the errors in its member list, since the cluster formed. Valid
   * at any time, also after the stop.
   */
  misconduct(): Finding[]
  /** Times the real members' acks from now on. The returned function summarizes them. */
  timeAcks(): () => Acks
  /** Keeps the effects of a network fault from counting as misconduct, until the returned function is called. */
  allowFor(conditions: Conditions): () => void
  /** The members are about to be stopped, so their conduct is no longer judged. */
  endWatch(): void

  /** The address of the peer with this host, address or name. Undefined for anything else. */
  resolve(text: string): string | undefined
  /** Takes each event of the real members. Returns true if it is about a peer, and thus of no use to others. */
  take(event: ReceivedEvent): boolean
  /** A real member's process has ended. */
  forget(member: string): void
}
