/** One fact from a log, a capture or a run. Observations are the only input of the diagnosis. */
import type { LogObservation } from './log-observation.ts'
import type { ObservationBase } from './observation-base.ts'
import type { PacketObservation } from './packet-observation.ts'

/** `subject`, a name or id, has this address. */
type Identity = {
  readonly kind: 'identity'
  readonly address: string
  /** The observer began a state sync with `subject`, which implies that it considers `subject` alive. */
  readonly isSync?: boolean | undefined
  /** The observer replaced the address that it had for this member. */
  readonly hasMoved?: boolean | undefined
  /** The node, zone and datacenter of `subject`, if the input has them. */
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
  /** The input only restates the current state. The change itself happened at an unknown, earlier time. */
  readonly isRestated?: boolean | undefined
  /** With `alive`: the subject is a new process. */
  readonly isRestart?: boolean | undefined
}

/** The observer probed `subject`. Packets and runs report successful probes too, at the time of the ping. */
type Probe = {
  readonly kind: 'probe'
  /**
   * `indirect`, `tcp-only`: the direct ping failed, but a relay or the TCP fallback got an ack. `no-direct-ack`: the
   * direct ping failed, and the result of the fallbacks is unknown.
   */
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
   * `large-lost`: small segments were acknowledged and a large one never was. `unresolved`: the DNS lookup failed.
   * `failed`: any other error.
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
  /** The join reached exactly one member, which may be the observer itself, since seed lists usually include it. */
  readonly mayBeSelf?: boolean | undefined
  /** With `stalled`: the observer's write timed out, not its read. */
  readonly isWrite?: boolean | undefined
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
  /**
   * Set if the observer was inferred from its peers' counters, which record neither sender nor time: the total number
   * of rejections that they counted.
   */
  readonly total?: number | undefined
}

/** Several addresses claim the name `subject`. `addresses` lists the previously known address first. */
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
  /** The observer could not choose any address, and did not start. */
  readonly isFatal?: boolean | undefined
}

/** A row of a pasted member list, dated at the end of the input. `observer` is empty, because it is unknown. */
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
  /** The container is not running again yet. */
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
