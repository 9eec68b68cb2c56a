/** The result of a diagnosis as typed values. The report layer turns them into sentences. */
import type { Event, Span } from './event.ts'

export const CAUSES = [
  'down',
  'stalled',
  'unreachable',
  'flapping',
  'packet-loss',
  'partition',
  'udp-blocked',
  'tcp-blocked',
  'mtu',
  'send-failure',
  'key-mismatch',
  'name-conflict',
  'wrong-address',
  'foreign-cluster',
  'overload',
  'stale-member',
  'merged-clusters',
  'proxy',
  'stray-traffic',
  'alone',
  'address-change',
  'bad-seed',
  'bind-failure',
  'unknown',
] as const

export type Cause = (typeof CAUSES)[number]

/** A cause that a symptom can leave open. */
export type Candidate = Exclude<
  Cause,
  | ('unreachable' | 'flapping' | 'unknown' | 'name-conflict' | 'overload' | 'stale-member')
  | ('merged-clusters' | 'alone' | 'address-change' | 'bind-failure')
>

/** Whether the cause only describes a symptom. Any other cause for the same member and time replaces such a cause. */
export function isShallow(cause: Cause): boolean {
  return cause === 'unreachable' || cause === 'flapping' || cause === 'unknown'
}

/** A more specific form of a cause, which needs its own description or advice. */
export type Variant =
  /** `unreachable`: the member answered some probes and missed others. */
  | 'intermittent'
  /** `unreachable`: the member fails to reach its peers, and the input does not show whether they can reach it. */
  | 'outbound'
  /** `unreachable`: probes fail and streams work, on a transport that carries both. */
  | 'slow-probes'
  /** `unreachable`: the member's own log ends at the time when its peers lost contact with it. */
  | 'silent'
  /** `partition`, `tcp-blocked`: the member is running and reaches its peers, but receives no inbound traffic. */
  | 'inbound'
  /** `partition`: one running member is cut off from all others. */
  | 'isolated'
  /** `partition`: only the path between two members is broken. */
  | 'link'
  /** `address-change`: peers had already dropped the member's old address, so they accepted the new one at once. */
  | 'returned'
  /** `proxy`: peers accept the member's connections and then close them, and no log line gives a reason. */
  | 'resets'
  /** `alone`: the member has peers, but fewer than its configured minimum. */
  | 'few-peers'
  /** `wrong-address`: another member answers at its address. */
  | 'reused'
  /** `flapping`: the member came back as a new process each time. */
  | 'crash-loop'
  /** `flapping`: a member that the input does not show declares several running members dead. */
  | 'false-deaths'
  /** `unreachable`: a member list shows it as failed, and nothing shows why. */
  | 'listed'
  /** `down`, `flapping`: Kubernetes reports that its container ran out of memory. */
  | 'oom'
  /** `down`, `flapping`: Kubernetes reports that its container exited with an error. */
  | 'exited'
  /** `key-mismatch`: TLS errors (`tls`), or the member cannot load its own key (`invalid-key`). */
  | 'tls'
  | 'invalid-key'
  /** `name-conflict`: Consul's catalog holds the name for another node ID. */
  | 'reserved'
  /** `name-conflict`: members with different names have one node ID. */
  | 'node-id'
  /** `unreachable`: the member is in the hash ring, but does not answer at the address registered there. */
  | 'ring-address'
  /** `stale-member`: Raft still counts a server that gossip has lost. */
  | 'raft'
  /** `unknown`: traffic on the gossip port is not gossip. */
  | 'garbage'
  /** `unknown`: a peer accepts connections and closes them without an answer. */
  | 'hang-up'
  /** `overload`: the process has run out of open files, disk space or memory. */
  | 'files'
  | 'disk'
  | 'memory'
  /** `wrong-address`: members advertise addresses that exist only within each host. */
  | 'local-network'
  /** `wrong-address`: the member could not choose an address to advertise, and did not start. */
  | 'no-advertise'
  /** `foreign-cluster`: members accept each other, and discard each other's state. */
  | 'state'
  /** `foreign-cluster`: members accept each other, and cannot decode each other's state. */
  | 'format'
  /** `merged-clusters`: two servers have each started a Raft cluster. */
  | 'bootstrap'
  /** `stray-traffic`: the client connects only to the RPC port. */
  | 'rpc-client'
  /** `bad-seed`: the seed does not resolve, has no port, or has the wrong port. With no variant, it is malformed. */
  | 'dns'
  | 'no-port'
  | 'wrong-port'
  /** `bind-failure`: the host does not have the bind address. */
  | 'no-address'
  /** `bind-failure`: the error does not say whether the address or the port is at fault. */
  | 'unopened'
  /** `bind-failure`: the member's own HTTP or gRPC server has the port. */
  | 'own-port'
  /** `bind-failure`: a server's LAN and WAN gossip have the same port, or may have. */
  | 'shared-port'
  | 'pool-port'
  /** `stalled`: the member's own log lines were late. */
  | 'late-lines'
  /** `partition`: the only two members have joined each other, and each fails its probes of the other. */
  | 'pair'
  /** `proxy`: TLS works, but the other end does not speak HTTP/2. */
  | 'http1'
  /** `proxy`: Consul's mesh gateway. */
  | 'gateway'
  /** `stale-member`: the member's own log shows that it is still running. */
  | 'running'
  /** `stale-member`: the error names no instance, and a ring that is too small gives the same error. */
  | 'unnamed'
  /** `alone`, from hash ring errors: the ring is empty, has too few replicas, or its store does not answer. */
  | 'empty-ring'
  | 'few-replicas'
  | 'ring-store'

