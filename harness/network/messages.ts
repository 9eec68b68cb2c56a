/** The control protocol between the harness and a virtual switch: JSON lines, with one reply per request, in order. */

import type { Forwarding, MemberTraffic } from '../../analysis/records/traffic.ts'
import type { Conditions } from './conditions/conditions.ts'
import type { PacketCounts } from './conditions/network-conditions.ts'
import type { AppliedMutation, Mutation } from './damage/damage-log.ts'
import type { Presence } from './lan.ts'

export type SwitchProcessOptions = {
  readonly seed: number
  readonly mutations?: readonly Mutation[] | undefined
  /** Default: the switch. The kernel cannot forward to other machines. */
  readonly forwarding?: Forwarding | undefined
  /**
   * The size limit of the capture file, which the switch writes as pcapng to a pipe. Null disables the capture.
   */
  readonly packetBytesMax: number | null
  /**
   * Whether the harness observes packets live. If so, packets beyond `packetBytesMax` are still sent to the harness,
   * but are marked to be left out of the file.
   */
  readonly isWatched: boolean
  /** Set if the process only observes a loopback interface: that of a new namespace, or the machine's own. */
  readonly loopback?: 'private' | 'captured'
  /** The real network address at which this switch listens for other switches; null if it is the only switch. */
  readonly listensAt: TunnelAddress | null
}

/** An IPv4 address, and a port for UDP. */
export type TunnelAddress = { readonly address: string; readonly port: number }

/** A virtual host's network namespace, which a process on the switch's machine can enter. */
export type HostNamespace = {
  readonly pid: number
  /** The descriptor under which process `pid` holds the namespace open. */
  readonly descriptor: number
  /** The descriptor of the UTS namespace, which has the host's name. */
  readonly nameDescriptor: number
  /** Whether that process runs as root. If not, callers must enter its user namespace first. */
  readonly isRoot: boolean
}

/** A control request. `ask` is the request type. */
export type Request =
  /**
   * Creates a virtual host. With `isExempt`, its traffic is not subject to faults and is not counted. With `hasPeers`, it
   * has the addresses of all scripted peers, and gets their packets unless it is the `VACANT_HOST`.
   */
  | {
      readonly ask: 'host'
      readonly address: string
      readonly isExempt: boolean
      readonly hasPeers?: boolean
    }
  /**
   * Connects this switch to the others. `wires` has the tunnel addresses of all switches, `own` is this switch's index
   * in `wires`, and `key` is their shared authentication key in hex.
   */
  | {
      readonly ask: 'join'
      readonly wires: readonly TunnelAddress[]
      readonly own: number
      readonly key: string
    }
  /** Changes where the packets for these scripted peers go. */
  | { readonly ask: 'presence'; readonly hosts: readonly string[]; readonly presence: Presence }
  /** Registers a virtual host that is attached to another switch. `wire` is the index of that switch. */
  | { readonly ask: 'neighbour'; readonly address: string; readonly wire: number }
  /** For a loopback interface: registers a member, or changes the processes whose sockets are its own. */
  | { readonly ask: 'member'; readonly address: string; readonly pids: readonly number[] }
  /** For a loopback interface: an adapter's commands connect to the members from now on. */
  | { readonly ask: 'commands' }
  /** Starts injecting a fault. The reply has the `id` to pass to `end` and `counts`. */
  | { readonly ask: 'begin'; readonly conditions: Conditions }
  | { readonly ask: 'end'; readonly id: number }
  /** Returns how many packets the fault has dropped or held. */
  | { readonly ask: 'counts'; readonly id: number }
  | { readonly ask: 'traffic' }
  | { readonly ask: 'received' }
  | { readonly ask: 'contacts' }
  | { readonly ask: 'usage' }
  /** The packets that the kernel forwards are not read until the next request, or until many are waiting. */
  | { readonly ask: 'rest' }

/** A request as it is sent to the process, which may serve several networks. They are numbered from 0. */
export type ProcessRequest = { readonly network: number } & (
  | Request
  | { readonly ask: 'open'; readonly options: SwitchProcessOptions }
  | { readonly ask: 'close' }
)

