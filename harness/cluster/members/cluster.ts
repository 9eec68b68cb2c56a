/**
 * What a run and its scenario do with a cluster, whatever its members are made of. A cluster has a clock of its own:
 * whoever acts on it waits through it, and never by the machine's time.
 */
import type { MemberTraffic } from '../../../analysis/records/traffic.ts'
import type { Exit } from '../../machine/command.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { Disturbance } from '../../network/virtual-network.ts'
import type { MemberOverrides, Overridable } from '../../subjects/implementation.ts'
import type { ProcessCondition } from './member-process.ts'
import type { PeerView } from './reported-views.ts'
import type { MemberViews } from './views.ts'

/** One member in one process. */
export type MemberLife = {
  readonly member: string
  readonly name: string
  readonly startedAtNs: number
  readonly process: { readonly condition: ProcessCondition; readonly exit: Exit | undefined }
}

export type JoinOptions = {
  readonly seeds?: readonly string[] | undefined
  /** The stopped member whose name and data the new process takes over. */
  readonly movedFrom?: string | undefined
  /** Called with the new address before the process starts, which may fail. */
  readonly onStart?: (address: string) => void
}

/** Members go by their addresses. */
export interface Cluster extends AsyncDisposable {
  /** Of all members that there ever were, in the order of their start. */
  readonly addresses: readonly string[]
  /** Of those that run and have not left. */
  readonly running: readonly string[]
  /** In the order of their starts. */
  readonly lives: readonly MemberLife[]
  /** What every member thinks of every other. */
  readonly views: MemberViews
  /** Since when all running members see each other alive; undefined while they do not. */
  readonly convergedAtNs: number | undefined
  /** Of the processes that run and are ready, where members are some. */
  readonly pids: readonly number[]

  /** What the member has reported to its application. */
  viewOf(member: string): readonly PeerView[]
  /** What each member has sent so far. Undefined without a virtual network. */
  readonly traffic?: (() => Promise<readonly MemberTraffic[]>) | undefined

  nowNs(): number
  /** Resolves after `durationMs`, or as soon as the signal says so. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>
  /**
   * Waits until `condition` holds; it is looked at again when a member has come, gone, reported or changed its mind.
   * False when time ran out.
   */
  until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean>
  /** Calls `tick` periodically until the returned function is called. If omitted, the machine's timers apply. */
  every?(periodMs: number, tick: () => void): () => void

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
  join(options?: JoinOptions): Promise<string>
  /** Starts a member with a new name and no data at the address of one that has ended. */
  replace(member: string, seeds?: readonly string[]): Promise<void>
  pause(member: string): void
  resume(member: string): void
  /** From now on packets fare like this as well. Undefined where nobody stands between the members. */
  readonly disturb: ((conditions: Conditions) => Promise<Disturbance>) | undefined
  /** Ends all members. */
  stop(): Promise<void>
}
