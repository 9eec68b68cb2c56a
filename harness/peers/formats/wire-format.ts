/** What a wire format adds to the script: the encoding of datagrams, and both sides of a state sync. */
import type { Socket } from 'node:net'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import type { Dialect, Envelope, PeerMessage } from '../script/messages.ts'

export type FormatOptions = {
  readonly clusterName: string
  /** Secrets among which the cluster's key is, if it has one. */
  readonly keys: readonly string[]
}

export type TransportName = 'udp' | 'dskit'

/** A TCP connection between a running peer and a real member. The caller closes it. */
export type Connection = {
  readonly socket: Socket
  /** The peer's own entry in the member list. */
  readonly peer: MemberUpdate
  /** The member list to send. */
  state(): readonly MemberUpdate[]
  /** Takes the list that the member sent. */
  merge(updates: readonly MemberUpdate[]): void
}

/** A format may learn from what the real members send, such as their versions, label and tags. */
export interface WireFormat extends Dialect {
  readonly transport: TransportName
  /** One datagram, unless the message has more broadcasts than one can hold, or is of a kind that the format lacks. */
  encode(envelope: Envelope): Uint8Array[]
  /** Returns a short reason if the datagram cannot be read. */
  decode(bytes: Uint8Array, from: Address): PeerMessage | string
  /**
   * Answers a connection from a member. Resolves to a short reason if it cannot be read, and rejects if it breaks.
   * A dialect that `syncsByDatagram` has neither this method nor the next.
   */
  serve?(connection: Connection): Promise<string | undefined>
  /** Performs a state sync on a connection to a member. Ends like `serve`. */
  sync?(connection: Connection, isJoin: boolean): Promise<string | undefined>
}

/** The reason for a message that none of the keys opens. */
export const UNKNOWN_KEY = 'encrypted with an unknown key'
/** No connection stays open for longer. */
export const CONNECTION_MS_MAX = 30_000
