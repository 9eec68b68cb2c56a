/** What the harness and the wire's process say to each other: lines of JSON, one reply to each request, in order. */
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import type { Conditions } from './conditions/conditions.ts'
import type { FaultCounts } from './conditions/network-conditions.ts'

export type WireOptions = {
  readonly seed: number
  /** How many bytes of packets are written to descriptor 3, as pcapng, to be kept in a file; null for none. */
  readonly packetBytesMax: number | null
  /** Whether the others are written there as well, marked as not to be kept. */
  readonly isWatched: boolean
  /** Where it hears other wires, in the network of the machine that it is on; null where it is the only one. */
  readonly listensAt: WireAddress | null
}

/** An IPv4 address, and a port for UDP. */
export type WireAddress = { readonly address: string; readonly port: number }

/** A namespace that a process on the wire's machine can enter. */
export type HostNamespace = {
  readonly pid: number
  /** What that process has it open as. */
  readonly descriptor: number
  /** Others have to take over the rights of that process first. */
  readonly isRoot: boolean
}

export type Request =
  | { readonly ask: 'host'; readonly address: string; readonly isAside: boolean }
  /** All wires, this one among them at `own`, and in hex the key that they share. */
  | {
      readonly ask: 'join'
      readonly wires: readonly WireAddress[]
      readonly own: number
      readonly key: string
    }
  /** A host that another wire has made. */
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
  /** When they ended, as `atNs` in nanoseconds of CLOCK_MONOTONIC. */
  readonly end: number
  readonly counts: FaultCounts
  /** Cumulative, by host address. */
  readonly traffic: readonly MemberTraffic[]
  readonly usage: NetworkUsage
}

export type Reply<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly problem: string }

/** What the network carried in a span of time, and what that cost. */
export type NetworkUsage = {
  readonly durationS: number
  readonly packets: number
  readonly bytes: number
  /** By the conditions: lost, cut off, or too many for a limited rate. */
  readonly lost: number
  /** By the conditions, a starved receiver included. */
  readonly delayed: number
  /** Sent to addresses that no host has. */
  readonly unreachable: number
  /** Lost because packets came faster than the wire could carry them. */
  readonly overrun: number
  /** Carried, but not in the file of packets, or without word of their arrival on another machine. */
  readonly unrecorded: number
  readonly cpuS: number
  /**
   * How long packets were in the wire's hands, beyond the delay that the conditions asked for. A round trip has
   * two packets, so that twice the median is what the wire adds to it. Null when nothing was carried.
   */
  readonly heldMs: { readonly p50: number; readonly p99: number; readonly max: number } | null
}

/** Of several wires at the same time; how long packets were held is that of the slowest. */
export function togetherUsed(usages: readonly NetworkUsage[]): NetworkUsage {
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

/** Far more than it takes when there is a core for it, and still little beside time-outs. */
const BEHIND_MS = 5

/** Whether figures of this time say more about the wire than about the members. */
export function fellBehind({ overrun, heldMs }: NetworkUsage): boolean {
  return overrun > 0 || (heldMs !== null && BEHIND_MS < heldMs.p99)
}
