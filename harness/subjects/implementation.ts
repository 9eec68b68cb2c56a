/**
 * The harness's view of a membership implementation. `from-adapter.ts` derives it from an adapter; only our own agent,
 * which can host many members in a process, implements it directly.
 */

import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { PresetName } from '../../agent/protocol/presets.ts'
import type { TransportChoice } from '../../agent/transport/transport.ts'
import type { Decoder } from '../../analysis/readers/decoders/decoder.ts'
import type { DoctorCheck, Machine } from '../machine/doctor/doctor-check.ts'
import type { CommandLine } from '../machine/namespaces.ts'
import type { Adapter, Features, Member, OwnSettings, Setting, Traits } from './adapter.ts'
import type { Facts } from './facts.ts'
import type { ObservedCommand } from './observed-command.ts'
import type { LibrarySimulator } from './simulator.ts'

export type { Setting }

export interface Implementation extends Traits {
  readonly name: string
  readonly facts?: Facts | undefined
  /** The presets that it supports, its default first. Empty if it has only its own settings. */
  readonly presets: readonly PresetName[]
  /** The protocol settings that can be changed individually. */
  readonly knobs: readonly Setting[]
  /** The `build` of a user's adapter. `open` runs it, except in the checkout of a commit, which is built beforehand. */
  readonly buildCommand?: string | undefined
  /** For a library with a simulator: the same implementation, with the simulator as its program. */
  readonly simulated?: {
    readonly simulator: LibrarySimulator
    readonly implementation: Implementation
  }
  /** Derives all settings from the changed ones. Default: `configFrom`. */
  configure?(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig
  /**
   * Prepares the program, and builds it if necessary. `note` shows progress. `changed` lists the settings that were
   * chosen in place of the implementation's defaults.
   */
  open(
    preset: PresetName,
    note: (text: string) => void,
    changed?: readonly Setting[],
    own?: OwnSettings,
    checked?: boolean,
  ): Promise<MemberProgram>
}

/** A built-in implementation, which users select by name. */
export interface KnownImplementation extends Implementation {
  /** Undefined if it is not installed. */
  findVersion(machine: Machine): Promise<string | undefined>
  /** The Debian packages that it needs. */
  readonly packages?: string
  /** The implementation's line in `doctor`, if the version or the packages do not say enough. */
  examine?(machine: Machine): Promise<DoctorCheck>
  /** The same implementation, built from a checkout, a release or a commit. Omitted if it cannot be built. */
  at?(versionOrPath: string): KnownImplementation
  /** Whether the folder is a checkout of this implementation. */
  isIn?(folder: string): boolean
}

/** A member program that is built or installed, and ready to start. */
export interface MemberProgram extends Traits {
  /** The name to record if its members report none. */
  readonly name: string
  readonly version?: string | undefined
  /** Whether it is a build of swimbench's own agent. Those can share a host, and report their counters on request. */
  readonly isOurs: boolean
  /** The checkout that it was built from, if any. */
  readonly checkout?: string | undefined
  /** The run-time checks that it was built with, such as "Go's race detector". */
  readonly checks?: string | undefined
  /** The protocol settings that apply to it. Members may report further ones, which are the program's own defaults. */
  readonly settings: readonly Setting[]
  /** The settings that were given by the library's own names. */
  readonly own?: OwnSettings | undefined
  /** The overrides that `start` applies; none if omitted. */
  readonly overridable?: readonly Overridable[]
  /** Local files on its command line, which remote hosts need too. */
  readonly files?: readonly string[]
  /** Its adapter is built into swimbench, so the program is known to print events, whatever else it logs. */
  readonly isBuiltIn?: boolean
  readonly facts?: Facts | undefined
  /** Set if releases up to 0.14.0 gave a typed command's program another name, such as that of its launcher. */
  readonly formerName?: string | undefined
  /** The command that the user typed as the subject, with its placeholders. `typed-commands.ts` tells several apart. */
  readonly typedCommand?: string
  /** For such a command: whether its members print events. */
  readonly observed?: ObservedCommand | undefined
  /** Its members get the addresses of all others, so they must start one at a time. */
  readonly takesPeers?: boolean
  /** Other files that decide how it runs, such as its adapter. */
  readonly sources?: readonly string[]
  /** The folder of a build of our agent, which is copied to remote hosts as a whole. */
  readonly build?: string
  start(member: MemberOptions): CommandLine & { readonly cwd?: string }
  /** Its members expect to share a loopback interface. */
  readonly network?: 'loopback' | undefined
  /** The port of the member with this index, if the program dictates it. Undefined if it has no such member. */
  readonly ports?: ((index: number) => number | undefined) | undefined
  /** The port of all members, if the program dictates it. */
  readonly port?: number | undefined
  /** Third-party code that may contact other machines, or listens for them. Only an explicit choice runs it without isolation. */
  readonly isServer?: boolean | undefined
  /** The adapter feature that keeps it from running on remote hosts, if any. */
  readonly localOnly?: string | undefined
  /** The adapter behind it, and the argument for that adapter's callbacks. */
  readonly adapted?: { readonly adapter: Adapter; member(options: MemberOptions): Member }
  /**
   * Decodes the packets between its members, so that the packet observer can report what the members do not print.
   * Omitted if the wire format is unknown.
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

/** What the first member of a typed command gets as its seed. `none` leaves out the option before it too, and `empty` keeps that. */
export type FirstSeed = 'itself' | 'none' | 'empty' | 'peer'

/** The options for the members of one process. */
export type MemberOptions = {
  readonly addresses: readonly string[]
  /** The name of the process's only member; its address if omitted. */
  readonly name?: string | undefined
  /** From the cluster's `MemberDirectory`. */
  readonly home?: { readonly index: number; readonly dataDir: string } | undefined
  /** Members to join through. An agent leaves out its own address. */
  readonly join: readonly string[]
  /** Set if a member that has none to join through is not to follow its placeholder. */
  readonly firstSeed?: FirstSeed | undefined
  /** By its index, the `{port}` of a member that listens on another. */
  readonly toldPorts?: ((index: number) => number) | undefined
  /** All other running members. */
  readonly peers?: readonly string[] | undefined
  readonly clusterName: string
  /** The file with the cluster key. Undefined if the cluster has no key, or the agent does not support one. */
  readonly keyFile?: string | undefined
  readonly overrides?: MemberOverrides | undefined
  readonly seed: number
  readonly protocol: ProtocolConfig
  /** The cluster's probe interval, if `protocol` has a slightly different one to keep the members out of step. */
  readonly meanProbeIntervalMs?: number | undefined
  readonly features?: Features | undefined
  /** Its memory will be profiled. */
  readonly isProfiled?: boolean | undefined
  readonly spans: boolean
  readonly transport: TransportChoice
  /** Runs the protocol thread under SCHED_FIFO. */
  readonly realtime?: boolean | undefined
  /** How often agents report probe cycles. If omitted, the agent's default applies. */
  readonly reportMs?: number | undefined
}
