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

/** These describe symptoms. Any other cause for the same member and time replaces them. */
export function isShallow(cause: Cause): boolean {
  return cause === 'unreachable' || cause === 'flapping' || cause === 'unknown'
}

/** A more specific form of a cause, which needs its own description or advice. */
export type Variant =
  /** `unreachable`: it answered some probes and missed others. */
  | 'intermittent'
  /** `unreachable`: the member fails to reach its peers, and their side is unknown. */
  | 'outbound'
  /** `unreachable`: probes fail and streams work, on a transport that carries both. */
  | 'slow-probes'
  /** `unreachable`: its own log ends where its peers lost it. */
  | 'silent'
  /** `partition`, `tcp-blocked`: it runs and reaches its peers, and nothing reaches it. */
  | 'inbound'
  /** `partition`: one running member is cut off from all others. */
  | 'isolated'
  /** `partition`: only the path between two members is broken. */
  | 'link'
  /** `address-change`: its peers had given up the old address, and accepted the new one at once. */
  | 'returned'
  /** `proxy`: peers accept its connections and close them, and no line says why. */
  | 'resets'
  /** `alone`: it has peers, but fewer than its configured minimum. */
  | 'few-peers'
  /** `wrong-address`: another member answers at its address. */
  | 'reused'
  /** `flapping`: it came back as a new process each time. */
  | 'crash-loop'
  /** `unreachable`: a member list shows it as failed, and nothing shows why. */
  | 'listed'
  /** `down`, `flapping`: Kubernetes reports that its container ran out of memory. */
  | 'oom'
  /** `down`, `flapping`: Kubernetes reports that its container exited with an error. */
  | 'exited'
  /** `key-mismatch`. */
  | 'tls'
  | 'invalid-key'
  /** `name-conflict`: Consul's catalog holds the name for another node ID. */
  | 'reserved'
  /** `unreachable`: it is in the ring, and does not answer at the address that it has there. */
  | 'ring-address'
  /** `stale-member`: Raft still counts a server that gossip has lost. */
  | 'raft'
  /** `unknown`: traffic on the gossip port is not gossip. */
  | 'garbage'
  /** `wrong-address`: members advertise addresses that exist only within each host. */
  | 'local-network'
  /** `wrong-address`: it could not choose an address to advertise, and did not start. */
  | 'no-advertise'
  /** `foreign-cluster`: members accept each other, and discard each other's state. */
  | 'state'
  /** `foreign-cluster`: members accept each other, and cannot decode each other's state. */
  | 'format'
  /** `merged-clusters`: two servers have each started a Raft cluster. */
  | 'bootstrap'
  /** `bad-seed`, which is otherwise malformed. */
  | 'dns'
  | 'no-port'
  | 'wrong-port'
  /** `bind-failure`: the host does not have the bind address. */
  | 'no-address'
  /** `bind-failure`: the error does not say whether the address or the port is at fault. */
  | 'unopened'
  /** `proxy`: Consul's mesh gateway. */
  | 'gateway'
  /** `stale-member`: its own log shows that it runs. */
  | 'running'
  /** `stale-member`: the error names no instance, and a ring that is too small gives the same error. */
  | 'unnamed'
  /** `alone`, as the hash ring reports it. */
  | 'empty-ring'
  | 'few-replicas'
  | 'ring-store'

/** What a rule concludes. */
export type Conclusion = {
  readonly isCertain: boolean
  readonly variant?: Variant | undefined
  /** The events that show this cause, in time order. Never empty. */
  readonly evidence: readonly Event[]
  /** All members on the same side of a partition, or in the place that a finding without a member is about. */
  readonly group?: readonly string[] | undefined
}

export type Finding = Conclusion &
  Span & {
    readonly cause: Cause
    /** Undefined if no single member is at fault, or with `isUnattributed`. */
    readonly member: string | undefined
    /** The input shows the cause, but not which member has it. */
    readonly isUnattributed?: boolean | undefined
    /** Set if only connections between `member` and this peer failed. Either could be at fault. */
    readonly otherEnd?: string | undefined
    readonly aliases: readonly string[]
    /** Everything that the finding explains, in time order. */
    readonly symptoms: readonly Event[]
    /** Undefined unless the input shows that the problem ended. */
    readonly endedAtS: number | undefined
  }

/** A finding before its times and aliases are added. */
export type Draft = Conclusion &
  Pick<Finding, 'cause' | 'member' | 'isUnattributed' | 'symptoms'> & {
    /** It classifies one period of a member's failures. */
    readonly isPeriod?: boolean | undefined
    /** Set if the rule itself knows when the problem ended. */
    readonly endedAtS?: number | undefined
  }
