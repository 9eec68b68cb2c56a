/** One fact from a log, a capture or a run. Observations are the only input of the diagnosis. */

/** The placeholder observer for log lines from several members that do not identify their writer. */
export const UNKNOWN_WRITER = '(unlabelled)'

/** Where an observation came from. */
export type Reference = {
  /** A file, an archive entry, an interface or a run id. */
  readonly source: string
  /** Counted from 1. */
  readonly line?: number | undefined
  readonly packet?: number | undefined
  /** The log message, or a summary of the packet. */
  readonly text?: string | undefined
}

/**
 * Members appear as the input spells them: a name, an id, `host` or `host:port` (`[host]:port` for IPv6).
 * An ephemeral port is left out. Readers do not resolve identities.
 */
type ObservationBase = {
  /** Seconds since 1970; NaN if the input has no timestamp. */
  readonly atS: number
  /** The member that logged the line or sent the packet. A log's writer may be a label: its pod, host or file. */
  readonly observer: string
  /** The member that the observation is about; empty if the input does not say. */
  readonly subject: string
  /** Set for a gossip pool with WAN timing: Consul's WAN pool and Nomad's servers. */
  readonly isWan?: boolean | undefined
  readonly ref: Reference
}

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
  /** With `stalled`: just before, the observer's own lines had been slow to reach its system log. */
  readonly isAfterLateLines?: boolean | undefined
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
  /** The connection went to the RPC port of Consul or Nomad, and not to the gossip port. */
  readonly isRpcPort?: boolean | undefined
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
  /** The conflict is about this node ID, which a member of another name has too. */
  readonly nodeId?: string | undefined
  /** Only in a message table's fact: that other member, or empty for the observer. */
  readonly twin?: string | undefined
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

type CommonObservation =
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

export type Observation = ObservationBase & (CommonObservation | LogObservation | PacketObservation)

/** Each kind of observation without some of its fields. */
export type ObservationWithout<Key extends string, Each = Observation> = Each extends unknown
  ? Omit<Each, Key>
  : never

/** Takes observations in any order, and copies the strings that it keeps. */
export type ObservationSink = (observation: Observation) => void

