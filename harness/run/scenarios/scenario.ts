/**
 * A scenario injects faults into a cluster while it is measured. Built-in and custom scenarios use the same types:
 *
 *     import type { Scenario } from 'swimbench/scenario'
 */

import type { Timeline } from '../../../analysis/records/timeline.ts'
import type { PeerView } from '../../cluster/members/reported-views.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'

/** `Option` is the union of the scenario's option names. */
export interface Scenario<Option extends string = string> {
  /** One sentence, shown in --help. */
  readonly summary: string
  /** Each option becomes a flag: `deafFor` is --deaf-for. */
  readonly options?: Readonly<Record<Option, ScenarioOption>>
  /** Checked before the cluster starts. */
  readonly needs?: readonly Need[]
  /** Minimum cluster size. Defaults to 2. */
  readonly membersMin?: number
  /** Expected time between crashes, in milliseconds. Used to estimate the number of crashes in a run. */
  crashMs?(cluster: ClusterSettings): number
  /** Injects the faults. Measurement continues until this resolves and --duration has elapsed. */
  run(stage: Stage, options: Readonly<Record<Option, number>>): Promise<void> | void
}

/** Every value is a number: milliseconds, a fraction from 0 to 1, or a count. */
export type ScenarioOption = {
  readonly unit: 'duration' | 'share' | 'count'
  readonly summary: string
  /** Infinity stands for no limit. */
  readonly default: number
  readonly min?: number
  readonly max?: number
  /** The value is a number of members, and must leave at least one member unaffected. */
  readonly isOfMembers?: boolean
  /** If this option is given, the run ends with the scenario, regardless of --duration. */
  readonly endsRun?: boolean
}

/**
 * `network`: the scenario calls `disturb`. `packet-sizes`: it does so with `largerThanBytes`.
 * `processes`: it kills, pauses or restarts single members. `key`, `name`,
 * `advertise`: it passes that setting to `misconfigure`. `timeline`: its record includes every process and
 * reported state change, and traffic over time.
 */
export type Need = 'network' | 'packet-sizes' | 'processes' | 'timeline' | keyof Misconfiguration

export type Misconfiguration = {
  /** A new gossip key that no other member has. */
  readonly key?: 'random'
  /** Pass another member to cause a name conflict. */
  readonly name?: string
  /** The IPv4 address and port at which peers are told to reach the member. */
  readonly advertise?: string
}

/** The address of a member. */
export type Member = string

export type StartOptions = {
  /** The members to join through. Defaults to up to three running members; an empty list starts a separate cluster. */
  readonly seeds?: readonly Member[]
}

/** Ends a fault. */
export type End = () => Promise<void>

/**
 * The API through which a scenario controls the cluster. If the run is interrupted, any pending call ends the
 * scenario.
 */
export interface Stage {
  /** The running members, in the order in which they first started. */
  readonly members: readonly Member[]

  /** Waits for the given time, which is virtual in a simulation. */
  wait(durationMs: number): Promise<void>
  /** The time since the measurement started. */
  nowMs(): number
  /** The remaining part of --duration, in milliseconds. */
  leftMs(): number
  /** How often each member probes another. */
  readonly probeIntervalMs: number

  /** Uniform in [0, 1); the same seed makes the same choices. */
  random(): number
  /** Chooses `count` distinct members at random. */
  pick(from: readonly Member[], count: number): Member[]

  /** Kills a member with SIGKILL. The returned function restarts it. */
  crash(member: Member): Promise<End>
  /** Makes a member leave gracefully. The returned function restarts it. */
  leave(member: Member): Promise<End>
  /** Pauses a member and its timers, like a long garbage collection. The returned function resumes it. */
  pause(member: Member): Promise<End>
  /** Makes a member leave and restarts it with wrong settings. The returned function restarts it with the right ones. */
  misconfigure(member: Member, settings: Misconfiguration): Promise<End>

  /** Starts a new member at a new address. Resolves when it is listening, which may be before it has joined. */
  join(options?: StartOptions): Promise<Member>
  /** Restarts a member that has crashed or left at a new address, with the same name and data. Returns that address. */
  move(member: Member, options?: StartOptions): Promise<Member>
  /** Starts a new member, with a new name and no data, at the address of one that has crashed or left. */
  replace(member: Member, options?: StartOptions): Promise<void>

  /**
   * Injects a network fault: `{ loss: 0.05 }`, `{ from: a, to: b, protocol: 'udp', cut: true }`,
   * `{ to: a, interfaceDown: true }`. The returned function removes it.
   */
  disturb(conditions: Conditions): Promise<End>

  /** Waits until all members see each other alive; false when that takes too long, or longer than `timeoutMs`. */
  agreed(timeoutMs?: number): Promise<boolean>
  /** Waits until all other members have declared this one dead; false when that takes too long. */
  declaredDead(member: Member): Promise<boolean>

  /** The peers that a member has reported to its application, one entry per address and identity. Empty if it is down. */
  view(member: Member): readonly PeerView[]
  /** Waits until the condition holds; false after the timeout. It is evaluated whenever a view changes, and every 250 ms. */
  until(condition: () => boolean, timeoutMs: number): Promise<boolean>
  /** The record's `timeline` so far: processes, reported state changes and traffic. Needs `timeline`. */
  timeline(): Timeline & { readonly nowS: number }

  /** Stores the current time in the record's `marks`, with the members concerned. */
  mark(name: string, members?: readonly Member[]): void
  /** Prints a progress message. */
  note(text: string): void
}

/** The stage with the operations that only swimbench's own scenarios use. */
export interface DrivenStage extends Stage {
  /** The whole of --duration. The sum of `nowMs` and `leftMs` would lose any stall between the two calls. */
  plannedMs(): number
  /** Returns false, and sends nothing, if the member is down or paused, has no updates, or has stopped reading its commands. */
  publish(member: Member, payload: string): boolean
  /** Makes the member call its library's API once, also while it is leaving. Returns false as `publish` does. */
  exercise(member: Member, seed: number): boolean
  /** Adds one entry for each running member to the timeline's `levels`. */
  sampleLevels(): Promise<void>
}

/** Cluster settings that are known before startup. */
export type ClusterSettings = {
  readonly nodes: number
  readonly probeIntervalMs: number
  /** The timeout of an unconfirmed suspicion. */
  readonly suspicionMs: number
}
