/**
 * The messages between the protocol thread and the telemetry thread: plain data, with events in batches. An agent is
 * identified by its index in `ThreadOptions.agents`.
 */

import type { ProtocolEvent } from '../protocol/event.ts'
import type { Address } from '../protocol/message.ts'
import type { TransportChoice } from '../transport/transport.ts'
import type { HostOptions, HostTotals, StopReason } from './agent-host.ts'
import type { Answers } from './answer-log.ts'
import type { MemberChanges } from './member-log.ts'
import type { GcPause } from './pauses.ts'
import type { StallReport } from './stall-reports.ts'
import type { Compiler } from './tiering.ts'

export type AgentBinding = Pick<HostOptions, 'host' | 'port' | 'advertise'>

/** The options with which the protocol thread starts. */
export type ThreadOptions = Pick<HostOptions, 'cluster' | 'secret' | 'config' | 'metadata'> & {
  readonly agents: readonly AgentBinding[]
  /** Members to join through. With none, the first agent starts a new cluster and the others join it. */
  readonly seeds: readonly Address[]
  readonly seed: number
  readonly transport: TransportChoice
  /** Real-time priority (SCHED_FIFO) for the protocol thread. Where it is refused, the agents do not start. */
  readonly isRealtime: boolean
  /** No warm-up: the agents are ready sooner, and their first round trips are slower. */
  readonly isCold: boolean
  readonly compiler: Compiler
  /** How often agents report their non-urgent data: probe cycles and counters. */
  readonly reportMs: number
  /** One 32-bit counter that wraps around: events that the telemetry thread has processed so far. */
  readonly taken: SharedArrayBuffer
}

export type ToProtocolThread =
  | { readonly kind: 'leave'; readonly agent: number | undefined }
  /** Announce a leave once, then stop immediately. */
  | { readonly kind: 'shutdown' }
  | { readonly kind: 'set-metadata'; readonly metadata: string; readonly agent: number }
  | { readonly kind: 'report' }

export type AgentReport = readonly [agent: number, event: ProtocolEvent]

export type FromProtocolThread =
  | {
      readonly kind: 'ready'
      readonly atMs: number
      readonly transport: string
      /** Why `auto` did not use the fast transport. */
      readonly fallback: string | undefined
      readonly addresses: readonly Address[]
    }
  | EventBatch
  | {
      readonly kind: 'stopped'
      readonly agent: number
      readonly atMs: number
      readonly why: StopReason
      readonly totals: HostTotals
    }
  /** The agents could not be started. */
  | { readonly kind: 'failed'; readonly code: string; readonly message: string }

export type EventBatch = {
  readonly kind: 'batch'
  readonly reports: readonly AgentReport[]
  /** Events of the kind `member`, which are in `reports` too only if they carry or may remove metadata. */
  readonly members: MemberChanges | undefined
  /** Pings that were answered, by agent. */
  readonly answers: readonly (readonly [agent: number, answers: Answers])[]
  /** The agents' counters, once per report interval. */
  readonly totals: readonly (readonly [agent: number, totals: HostTotals])[] | undefined
  /** When the batch was posted. */
  readonly atMs: number
  /** Garbage collections of the protocol thread since the last batch. */
  readonly gc: readonly GcPause[]
  /** Stalls of the protocol thread, in a few of the batches. */
  readonly stalls: StallReport | undefined
  /** Events dropped since the last batch, because the telemetry thread did not keep up. */
  readonly eventsDropped: number
}