export type Replies = {
  readonly host: HostNamespace
  readonly join: null
  readonly member: null
  readonly commands: null
  readonly neighbour: null
  readonly presence: null
  readonly begin: { readonly id: number; readonly atNs: number }
  /** When the conditions ended, in nanoseconds of CLOCK_MONOTONIC like `atNs`. */
  readonly end: number
  readonly counts: PacketCounts
  /** The total traffic that each virtual host has sent so far. */
  readonly traffic: readonly MemberTraffic[]
  /** The unicast traffic that the hosts on this switch have sent to each of them, including what a fault dropped. */
  readonly received: readonly MemberTraffic[]
  readonly contacts: readonly Contacts[]
  readonly usage: NetworkUsage
  readonly rest: null
}

/** Where a host has sent packets so far. */
export type Contacts = {
  /** On loopback, this and `peers` are addresses of members with their ports, or `UNKNOWN_MEMBER`. */
  readonly host: string
  /** The addresses of other hosts. A broadcast goes to all of them. */
  readonly peers: readonly string[]
  /** The first few addresses that no host has. */
  readonly unknown: readonly string[]
  /** The first few of its own ports at which it refused a packet, such as `UDP 10.77.0.1:7946`. */
  readonly closed: readonly string[]
}

export type Reply<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly problem: string }

/**
 * Why the switch took over from the kernel: the kernel refused a step of the set-up, a fault was injected, or a member
 * sent a packet with a TTL that must not pass a router.
 */
export type Fallback =
  { readonly cause: 'refused'; readonly message: string } | { readonly cause: 'conditions' | 'ttl' }

/** The traffic that the network carried in a period, and the switch's overhead. */
export type NetworkUsage = {
  /** The path at the end of the period. */
  readonly forwarding: Forwarding
  /** The cause `ttl` is reported only for the period of the change. Later periods are the switch's throughout. */
  readonly fallback?: Fallback
  readonly durationS: number
  readonly packets: number
  readonly bytes: number
  /** Dropped by the conditions: random loss, a cut link, or a full rate-limit queue. */
  readonly lost: number
  /** Delayed by the conditions, including a slow receiver. */
  readonly delayed: number
  /** Sent to addresses that no host has. */
  readonly unreachable: number
  /** Lost because packets arrived faster than the switch could forward them. */
  readonly overrun: number
  /** Forwarded by the kernel faster than the observer read them. They are missing from every other count. */
  readonly uncounted: number
  /** Forwarded, but never passed to the harness. Includes `uncounted`. */
  readonly unobserved: number
  /** Forwarded, but missing from the capture, or without a record of their arrival on another machine. */
  readonly unrecorded: number
  readonly cpuS: number
  /**
   * The time that packets spent in the switch, beyond the delay that the conditions specified. A round trip has two
   * packets, so the switch adds twice the median to an RTT. Zero while the kernel forwards, and null if the switch
   * had no packet to forward.
   */
  readonly heldMs: { readonly p50: number; readonly p99: number; readonly max: number } | null
  /** The latest damage to each host's packets. Absent if there was none. */
  readonly mutations?: readonly AppliedMutation[]
}

/** Combines several switches' usage over the same period. `heldMs` is that of the slowest switch. */
export function combineUsage(usages: readonly NetworkUsage[]): NetworkUsage {
  const sum = (
    name: Exclude<keyof NetworkUsage, 'heldMs' | 'forwarding' | 'fallback' | 'mutations'>,
  ) => usages.reduce((total, usage) => total + usage[name], 0)
  const held = usages.flatMap(({ heldMs }) => heldMs ?? [])
  const [slowest = null] = held.toSorted((one, other) => other.p99 - one.p99)
  const { forwarding = 'switch', fallback, mutations } = usages[0] ?? {}
  return {
    forwarding,
    ...(fallback && { fallback }),
    durationS: Math.max(...usages.map(({ durationS }) => durationS)),
    packets: sum('packets'),
    bytes: sum('bytes'),
    lost: sum('lost'),
    delayed: sum('delayed'),
    unreachable: sum('unreachable'),
    overrun: sum('overrun'),
    uncounted: sum('uncounted'),
    unobserved: sum('unobserved'),
    unrecorded: sum('unrecorded'),
    cpuS: sum('cpuS'),
    heldMs: slowest,
    // Only a network of one switch damages packets.
    ...(mutations && { mutations }),
  }
}

/** Far more than forwarding takes when a core is free, but still small compared with protocol timeouts. */
const BEHIND_MS = 5

/** Whether the switch was overloaded. If so, the period's metrics say more about the switch than about the members. */
export function fellBehind({ overrun, heldMs }: NetworkUsage): boolean {
  return overrun > 0 || (heldMs !== null && BEHIND_MS < heldMs.p99)
}
