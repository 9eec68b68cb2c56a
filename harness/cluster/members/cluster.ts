/**
 * The interface through which a run and its scenario control a cluster on any backend. A cluster has its own clock,
 * which may be virtual, so callers must wait through the cluster and never on real timers.
 */
import type { MemberTraffic } from '../../../analysis/records/traffic.ts'
import type { Exit } from '../../machine/command.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { Disturbance } from '../../network/virtual-network.ts'
import type { MemberOverrides, Overridable } from '../../subjects/implementation.ts'
import type { ProcessCondition } from './member-process.ts'
import type { Peers } from './peers.ts'
import type { PeerView } from './reported-views.ts'
import type { MemberViews } from './views.ts'

/** One life of a member, from the start of its process to its exit. */
export type MemberLife = {
  readonly member: string
  readonly name: string
  readonly startedAtNs: number
  /** The addresses that it was told to join. Undefined in a simulation. */
  readonly seeds?: readonly string[]
  readonly process: {
    readonly condition: ProcessCondition
    readonly exit: Exit | undefined
    readonly isOverdue?: boolean
  }
}

export type JoinOptions = {
  readonly seeds?: readonly string[] | undefined
  /** The stopped member whose name and data the new process takes over. */
  readonly movedFrom?: string | undefined
  /** Called with the new address before the process starts, which may fail. */
  readonly onStart?: (address: string) => void
}

/** Members are identified by their addresses. */
export interface Cluster extends AsyncDisposable {
  /** All members that were ever started, in the order of their start. */
  readonly addresses: readonly string[]
  /** The members that are running and have not left. */
  readonly running: readonly string[]
  /** In the order of their starts. */
  readonly lives: readonly MemberLife[]
  /** Each member's view of every other. */
  readonly views: MemberViews
  /** The first members have never all listed each other, so a member may know peers that it has not reported. */
  readonly hasPartialViews?: boolean
  /** The members do not report all joins, so convergence cannot be seen. */
  readonly omitsJoins?: boolean
  /** The processes that are running and ready. Empty if the members are not processes. */
  readonly pids: readonly number[]
  /** The scripted peers, if there are any. Everything else here is about the real members alone. */
  readonly peers?: Peers | undefined

  /**
   * Holds nothing against the running members until the result is disposed of, or they are told to end. It is for a time in which we
   * trace them or add load. Undefined in a simulation.
   */
  excuse?(): Disposable
  /** What the member has reported to its application. */
  viewOf(member: string): readonly PeerView[]
  /** What each member has sent so far. Undefined without a virtual network. */
  readonly traffic?: (() => Promise<readonly MemberTraffic[]>) | undefined

  nowNs(): number
  /** Resolves after `durationMs`, or as soon as the signal is aborted. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>
  /**
   * Waits until `condition` holds, and returns false on timeout. The condition is checked whenever a member starts,
   * exits, reports or changes its view.
   */
  until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean>
  /** Calls `tick` periodically until the returned function is called. If omitted, the machine's timers apply. */
  every?(periodMs: number, tick: () => void): () => void

  /** Asks members (by default all) for their probe cycles and counters. Returns those that did not answer in time. */
  report(
    timeoutMs: number,
    signal: AbortSignal,
    members?: readonly string[],
  ): Promise<readonly string[]>
  /**
   * Tells a running member to publish an application update, without waiting for it. Returns false if the member is not
   * taking commands. Undefined if the backend has no updates.
   */
  publish?(member: string, payload: string): boolean
  /** Tells a running member to make one call to its library's API. Otherwise like `publish`. */
  exercise?(member: string, seed: number): boolean
  /** Kills a member without a graceful leave, and returns the time of the kill. */
  kill(member: string): Promise<number>
  /** Makes a member leave gracefully and exit. Returns the time of the request. */
  leave(member: string): Promise<number>
  /** Restarts a stopped member at its old address. */
  restart(member: string, overrides?: MemberOverrides): Promise<void>
  /** The overrides that `restart` supports; none if undefined. */
  readonly overridable?: readonly Overridable[] | undefined
  /** Starts one more member. */
  join(options?: JoinOptions): Promise<string>
  /** Starts a member with a new name and no data at the address of one that has ended. */
  replace(member: string, seeds?: readonly string[]): Promise<void>
  pause(member: string): void
  resume(member: string): void
  /** Applies these network conditions on top of the current ones. Undefined if the network cannot inject faults. */
  readonly disturb: ((conditions: Conditions) => Promise<Disturbance>) | undefined
  /** Stops all members. */
  stop(): Promise<void>
}
