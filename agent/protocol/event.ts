/**
 * What the state machine reports about itself, as plain data. Telemetry turns events into spans and metrics,
 * the runtime into lines on stdout. Times are milliseconds of CLOCK_MONOTONIC.
 */
import type { Limit } from './limits.ts'
import type { Address, Status, TraceContext } from './message.ts'

export type ProtocolEvent =
  | ProbeCycleEvent
  | LateAckEvent
  | AnsweredEvent
  | RelayedEvent
  | SuspicionEvent
  | SuspicionStageEvent
  | MemberEvent
  | {
      readonly kind: 'joined'
      readonly atMs: number
      /** Absent when this agent started the cluster. */
      readonly seed?: Address
      readonly attempts: number
    }
  /** Probe cycles skipped because they could not start on time. */
  | { readonly kind: 'skipped'; readonly atMs: number; readonly cycles: number }
  | { readonly kind: 'local-health'; readonly atMs: number; readonly score: number }
  /** A resource limit was reached. Reported once per limit. */
  | { readonly kind: 'limit-reached'; readonly atMs: number; readonly limit: Limit }

/** Timestamps of a datagram before it was read. The protocol passes them through unchanged. */
export type Arrival = {
  /** When it reached this host's kernel. */
  readonly kernelMs: number
  /** When the thread that reads the socket woke up. */
  readonly awakeMs: number
}

/** How a probe cycle can end: with a direct ack, an ack through a relay or over TCP, or a timeout. */
export const PROBE_OUTCOMES = ['acked', 'acked-indirect', 'timed-out'] as const
export type ProbeOutcome = (typeof PROBE_OUTCOMES)[number]

/** A completed probe cycle. */
export type ProbeCycleEvent = {
  readonly kind: 'probe-cycle'
  readonly cycle: number
  readonly target: Address
  readonly sequence: number
  /** When the ping was scheduled. The schedule is fixed and does not shift when earlier cycles are late. */
  readonly intendedMs: number
  /** Right before the send call. */
  readonly sentMs: number
  /** The first ack, direct or through a relay; absent when the cycle timed out. RTT = ackMs − sentMs. */
  readonly ackMs?: number | undefined
  /** Arrival timestamps of a direct ack. */
  readonly arrival?: Arrival | undefined
  readonly endedMs: number
  readonly outcome: ProbeOutcome
  /** This agent's local health score then: interval and timeout were multiplied by score + 1. */
  readonly localHealth: number
  readonly relays: readonly RelayAttempt[]
  readonly tcp?: TcpAttempt | undefined
  readonly context?: TraceContext | undefined
}

/** A TCP ping as its sender saw it. */
export type TcpAttempt = {
  readonly sentMs: number
  readonly connectedMs?: number
  /** Absent without an answer. `port-closed` is a refusal with the UDP port closed too. */
  readonly result?: 'ack' | 'refused' | 'port-closed' | 'failed'
  readonly endedMs?: number
}

/** A ping-req as its requester saw it. */
export type RelayAttempt = {
  readonly relay: Address
  /** When the protocol requested the send; the datagram leaves slightly later. */
  readonly sentMs: number
  readonly answer?: 'ack' | 'nack'
  readonly answeredMs?: number
  /** Span of this attempt, when context travels on the wire. */
  readonly spanId?: string
}

/** An ack that arrived after its cycle had ended. Its RTT is still measured. */
export type LateAckEvent = {
  readonly kind: 'late-ack'
  readonly cycle: number
  readonly target: Address
  readonly sentMs: number
  readonly ackMs: number
  readonly context?: TraceContext
}

/** This agent answered a ping. Reported only when the ping carried a context. */
export type AnsweredEvent = {
  readonly kind: 'answered'
  readonly from: Address
  /** Arrival timestamps of the ping. */
  readonly arrival?: Arrival
  readonly receivedMs: number
  readonly sentMs: number
  readonly context: TraceContext
}

/** This agent pinged `target` for `requester`. */
export type RelayedEvent = {
  readonly kind: 'relayed'
  readonly requester: Address
  readonly target: Address
  readonly receivedMs: number
  readonly sentMs: number
  readonly ackMs?: number
  readonly nackMs?: number
  readonly endedMs: number
  /** From the ping-req: the requester's span. */
  readonly context?: TraceContext
  /** This agent's own span, which the target's answer is a child of; present with `context`. */
  readonly spanId?: string
}

/** A suspicion this agent held, reported when it is over. */
export type SuspicionEvent = {
  readonly kind: 'suspicion'
  readonly member: Address
  readonly incarnation: number
  readonly startedMs: number
  readonly endedMs: number
  readonly outcome: 'refuted' | 'confirmed' | 'superseded'
  /** The reports in the order this agent received them. The first one started the suspicion. */
  readonly accusers: readonly SuspicionReport[]
}

/** A stage that followed a suspicion's timeout: the pause grace or the witness check. Reported when the suspicion ends. */
export type SuspicionStageEvent = {
  readonly kind: 'suspicion-stage'
  readonly stage: 'pause-grace' | 'witness-check'
  readonly member: Address
  /** This agent's probe cycle that failed, if any. */
  readonly cycle: number | undefined
  readonly startedMs: number
  readonly endedMs: number
  /** The outcome of the suspicion. */
  readonly outcome: SuspicionEvent['outcome']
  /** The nacks received, for a witness check. */
  readonly nacks?: number
}

/** One member's report that another member is not responding. */
export type SuspicionReport = {
  readonly by: Address
  readonly atMs: number
  /** `probe`: this agent's own failed probe cycle; `gossip`: received from another member. */
  readonly evidence: 'probe' | 'gossip'
  /** This agent's probe cycle that failed, with `probe`. */
  readonly cycle?: number
  readonly context?: TraceContext
}

/** A member's state changed in this agent's member list. */
export type MemberEvent = {
  readonly kind: 'member'
  readonly atMs: number
  readonly member: Address
  readonly status: MemberState
  readonly incarnation: number
  readonly why: MemberReason
  /** The reporter, for `suspect` and `dead`. */
  readonly by?: Address
  readonly metadata?: string
}

export const MEMBER_REASONS = [
  'joined',
  'probe-failed',
  'gossip',
  'exchange',
  'suspicion-expired',
  'refuted',
  'left',
  'reaped',
] as const
export type MemberReason = (typeof MEMBER_REASONS)[number]

/** A member's state as this agent sees it; `reaped` once it has been removed from the member list. */
export const MEMBER_STATES = [
  'alive',
  'suspect',
  'dead',
  'left',
  'reaped',
] as const satisfies readonly (Status | 'reaped')[]
export type MemberState = (typeof MEMBER_STATES)[number]
