/** A decoder translates one implementation's wire format into SWIM messages. */
import type { StreamMessage } from '../memberlist/stream.ts'

export type MemberStatus = 'alive' | 'suspect' | 'dead' | 'left'
export type Claim = { readonly status: MemberStatus; readonly incarnation: number }

/** A membership update. `member` and `by` are addresses, or names while the address is unknown. */
export type Update = Claim & {
  readonly kind: 'update'
  readonly member: string
  /** The member that raised the suspicion or declared the death. */
  readonly by?: string
  /** Set if the protocol identifies members by name. */
  readonly name?: string
  readonly byName?: string
}

export type PingMessage = {
  readonly kind: 'ping'
  readonly sequence: number
  /** The target's name. */
  readonly name?: string
  /** The sender's name and advertised address. */
  readonly source?: { readonly name: string; readonly address: string }
}

export type Message =
  | PingMessage
  | { readonly kind: 'ack' | 'nack'; readonly sequence: number }
  | { readonly kind: 'ping-req'; readonly sequence: number; readonly target: string }
  | Update
  | StreamMessage

export type Decoded = {
  /** Empty for application data. */
  readonly messages: readonly Message[]
  /** How many messages belong to the application, such as Serf's events. */
  readonly applicationMessages?: number
  /** Why some or all of the input could not be read. */
  readonly problem?: string | undefined
  readonly label?: string | undefined
  /** Undefined for plaintext. */
  readonly encryption?: 'decrypted' | 'undecryptable' | 'tls' | undefined
  /** Set if a TCP connection carried a datagram: the address that its sender states. */
  readonly framedBy?: string | undefined
}

export type StreamContext = {
  /** For the server's bytes: the client's message. */
  readonly request: Decoded | undefined
  /** The sender has closed its side. */
  readonly isComplete: boolean
}

/** Gets packets in time order, may keep bounded state, and never throws. */
export interface Decoder {
  readonly product: 'memberlist' | 'swimbench' | 'custom'
  readonly defaultPorts: readonly number[]
  /** A process numbers its pings upwards from 1, so a lower number reveals a restart. */
  readonly countsPings: boolean
  /** `from` and `to` are empty if unknown. `isTruncated`: the capture has only the start of the datagram. */
  datagram(payload: Uint8Array, from: string, to: string, isTruncated?: boolean): Decoded
  /** Takes the start of one direction of a TCP connection. Returns undefined for another protocol. */
  stream(bytes: Uint8Array, context: StreamContext): Decoded | 'incomplete' | undefined
  /** Whether an update replaces a state that has been known for `ageS` seconds. */
  supersedes(update: Claim, known: Claim, ageS: number): boolean
}
