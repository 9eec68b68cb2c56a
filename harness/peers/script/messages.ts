/** What scripted peers and real members tell each other, independent of any wire format. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address, BareMessage, MemberUpdate } from '../../../agent/protocol/message.ts'

/** A message of the layer above the membership protocol, such as a Serf event. It replaces a queued one with its key. */
export type ApplicationBroadcast = {
  readonly key: string
  readonly bytes: Uint8Array
  /** Spares the format an attempt to compress it. */
  readonly isIncompressible?: boolean
  /** It announces a join or a leave, as Serf's intents do. */
  readonly isMembership?: boolean
}

export type Broadcast = MemberUpdate | ApplicationBroadcast

/** An `announce` asks for a `feed`, whose broadcasts are part of the sender's member list. See `syncsByDatagram`. */
export type PeerSignal = BareMessage | { readonly kind: 'announce' } | { readonly kind: 'feed' }

/** One datagram. */
export type PeerMessage = PeerSignal & { readonly broadcasts: readonly Broadcast[] }

export type Envelope = {
  readonly from: Address
  readonly to: Address
  readonly message: PeerMessage
}

/** A state sync that the peer `from` starts. */
export type SyncRequest = { readonly from: Address; readonly to: Address; readonly isJoin: boolean }

export type Effect =
  ({ readonly kind: 'send' } & Envelope) | ({ readonly kind: 'sync' } & SyncRequest)

/** What a scenario can do to a peer. `join` also restarts one. */
export type PeerChange = 'join' | 'leave' | 'crash' | 'pause' | 'resume'

/** Where the implementations behave differently. Each value follows from their code, and none is fitted to a run. */
export interface Dialect {
  /** The bytes that a broadcast adds to a datagram. */
  sizeOf(broadcast: Broadcast): number
  /** The bytes that a datagram of this kind has for broadcasts. */
  roomBytes(kind: PeerMessage['kind'], protocol: ProtocolConfig): number
  /** How often a member starts a state sync in a cluster of this size; 0 if it never does. */
  syncIntervalMs(protocol: ProtocolConfig, members: number): number
  /** How long a member that has gone stays in state syncs. */
  retentionMs(protocol: ProtocolConfig, members: number): number
  /** How often a member sends each broadcast. The default is memberlist's rule. */
  transmitsMax?(protocol: ProtocolConfig, members: number): number
  /** Whether a member that has gone counts towards that number for as long as it is retained. */
  readonly countsDeparted?: boolean
  /** Whether a join and a state sync are an `announce` and its `feed`, instead of a connection. */
  readonly syncsByDatagram?: boolean
  /** Whether a joiner gossips every member that it has learnt from its seed. */
  readonly gossipsLearntMembers: boolean
  /** What a peer's application broadcasts when it joins, or before it leaves. */
  announce?(change: 'join' | 'leave', peer: Address): ApplicationBroadcast | undefined
  /** The application state that a joiner has learnt from its seed, if it broadcasts that as one change. */
  learntState?(): ApplicationBroadcast
  /** What a running peer's application broadcasts every `heartbeatMs`. Each call returns a newer one. */
  heartbeat?(peer: Address): ApplicationBroadcast
  readonly heartbeatMs?: number
  /** Whether a real member has completed its start, and is sent heartbeats. */
  hasRegistered?(member: Address): boolean
  /** The broadcast for an application update. Without this method, the payload becomes the peer's metadata. */
  publish?(peer: Address, payload: string): ApplicationBroadcast
}

export function isMemberUpdate(broadcast: Broadcast): broadcast is MemberUpdate {
  return 'member' in broadcast
}
