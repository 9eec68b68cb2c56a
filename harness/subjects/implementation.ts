/**
 * The harness's view of a membership implementation. `from-adapter.ts` derives it from an adapter; only our own agent,
 * which can host many members in a process, implements it directly.
 */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { PresetName } from '../../agent/protocol/presets.ts'
import type { TransportChoice } from '../../agent/transport/transport.ts'
import type { Decoder } from '../../analysis/readers/decoders/decoder.ts'
import type { Finding, Machine } from '../machine/doctor/finding.ts'
import type { CommandLine } from '../machine/namespaces.ts'
import type { Adapter, Member, OwnSettings, Setting, Traits } from './adapter.ts'
import type { LibrarySimulator } from './simulator.ts'

export type { Setting }

export interface Implementation extends Traits {
  readonly name: string
  /** The presets that it has as well; it comes with the first. None where its settings are its own. */
  readonly presets: readonly PresetName[]
  /** Those of our settings that can be turned one by one. */
  readonly knobs: readonly Setting[]
  /** For a library with a simulator: the same implementation, with the simulator as its program. */
  readonly simulated?: {
    readonly simulator: LibrarySimulator
    readonly implementation: Implementation
  }
  /** All settings, when some were turned; `configFrom` where left out. */
  configure?(preset: PresetName, turned: Partial<ProtocolConfig>): ProtocolConfig
  /**
   * Makes it ready to be started, which may mean to build it: `note` tells the person who waits. `turned`: what differs
   * from its own defaults, because somebody wants that.
   */
  open(
    preset: PresetName,
    note: (text: string) => void,
    turned?: readonly Setting[],
    own?: OwnSettings,
  ): Promise<MemberProgram>
}

/** One that is known by its name. */
export interface KnownImplementation extends Implementation {
  /** Undefined where it is not installed. */
  findVersion(machine: Machine): Promise<string | undefined>
  /** The Debian packages that it takes. */
  readonly packages?: string
  /** Its line in `doctor`, if the version or the packages do not say enough. */
  examine?(machine: Machine): Promise<Finding>
  /** The same, made of the source in a folder, or of a release or a commit. Left out where it cannot be built. */
  at?(place: string): KnownImplementation
  /** Whether the folder has its source. */
  isIn?(folder: string): Promise<boolean>
}

/** A program that is here. */
export interface MemberProgram extends Traits {
  /** What it is called where its members do not say it. */
  readonly name: string
  readonly version?: string | undefined
  /** One of our own agents, of whatever build: they need no host of their own, and report when they are asked. */
  readonly isOurs: boolean
  /** Where the source is that it was built of, if that is in somebody's checkout. */
  readonly checkout?: string | undefined
  /** Those of our settings that are in force in it. Members may tell others, which are its own defaults. */
  readonly settings: readonly Setting[]
  /** The settings that were given by the library's own names. */
  readonly own?: OwnSettings | undefined
  /** The overrides that `start` applies; none if omitted. */
  readonly overridable?: readonly Overridable[]
  /** Files of this machine that its command line names, and that other hosts need, too. */
  readonly files?: readonly string[]
  /** Its adapter is swimbench's own, so it is known to print events whatever else it logs. */
  readonly isBuiltIn?: boolean
  /** The quoted command that it came from, with placeholders. */
  readonly typedCommand?: string
  /** Its members get the addresses of all others, so they must start one at a time. */
  readonly takesPeers?: boolean
  /** Other files that decide how it runs, such as its adapter. */
  readonly sources?: readonly string[]
  /** The folder of a build of ours, which other hosts need whole. */
  readonly build?: string
  start(member: MemberOptions): CommandLine & { readonly cwd?: string }
  /** The adapter feature that keeps it from running on remote hosts, if any. */
  readonly localOnly?: string | undefined
  /** The adapter behind it, and the argument for that adapter's callbacks. */
  readonly adapted?: { readonly adapter: Adapter; member(options: MemberOptions): Member }
  /**
   * Reads what its members say to each other: from their packets a packet observer tells what they do not say to us.
   * Left out where those are words that we do not know.
   */
  readonly decoder?: () => Decoder
  /** Better sources of probe cycles than this are ignored; see common-rtt-source.ts. */
  readonly rttSource?: 'decoder' | 'inferred'
}

/** Settings in which a deliberately misconfigured member differs from its cluster. */
export type MemberOverrides = {
  /** A throwaway gossip key, and a local file that holds it. */
  readonly key?: { readonly base64: string; readonly path: string } | undefined
  readonly name?: string | undefined
  /** `host:port` */
  readonly advertise?: string | undefined
}

export type Overridable = keyof MemberOverrides

/** What the members in a process are to be. */
export type MemberOptions = {
  readonly addresses: readonly string[]
  /** The name of the process's only member; its address if omitted. */
  readonly name?: string | undefined
  /** From the cluster's `MemberDirectory`. */
  readonly home?: { readonly index: number; readonly dataDir: string } | undefined
  /** Members to join through. An agent leaves out its own address. */
  readonly join: readonly string[]
  /** All other running members. */
  readonly peers?: readonly string[] | undefined
  readonly clusterName: string
  /** What only members can read; undefined for a cluster without a key, and for agents that know none. */
  readonly keyFile?: string | undefined
  readonly overrides?: MemberOverrides | undefined
  readonly seed: number
  readonly protocol: ProtocolConfig
  readonly spans: boolean
  readonly transport: TransportChoice
  /** SCHED_FIFO for its protocol thread. */
  readonly realtime?: boolean | undefined
  /** How often agents report probe cycles; their default when left out. */
  readonly reportMs?: number | undefined
}
