/** The control protocol between the harness and a virtual switch: JSON lines, with one reply per request, in order. */
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import type { Conditions } from './conditions/conditions.ts'
import type { FaultCounts } from './conditions/network-conditions.ts'

export type SwitchProcessOptions = {
  readonly seed: number
  /** How many bytes of pcapng written to descriptor 3 are kept in the capture file; null disables the capture. */
  readonly packetBytesMax: number | null
  /** Whether packets beyond that limit are written too, marked as not for the file. */
  readonly isWatched: boolean
  /** Where it listens for other switches, on its machine's real network; null if it is the only switch. */
  readonly listensAt: TunnelAddress | null
}

/** An IPv4 address, and a port for UDP. */
export type TunnelAddress = { readonly address: string; readonly port: number }

/** A virtual host's network namespace, which a process on the switch's machine can enter. */
export type HostNamespace = {
  readonly pid: number
  /** The descriptor under which process `pid` holds the namespace open. */
  readonly descriptor: number
  /** Whether that process runs as root. If not, callers must enter its user namespace first. */
  readonly isRoot: boolean
}

export type Request =
  | { readonly ask: 'host'; readonly address: string; readonly isExempt: boolean }
  /** Connects the switches: their addresses, this switch's index `own`, and their shared key in hex. */
  | {
      readonly ask: 'join'
      readonly wires: readonly TunnelAddress[]
      readonly own: number
      readonly key: string
    }
  /** Announces a host that is attached to another switch. */
  | { readonly ask: 'neighbour'; readonly address: string; readonly wire: number }
  | { readonly ask: 'begin'; readonly conditions: Conditions }
  | { readonly ask: 'end'; readonly id: number }
  | { readonly ask: 'counts'; readonly id: number }
  | { readonly ask: 'traffic' }
  | { readonly ask: 'usage' }

export type Replies = {
  readonly host: HostNamespace
  readonly join: null
  readonly neighbour: null
  readonly begin: { readonly id: number; readonly atNs: number }
  /** When the conditions ended, in nanoseconds of CLOCK_MONOTONIC like `atNs`. */
  readonly end: number
  readonly counts: FaultCounts
  /** Cumulative, by host address. */
  readonly traffic: readonly MemberTraffic[]
  readonly usage: NetworkUsage
}

export type Reply<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly problem: string }

/** The traffic that the network carried in a period, and the switch's overhead. */
export type NetworkUsage = {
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
  /** Forwarded, but missing from the capture, or without a record of their arrival on another machine. */
  readonly unrecorded: number
  readonly cpuS: number
  /**
   * The time that packets spent in the switch, beyond the delay that the conditions specified. A round trip has two
   * packets, so the switch adds twice the median to an RTT. Null if no packet was forwarded.
   */
  readonly heldMs: { readonly p50: number; readonly p99: number; readonly max: number } | null
}

/** Combines several switches' usage over the same period. `heldMs` is that of the slowest switch. */
export function combineUsage(usages: readonly NetworkUsage[]): NetworkUsage {
  const sum = (name: Exclude<keyof NetworkUsage, 'heldMs'>) =>
    usages.reduce((total, usage) => total + usage[name], 0)
  const held = usages.flatMap(({ heldMs }) => heldMs ?? [])
  const [slowest = null] = held.toSorted((one, other) => other.p99 - one.p99)
  return {
    durationS: Math.max(...usages.map(({ durationS }) => durationS)),
    packets: sum('packets'),
    bytes: sum('bytes'),
    lost: sum('lost'),
    delayed: sum('delayed'),
    unreachable: sum('unreachable'),
    overrun: sum('overrun'),
    unrecorded: sum('unrecorded'),
    cpuS: sum('cpuS'),
    heldMs: slowest,
  }
}

/** Far more than forwarding takes when a core is free, but still small compared with protocol timeouts. */
const BEHIND_MS = 5

/** Whether the switch was overloaded, so that the period's metrics reflect it more than the members. */
export function fellBehind({ overrun, heldMs }: NetworkUsage): boolean {
  return overrun > 0 || (heldMs !== null && BEHIND_MS < heldMs.p99)
}
