/**
 * What a scenario is and what it can do: something that happens to a whole cluster while it is measured.
 * Built-in scenarios and those of users are written alike. A file of yours needs only these types:
 *
 *     import type { Scenario } from 'swimbench/scenario'
 */

import type { Conditions } from '../../network/conditions/conditions.ts'

/** `Option` names its own options, if it has any. */
export interface Scenario<Option extends string = string> {
  /** One sentence, shown in --help. */
  readonly summary: string
  /** `deafFor` is the flag --deaf-for. */
  readonly options?: Readonly<Record<Option, ScenarioOption>>
  /** Checked before the cluster starts. */
  readonly needs?: readonly Need[]
  /** 2 when left out. */
  readonly membersMin?: number
  /** How long one crash takes until the next, in milliseconds, where members crash: it tells how many a run will have. */
  crashMs?(cluster: ClusterSettings): number
  /** The measured part lasts until this is over, and at least as long as the run is meant to. */
  run(stage: Stage, options: Readonly<Record<Option, number>>): Promise<void> | void
}

/** Every value is a number: milliseconds, a share between 0 and 1, or a count. */
export type ScenarioOption = {
  readonly unit: 'duration' | 'share' | 'count'
  readonly summary: string
  /** Infinity stands for no limit. */
  readonly default: number
  readonly min?: number
  readonly max?: number
  /** It counts members of the cluster, of which one at least is left as it is. */
  readonly isOfMembers?: boolean
  /** Where it is given the run ends with the scenario, however long it was meant to last. */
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
 * All that a scenario has: members, time, chance, faults, and what members think. When the run is interrupted, whatever
 * is waited for here ends the scenario.
 */
export interface Stage {
  /** Those that run at the moment, in the order of their first start. */
  readonly members: readonly Member[]

  /** Waits. */
  wait(durationMs: number): Promise<void>
  /** What is left of the time that the run is meant to last. */
  leftMs(): number
  /** How often each member probes another. */
  readonly probeIntervalMs: number

  /** Uniform in [0, 1); the same seed makes the same choices. */
  random(): number
  /** So many of them, chosen at random. */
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

/** What there is to know of the cluster before it is started. */
export type ClusterSettings = {
  readonly nodes: number
  readonly probeIntervalMs: number
  /** How long a suspicion lasts that nobody confirms. */
  readonly suspicionMs: number
}
