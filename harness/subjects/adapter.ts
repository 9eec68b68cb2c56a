/**
 * The public adapter interface. An adapter tells swimbench how to start a program as a cluster member and how to read
 * its membership. Built-in implementations use it too. See docs/reference/adapters.md.
 *
 *     import type { Adapter } from 'swimbench/adapter'
 *     export default { name: 'mine', command: ({ address, seeds }) => ['./mine', address, ...seeds] } satisfies Adapter
 */
import type { UpdateDelivery } from '../../agent/contract.ts'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { MemberState } from '../../agent/protocol/event.ts'
import type { PresetName } from '../../agent/protocol/presets.ts'
import type { Guarantees } from '../../analysis/conformance/guarantees.ts'
import type { Decoder } from '../../analysis/readers/decoders/decoder.ts'

export type Setting = keyof ProtocolConfig

/** Without `ready`, `patterns` and `poll`, members print contract lines and read commands on stdin. */
export interface Adapter extends Traits {
  readonly name: string
  /** A shell command that builds the program. It runs before `prepare`, in the project or in the checkout of a commit. */
  readonly build?: string
  /** Finds or builds the program, before any member starts. */
  prepare?(request: PrepareRequest): Prepared | Promise<Prepared>
  /** The executable and arguments of one member. No shell reads them. */
  command(member: Member): readonly string[]
  /** Members share 127.0.0.1, with a port each, for a program that binds or dials localhost. Network faults are then refused. */
  readonly network?: 'loopback'
  /** The gossip port of each member, by its index, for a program that cannot be told its port. Implies `network`. */
  readonly ports?: readonly number[] | ((index: number) => number)
  /** The gossip port of all members, for a program that has it built in. Each member then needs a host of its own. */
  readonly port?: number
  /** Added to the member's environment. */
  environment?(member: Member): Readonly<Record<string, string>>
  /** Written to the member's data folder before each start: contents by file name. */
  files?(member: Member): Readonly<Record<string, string>>
  /** Matches the line, on stdout or stderr, that says the member is listening. Default: the first answer to `poll`, or else an open socket on its port. */
  readonly ready?: RegExp
  /**
   * Match the lines that report a peer's state. Named groups identify the peer: `address`, `host` (with or without
   * `port`), `name` or `id`. `rtt` matches a line for each direct ack. Its group `rtt` is the time with its unit, such
   * as `234.5µs`; the unit may also be a group `unit`. The peer is optional there, and `rtt` may be used with `poll`.
   * So may `update`, which matches the first receipt of an update. Its group `payload` is all of it, or a prefix of
   * constant length, at least 16 characters.
   *
   * `suspect` needs an `alive` that also matches a recovery. `firstSuspicion` does not: it only times the first suspicion
   * after each crash, and changes no member's view.
   *
   * Each pattern is optional. Without `dead`, failure detection is unknown, and without `alive`, convergence. Use `{}` for a
   * program whose logs say neither.
   */
  readonly patterns?: {
    readonly [State in MemberState | 'firstSuspicion' | 'rtt' | 'update']?: RegExp
  }
  readonly poll?: Poll
  /** Runs when the member is ready, also if it has no seeds. It is retried if it throws. */
  join?(member: RunningMember): Promise<unknown>
  /**
   * Makes the member publish an application update (--updates). Calls for one member do not overlap. Receipts are read
   * with `patterns.update` or `poll.updates`. The default delivery is `each`.
   */
  publish?(member: RunningMember, payload: string): Promise<unknown>
  /**
   * Where a Go program serves `/debug/pprof`, for `flamegraph --memory`: a TCP port, or the path of a Unix socket. Port 0
   * means the member's only TCP port besides that for gossip. A function may also return a URL with a path prefix and a
   * token: `http://TOKEN@localhost:6060/admin`.
   */
  readonly pprof?: number | ((member: Member) => number | string)
  /** How long `ready`, `join`, a poll or the first sight of a peer may take. Default: 30 s for `ready`, otherwise 20 s. */
  readonly timeoutMs?: number
  /** The signal for a graceful leave. With `none`, the default without contract lines, the member gets SIGTERM. */
  readonly leave?: NodeJS.Signals | 'none'
  /** The exchange whose RTT is measured, by its name in the table of exchanges. `--probe` overrides it. */
  readonly probe?: string
  readonly decoder?: 'memberlist' | 'swimbench' | (() => PacketDecoder)
  /** The fields of `Member` that the program honours, for scenarios that change them. */
  readonly overridable?: readonly ('key' | 'name' | 'advertise')[]
  /** The presets that the program has too, its default first. */
  readonly presets?: readonly PresetName[]
  /** The protocol settings that flags may change. */
  readonly settings?: readonly Setting[]
  /** Settings that describe the program but cannot be changed. Records show them too. */
  readonly fixedSettings?: readonly Setting[]
  /** Members list their settings in the `ready` event, so unchanged ones are recorded as the program's own defaults. */
  readonly reportsSettings?: boolean
  /** The program's defaults, where they differ from the preset (`lan` if it has none). */
  readonly defaults?: Partial<ProtocolConfig>
  /** Derives all settings from the changed ones, if some depend on others. */
  configure?(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig
}

/** What a fair measurement needs to know about an implementation. */
export interface Traits {
  /** The default for --warmup, if longer than the command's own. */
  readonly warmupMs?: number
  /** What the adapter adds to the program, or changes in it. One sentence each. */
  readonly notes?: readonly string[]
  /** How it delivers application updates (--updates), and the largest payload that it can carry, if that is known. */
  readonly updates?: {
    readonly delivery: UpdateDelivery
    readonly bytesMax?:
      | number
      | ((settings: Pick<Member, 'protocol' | 'own' | 'features'>) => number)
    /** How long a state sync may take to repair a missed update, or 0 if nothing does. The default is 35 s. */
    readonly repairMs?: number | ((cluster: { protocol: ProtocolConfig; nodes: number }) => number)
  }
  /** The expected time from a crash until all members have declared it. */
  predictDetection?(protocol: ProtocolConfig, nodes: number, uptimeMs?: number): DetectionRange
  /** The actual suspicion timeout, if it does not follow from the settings as in memberlist. */
  suspicionTimeoutMs?(protocol: ProtocolConfig, nodes: number): number
  /** The guarantees that `swimbench check` tests. Default: derived from the protocol settings. */
  guarantees?(protocol: ProtocolConfig, features?: Features): Guarantees
  /** Each run of `check --case random` draws one value for each name. Null leaves the setting at its default. */
  readonly features?: Readonly<Record<string, readonly (FeatureValue | null)[]>>
  /** The names of the calls that `exercise` makes. The seed's low byte, modulo their number, chooses one. */
  readonly callNames?: readonly string[]
  /** Matches the last output of a member that exits by design, for example because it was declared dead. */
  readonly stopsItself?: RegExp
  /**
   * Matches the signature of a crash report that a member survives by design, such as a Rust panic that it catches. Such
   * a report is no failure. It never excuses an exit or a data race.
   */
  readonly expectedCrashes?: RegExp
}

/** A duration is in milliseconds. */
export type FeatureValue = number | boolean | string
export type Features = Readonly<Record<string, FeatureValue>>

export type DetectionRange = { readonly minMs: number; readonly maxMs: number }

export type PrepareRequest = {
  /** The text after `@` in `NAME@…`: a version, or the path of a checkout or an executable. */
  readonly at: string | undefined
  /** Asks for a build with the language's run-time checks, such as a race detector. It is never timed. */
  readonly checked?: boolean | undefined
  /** Shows progress. */
  note(text: string): void
}

export type Prepared = {
  /** The executable and its first arguments. `command` gets them as `member.program`. */
  readonly program: readonly string[]
  readonly version?: string | undefined
  /** The git checkout that it was built from. Records name its commit. */
  readonly checkout?: string | undefined
  /** The members' working directory. Default: that of swimbench. */
  readonly cwd?: string | undefined
  /** Local files that remote hosts need. */
  readonly files?: readonly string[] | undefined
  /** Names the run-time checks that a `checked` build really has. */
  readonly checks?: string | undefined
}

export type Member = {
  /** From `prepare`; otherwise empty. */
  readonly program: readonly string[]
  readonly version: string | undefined
  /** `host:port` to listen on. */
  readonly address: string
  readonly host: string
  readonly port: number
  readonly advertise: string
  /** Kept across restarts, also at a new address. A new member at an old address has a new name. */
  readonly name: string
  /** Members are numbered from 0, by name. If the adapter has `ports`, by address. */
  readonly index: number
  /** Addresses to join through. The first member has none. For exactly one, use `seeds[0] ?? address`. */
  readonly seeds: readonly string[]
  /** The addresses of all other running members, for a program that does not gossip its member list. */
  readonly peers: readonly string[]
  /** A folder that belongs to this name. It survives restarts and is removed after the run. */
  readonly dataDir: string
  /** A base64 gossip key, set only for a member that is meant to have the wrong one. */
  readonly key: string | undefined
  readonly preset: PresetName
  readonly protocol: ProtocolConfig
  /** The settings that the user changed. */
  readonly changed: readonly Setting[]
  /** Settings given with `--set`, under a built-in library's own names. They override the others. */
  readonly own?: OwnSettings | undefined
  /** The values drawn from the adapter's `features`. Undefined outside `check --case random`. */
  readonly features?: Features | undefined
  /** Set if its memory will be profiled, so that the `pprof` endpoint need not run in other measurements. */
  readonly isProfiled?: boolean | undefined
}

/** A duration is in milliseconds. */
export type OwnSetting = {
  readonly kind: 'duration' | 'count' | 'switch'
  readonly value: number | boolean
}
export type OwnSettings = Readonly<Record<string, OwnSetting>>

/** These calls run on the member's host, outside its process tree, and bypass the virtual switch. */
export type RunningMember = Member & {
  /** Runs a command and returns its stdout. Rejects if it fails. */
  exec(command: readonly string[]): Promise<string>
  /** Sends an HTTP GET to a port or Unix socket of the member, and returns the body. Rejects unless the status is 2xx. */
  get(portOrSocket: number | string, path: string): Promise<string>
  /** Sends text to a TCP port or Unix socket, and returns all that arrives until the member closes the connection. */
  request(portOrSocket: number | string, text: string): Promise<string>
}

export type Poll = {
  /** Default: 250. A change is seen up to this much late. */
  readonly intervalMs?: number
  /** A matching output line causes a poll at once. */
  readonly trigger?: RegExp
  /** The whole member list. A live peer that disappears from it counts as dead. */
  members(member: RunningMember): Promise<readonly Peer[]>
  /** The payloads of all updates that the member holds. It is called only while the cluster is under load. */
  updates?(member: RunningMember): Promise<readonly string[]>
}

/** Needs an `address`, a `name`, or an `id` that was seen with an address before. */
export type Peer = {
  readonly state: MemberState
  /** `host:port`, or the host alone. */
  readonly address?: string | undefined
  readonly name?: string | undefined
  /** Distinguishes the lives of a member, for example before and after a restart. */
  readonly id?: string | undefined
}

/** Translates packets into SWIM messages, which gives RTTs, suspicions and message counts. */
export type PacketDecoder = Pick<Decoder, 'datagram'> &
  Partial<Pick<Decoder, 'stream' | 'supersedes' | 'countsPings'>>
