/** One fact from a log, a capture or a run. Observations are the only input of the diagnosis. */
import type { LogObservation } from './log-observation.ts'
import type { ObservationBase } from './observation-base.ts'
import type { PacketObservation } from './packet-observation.ts'

/** `subject`, a name or id, has this address. */
type Identity = {
  readonly kind: 'identity'
  readonly address: string
  /** The observer began a state sync with it, and so lists it as alive. */
  readonly isSync?: boolean | undefined
  /** The observer replaced the address that it had for this member. */
  readonly hasMoved?: boolean | undefined
  /** Where it runs, if the input says so. */
  readonly node?: string | undefined
  readonly zone?: string | undefined
  readonly datacenter?: string | undefined
}

/** The observer itself suspects `subject`. For a gossiped suspicion the observer is its origin, not the forwarder. */
type Suspicion = {
  readonly kind: 'suspicion'
  readonly incarnation?: number | undefined
  /** A Lifeguard confirmation of a suspicion learned by gossip: evidence, but not a new suspicion. */
  readonly isConfirmation?: boolean | undefined
}

/** The observer refuted a suspicion or death of itself. `subject` is the reporter, if known. */
type Refutation = { readonly kind: 'refutation'; readonly of: 'suspect' | 'dead' | 'alive' }

/** The observer's view of `subject` changed. */
type Membership = {
  readonly kind: 'membership'
  /** `suspect`: learned by gossip. `gone`: dead or left, and the input does not say which. */
  readonly state: 'alive' | 'suspect' | 'dead' | 'left' | 'gone' | 'reaped'
  readonly address?: string | undefined
  readonly incarnation?: number | undefined
  /** The observer's own suspicion timer expired ("Marking … as failed"). */
  readonly isTimeout?: boolean | undefined
  /** With `isTimeout`: how many peers confirmed the suspicion. */
  readonly confirmations?: number | undefined
  /** The change happened at an unknown, earlier time. */
  readonly isRestated?: boolean | undefined
  /** With `alive`: the subject is a new process. */
  readonly isRestart?: boolean | undefined
}

/** The observer probed `subject`. Packets and runs report successful probes too, at the time of the ping. */
type Probe = {
  readonly kind: 'probe'
  /** `indirect`, `tcp-only`: the direct ping failed and that path worked. `no-direct-ack`: the rest is unknown. */
  readonly outcome: 'acked' | 'indirect' | 'tcp-only' | 'no-direct-ack' | 'failed'
  /** The time to the direct ack, also if it came after the probe had failed. */
  readonly rttS?: number | undefined
  /** The observer pinged on behalf of another member. */
  readonly isRelayed?: boolean | undefined
}

/** A TCP connection from the observer to `subject`. */
type Stream = {
  readonly kind: 'stream'
  /** `packet`: dskit's transport. `inbound`: `subject` connected to the observer. */
  readonly purpose: 'join' | 'sync' | 'ping' | 'packet' | 'inbound' | 'unknown'
  /**
   * `connect-timeout`: no handshake. `stalled`: connected, then a timeout. `closed`: connected, then EOF or a reset.
   * `large-lost`: small segments were acknowledged and a large one never was. `unresolved`: DNS. `failed`: anything else.
   */
  readonly outcome:
    | 'ok'
    | 'refused'
    | 'no-route'
    | 'connect-timeout'
    | 'stalled'
    | 'closed'
    | 'large-lost'
    | 'unresolved'
    | 'failed'
  /** The join reached one member, and the seeds usually include the observer. */
  readonly mayBeSelf?: boolean | undefined
}

/** The observer cannot accept traffic from `subject`, or a join to `subject` failed for this reason. */
type Rejection = {
  readonly kind: 'rejection'
  /** `key` includes encryption on one side only. `garbage`: damaged, or in an unknown protocol. */
  readonly reason: 'key' | 'tls' | 'label' | 'datacenter' | 'version' | 'cidr' | 'http' | 'garbage'
  /** Whether the observer opened the connection. Undefined for a datagram. */
  readonly isOutbound?: boolean | undefined
  /** The observer requires encryption, and the sender used none. */
  readonly isPlaintext?: boolean | undefined
  /** The observer cannot load its own key. */
  readonly isInvalid?: boolean | undefined
  /** The observer was inferred: its peers counted this many rejections in all, without sender or time. */
  readonly total?: number | undefined
}

/** The name `subject` is claimed by several addresses: the established one first. */
type NameConflict = {
  readonly kind: 'name-conflict'
  readonly addresses: readonly string[]
  /** The observer suspects the established address, or considers it dead. */
  readonly isOldSilent?: boolean | undefined
  /** Consul's catalog holds the name for another node ID. */
  readonly isReserved?: boolean | undefined
}

/** The observer received a ping meant for the name `subject`. */
type Misdirected = { readonly kind: 'misdirected'; readonly sender?: string | undefined }

/** The observer has no address to advertise that its peers can use. */
type Unroutable = {
  readonly kind: 'unroutable'
  /** It could not choose an address at all, and did not start. */
  readonly isFatal?: boolean | undefined
}

/** A row of a pasted member list, at the end of the input. The observer is unknown, and empty. */
type Listed = {
  readonly kind: 'listed'
  readonly state: 'alive' | 'suspect' | 'dead' | 'left'
  /** The list has another member that is alive. */
  readonly hasPeers: boolean
  /** Several other members of the list have the same loopback address and port. */
  readonly isMisaddressed?: boolean | undefined
}

/** Kubernetes reports that the container of `subject` was killed or failed. The observer is empty. */
type Terminated = {
  readonly kind: 'terminated'
  readonly reason: 'oom' | 'error'
  readonly restarts: number
  /** It is not running again yet. */
  readonly isDown: boolean
}

export type Observation =
  | LogObservation
  | PacketObservation
  | (ObservationBase &
      (
        | Identity
        | Suspicion
        | Refutation
        | Membership
        | Probe
        | Stream
        | Rejection
        | NameConflict
        | Misdirected
        | Unroutable
        | Listed
        | Terminated
      ))

/** Takes observations in any order, and copies the strings that it keeps. */
export type ObservationSink = (observation: Observation) => void
