/**
 * What a run and its scenario do with a cluster, whatever its members are made of. A cluster has a clock of its own:
 * whoever acts on it waits through it, and never by the machine's time.
 */
import type { Conditions } from '../network/conditions/conditions.ts'
import type { Disturbance } from '../network/virtual-network.ts'
import type { MemberOverrides, Overridable } from './implementations/implementation.ts'
import type { MemberViews } from './views.ts'

/** Members go by their addresses. */
export interface Cluster extends AsyncDisposable {
  /** Of all members that there ever were, in the order of their start. */
  readonly addresses: readonly string[]
  /** Of those that run and have not left. */
  readonly running: readonly string[]
  /** What every member thinks of every other. */
  readonly views: MemberViews
  /** Since when all running members see each other alive; undefined while they do not. */
  readonly convergedAtNs: number | undefined

  /** When the first member was started; time to convergence counts from here. */
  readonly startedAtNs: number
  /** Why the cluster cannot form any more, in words. */
  readonly brokenBy: string | undefined
  /** Of the processes that run and are ready, where members are some. */
  readonly pids: readonly number[]

  nowNs(): number
  /** Resolves after `durationMs`, or as soon as the signal says so. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>
  /**
   * Waits until `condition` holds; it is looked at again when a member has come, gone, reported or changed its mind.
   * False when time ran out.
   */
  until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean>

  /** Asks members, or all, for their probe cycles and counters. Returns those that have not answered in time. */
  report(
    timeoutMs: number,
    signal: AbortSignal,
    members?: readonly string[],
  ): Promise<readonly string[]>
  /** Ends a member without a word; returns when. */
  kill(member: string): Promise<number>
  /** Has a member say goodbye and end; returns when it was told to. */
  leave(member: string): Promise<number>
  /** Starts a member that has ended again, on its old address. */
  restart(member: string, overrides?: MemberOverrides): Promise<void>
  /** The overrides that `restart` supports; none if undefined. */
  readonly overridable?: readonly Overridable[] | undefined
  /** Starts one more member. */
  join(): Promise<string>
  pause(member: string): void
  resume(member: string): void
  /** From now on packets fare like this as well. Undefined where nobody stands between the members. */
  readonly disturb: ((conditions: Conditions) => Promise<Disturbance>) | undefined
  /** Ends all members. */
  stop(): Promise<void>
}
