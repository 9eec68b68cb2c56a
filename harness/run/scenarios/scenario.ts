/**
 * A scenario injects faults into a cluster while it is measured. Built-in and custom scenarios use the same types:
 *
 *     import type { Scenario } from 'swimbench/scenario'
 */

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
 * `advertise`: it passes that setting to `misconfigure`.
 */
export type Need = 'network' | 'packet-sizes' | 'processes' | keyof Misconfiguration

export type Misconfiguration = {
  /** A new gossip key that no other member has. */
  readonly key?: 'random'
  /** Pass another member to cause a name conflict. */
  readonly name?: string
  /** The IPv4 address and port at which peers are told to reach the member. */
  readonly advertise?: string
}

/** The address of a member, which is also its name. */
export type Member = string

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

  /**
   * Injects a network fault: `{ loss: 0.05 }`, `{ from: a, to: b, protocol: 'udp', cut: true }`,
   * `{ to: a, interfaceDown: true }`. The returned function removes it.
   */
  disturb(conditions: Conditions): Promise<End>

  /** Waits until all members see each other alive; false when that takes too long. */
  agreed(): Promise<boolean>
  /** Waits until all other members have declared this one dead; false when that takes too long. */
  declaredDead(member: Member): Promise<boolean>

  /** Prints a progress message. */
  note(text: string): void
}

/** Cluster settings that are known before startup. */
export type ClusterSettings = {
  readonly nodes: number
  readonly probeIntervalMs: number
  /** The timeout of an unconfirmed suspicion. */
  readonly suspicionMs: number
}