/** What a rule concludes. */
export type Conclusion = {
  readonly isCertain: boolean
  readonly variant?: Variant | undefined
  /** The events that show this cause, in time order. Never empty. */
  readonly evidence: readonly Event[]
  /** All members on the same side of a partition or, if `member` is undefined, in the affected failure domain. */
  readonly group?: readonly string[] | undefined
}

export type Problem = Conclusion &
  Span & {
    readonly cause: Cause
    /** The faulty member. Undefined if no single member is at fault, or if `isUnattributed` is set. */
    readonly member: string | undefined
    /** The input shows the cause, but not which member has it. */
    readonly isUnattributed?: boolean | undefined
    /** Set if only connections between `member` and this peer failed. Either could be at fault. */
    readonly otherEnd?: string | undefined
    /** The causes that still fit, most likely first. Empty if the evidence singles out `cause`. */
    readonly candidates: readonly Candidate[]
    readonly aliases: readonly string[]
    /** All events that the problem explains, in time order. */
    readonly symptoms: readonly Event[]
    /** Undefined unless the input shows that the problem ended. */
    readonly endedAtS: number | undefined
    /** False if it ended, or if its symptoms stopped long before the input does. */
    readonly isOngoing: boolean
    /** The sign of recovery. Without `endedAtS`, the input ends too soon after it. */
    readonly recovery?: Event | undefined
  }

/** A problem before its times and aliases are added. */
export type Draft = Conclusion &
  Pick<Problem, 'cause' | 'member' | 'isUnattributed' | 'symptoms'> & {
    /** Set if the draft classifies one period of a member's failures (see `periods.ts`). */
    readonly isPeriod?: boolean | undefined
    /** Set if the rule itself knows when the problem ended. */
    readonly endedAtS?: number | undefined
  }

/** A failure domain that several members share. */
export type Place = {
  readonly kind: 'node' | 'zone' | 'datacenter' | 'subnet'
  readonly name: string
  readonly members: ReadonlySet<string>
}

export type Scope =
  /** `member` is undefined if the input does not show which one it is. */
  | { readonly kind: 'member'; readonly member: string | undefined }
  | { readonly kind: 'group'; readonly places: readonly Place[]; readonly isSimultaneous: boolean }
  | { readonly kind: 'cluster' }

/** A group of problems that an operator would regard as one event. */
export type Incident = {
  readonly cause: Cause
  readonly scope: Scope
  readonly members: readonly string[]
  readonly isCertain: boolean
  readonly isOngoing: boolean
  readonly fromS: number
  readonly toS: number
  /** Undefined unless all its problems have ended. */
  readonly endedAtS: number | undefined
  /** Never empty. The first has the incident's cause. */
  readonly findings: readonly Problem[]
}
