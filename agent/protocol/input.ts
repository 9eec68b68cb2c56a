/** The state machine's whole interface: the runtime feeds it inputs and executes the resulting effects in order. */
import type { Arrival, ProtocolEvent } from './event.ts'
import type { Address, MemberUpdate, Message } from './message.ts'
import type { SyncedState } from './roster.ts'

/**
 * `connected`: a kernel accepted the connection, which proves nothing about the process. `port-closed` can follow
 * `refused`: the UDP port is closed too.
 */
export type TcpPingStep = 'connected' | 'refused' | 'port-closed' | 'failed'

export type Input =
  /** Begin: announce, join through the seeds (when there are any) and start probing. */
  | { readonly kind: 'start' }
  /** The time returned by `deadlineMs()` has been reached. An early wake is harmless. */
  | { readonly kind: 'wake' }
  | {
      readonly kind: 'datagram'
      readonly from: Address
      readonly message: Message
      /** Omitted if the transport cannot measure it. */
      readonly arrival?: Arrival | undefined
      /** The runtime has answered this ping already, as `answersPlainly` allows it to. */
      readonly isAnswered?: boolean
    }
  /** The message of a `send` effect with this `sendId` was sent at `atMs`. */
  | { readonly kind: 'sent'; readonly sendId: number; readonly atMs: number }
  /** A peer started a state sync. The protocol responds with an `exchange-reply` effect. */
  | (SyncedState & {
      readonly kind: 'exchange-request'
      readonly stream: number
      readonly from: Address
    })
  /** The stream this agent opened with an `exchange` effect was answered, or failed. */
  | (SyncedState & { readonly kind: 'exchange-answer'; readonly from: Address })
  | { readonly kind: 'exchange-failure'; readonly from: Address; readonly reason: string }
  /** Progress of a `tcp-ping` effect, and its authenticated answer. */
  | { readonly kind: 'tcp-ping-step'; readonly id: number; readonly step: TcpPingStep }
  | {
      readonly kind: 'tcp-ping-answer'
      readonly id: number
      readonly from: Address
      readonly members: readonly MemberUpdate[]
    }
  /** Leave gracefully. Ends with a `stop` effect. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'set-metadata'; readonly metadata: string }

export type Effect =
  /**
   * Send one datagram. If there is a `sendId`, the runtime reads the clock right before the send call and
   * feeds that time back as `sent`.
   */
  | {
      readonly kind: 'send'
      readonly to: Address
      readonly message: Message
      readonly sendId?: number
    }
  /** Start a state sync: send this member list to `to` over a stream and feed back the reply or the failure. */
  | (SyncedState & { readonly kind: 'exchange'; readonly to: Address })
  | (SyncedState & { readonly kind: 'exchange-reply'; readonly stream: number })
  /** Like `exchange`, but feed back each step. The peer gets it as an `exchange-request`. */
  | {
      readonly kind: 'tcp-ping'
      readonly id: number
      readonly to: Address
      readonly members: readonly MemberUpdate[]
      /** After a refusal, find out whether the UDP port is closed too. */
      readonly checksUdpPort: boolean
    }
  /** Close the sockets of a TCP ping. Every `tcp-ping` is followed by this effect, at its deadline at the latest. */
  | { readonly kind: 'tcp-ping-end'; readonly id: number }
  | { readonly kind: 'report'; readonly event: ProtocolEvent }
  /** The agent is done: close the sockets. */
  | { readonly kind: 'stop'; readonly why: 'left' | 'join-failed' }