/** Observations that only logs provide. */
type LogObservation =
  | {
      /** The observer states its own identity. `subject` is its name, if the line has it. */
      readonly kind: 'self'
      readonly id?: string | undefined
      /** The advertised address. */
      readonly address?: string | undefined
      readonly bindAddress?: string | undefined
      readonly datacenter?: string | undefined
      /** The product's version, such as `1.21.0`. Mimir's weekly builds have none. */
      readonly version?: string | undefined
      /** The observer's port in Consul's WAN pool. */
      readonly wanPort?: string | undefined
      /** The observer's seeds: addresses or names, as configured. */
      readonly seeds?: readonly string[] | undefined
      /** The observer began a state sync with the seed. Old versions log periodic syncs in the same way. */
      readonly isSync?: boolean | undefined
      /** All of the observer's components have just started. */
      readonly isReady?: boolean | undefined
      /** The line is logged only during a start, whose first line an excerpt may lack. */
      readonly isStarting?: boolean | undefined
      /** The observer sends its probes over TLS connections instead of UDP. */
      readonly isTcpOnly?: boolean | undefined
      /** The observer begins to join, and the line does not name its seeds. */
      readonly isJoining?: boolean | undefined
      /** Only in a message table's fact (see `context-lines.ts`): the ports of its HTTP and gRPC servers. */
      readonly serverPorts?: readonly string[] | undefined
      /** Only in a message table's fact: Raft has elected a leader. */
      readonly hasLeader?: boolean | undefined
    }
  /**
   * The observer's process started, or began to shut down. `mayContinue`: only one component is known to be stopping,
   * so the process may keep running.
   */
  | { readonly kind: 'started' | 'stopping'; readonly mayContinue?: boolean }
  /** The observer reports that it is unhealthy itself, such as by a raised Lifeguard health score. */
  | { readonly kind: 'degraded' }
  /**
   * One of the observer's queues is full, or its state is too large. `isIdle`: the queue fills too slowly for load to
   * be the cause.
   */
  | {
      readonly kind: 'overload'
      readonly isIdle?: boolean | undefined
      /** The queue holds broadcasts, which drain only when there are peers. */
      readonly isBacklog?: boolean
      /** No queue is full: the process has run out of open files, writable disk space or memory. */
      readonly resource?: 'files' | 'disk' | 'memory'
    }
  /** The observer's own host refused to send to `subject`. */
  | { readonly kind: 'send-failure' }
  /** The observer could not open its gossip port. `no-address`: its host lacks the bind address. */
  | {
      readonly kind: 'bind-failure'
      readonly reason: 'in-use' | 'no-address' | 'other'
      readonly port: string | undefined
      /** The observer's own HTTP or gRPC server has the port. */
      readonly isOwnServer?: boolean
      /** The observer is a server with a LAN and a WAN pool. `same`: its banner gives both this port. */
      readonly poolPorts?: 'same' | 'unknown' | undefined
    }
  /** `not-gossip`: the seed answered in another protocol. `rpc-port`: a peer's seed is the observer's RPC port. */
  | {
      readonly kind: 'bad-seed'
      readonly reason: 'no-port' | 'malformed' | 'not-gossip' | 'rpc-port'
      readonly seed: string
    }
  /**
   * Traffic to `subject` failed in Consul's mesh gateway, or in a sidecar or load balancer. `http1`: the other end of a
   * TLS connection does not speak the HTTP/2 that carries the gossip.
   */
  | { readonly kind: 'proxy'; readonly reason: 'gateway' | 'sidecar' | 'http1' }
  /** A request failed in the hash ring. `subject` is the instance's host, if the line has it. */
  | {
      readonly kind: 'ring'
      /**
       * `unanswered`: the instance's gRPC port does not answer. `store`: the Consul that stores the ring does not
       * answer.
       */
      readonly reason: 'unhealthy' | 'empty' | 'few-replicas' | 'unanswered' | 'store'
      /** Set if a normal start or rollout also causes this error: how long the error is expected to last. */
      readonly graceS?: number
    }
  /**
   * Raft fails to reach the server on the host `subject`. `isUnlisted`: gossip does not list that server.
   * `isRefused`: its host refused the connection.
   */
  | { readonly kind: 'raft-peer'; readonly isUnlisted?: boolean; readonly isRefused?: boolean }
  /** A request failed because Raft has no leader, as during any start or election. The fields are about elections in the same log. */
  | {
      readonly kind: 'leaderless'
      readonly isFollowedByLeader?: boolean
      /** The time until that leader was elected, if the log has times. */
      readonly leaderInS?: number
      readonly isAfterLeader?: boolean
    }
  /** Gossip worked, but carried state from another product, installation or version (`format`). */
  | {
      readonly kind: 'foreign-state'
      /** `bootstrap`: two servers have each started a Raft cluster. */
      readonly reason: 'codec' | 'service' | 'instance' | 'key' | 'format' | 'bootstrap'
    }
  /** How many members the observer lists, itself included. `isUnintended`: it was meant to join others. */
  | { readonly kind: 'cluster-size'; readonly size: number; readonly isUnintended?: boolean }

/** Observations that only packets provide. */
type PacketObservation =
  | {
      /** `subject` acked a ping after that probe had been reported as failed. The time is that of the ping. */
      readonly kind: 'late-ack'
      readonly rttS: number
    }
  | {
      /**
       * The observer asked a relay to ping `subject`. The capture contains no direct probes between these two
       * members, successful or failed.
       */
      readonly kind: 'ping-req'
    }
  /** The host of `subject` answered a datagram from the observer with ICMP "port unreachable". */
  | { readonly kind: 'port-closed' }
  /** A packet from the source address `observer` advertises the different address `subject`. */
  | { readonly kind: 'advertises' }

export type Product =
  | 'consul'
  | 'nomad'
  | 'serf'
  | 'alertmanager'
  | 'grafana'
  | 'dskit'
  | 'loki'
  | 'mimir'
  | 'tempo'
  | 'cortex'
  | 'alloy'
  | 'docker'
  | 'metallb'
  | 'memberlist'
  | 'swim-rs'
  | 'swimbench'
