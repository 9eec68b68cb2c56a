/** What is known about a slow probe and about its two members. Times are nanoseconds on one monotonic clock. */
import type { ProbeCycle } from '../../records/probe-table.ts'
import type { SlowCause } from '../../records/slow-cause.ts'

export type Period = { readonly fromNs: number; readonly toNs: number }

export type SlowProbe = {
  readonly prober: string
  readonly target: string
  readonly outcome: ProbeCycle['outcome']
  readonly sentNs: number
  /** From the ping to the first ack; undefined without one. */
  readonly answerNs: number | undefined
  /** The durations of its segments, in the order of `SEGMENT_NAMES`. */
  readonly segmentsNs?: readonly number[] | undefined
  /** From packets: from the ping's arrival at the target until its ack left. */
  readonly turnaround?: Period | undefined
}

/** A stretch in which a thread had work. The agent contract's `StallRow` defines the fields. */
export type Stall = Period & {
  readonly ranNs: number
  readonly waitedNs: number
  readonly errorNs: number
  readonly wasInterrupted: boolean
}

/** A member's own account of its thread during some period. */
export type ThreadHistory = {
  /** The stalls that overlap the period. */
  readonly stalls: readonly Stall[]
  readonly collections: readonly Period[]
  /** False if a garbage collection may be missing from `collections`. */
  readonly hasAllCollections: boolean
}

/** What the threads of a member's process tree did between two readings of /proc. */
export type ProcessInterval = Period & {
  readonly ranNs: number
  readonly waitedNs: number
  /** How often a thread was given a CPU. */
  readonly slices: number
  /** A process was in the stopped state at `toNs`. */
  readonly isStopped: boolean
  /** Stopping a process wakes all of its threads, and so does continuing it. False if each process had one that slept. */
  readonly hasWokenAll: boolean
  /** In a process whose threads all woke: how many of them usually sleep. */
  readonly wokenSleepers: number
}

/** How a CPU quota held back a member's control group between two readings. */
export type Throttling = Period & {
  /** Summed over CPUs. */
  readonly throttledNs: number
  /** In how many of the quota's periods it was used up. */
  readonly times: number
  /** The quota, in CPUs. */
  readonly cores: number
}

/** The observations of a run. Injected faults are deliberately not among them. */
export type Observations = {
  /** The run's medians. */
  readonly usualRttNs: number | undefined
  readonly usualSegmentsNs: readonly number[] | undefined
  readonly probeTimeoutNs: number | undefined
  /** Packets go from one member's socket straight to the other's, inside one kernel. */
  readonly isPathDirect: boolean
  /** Undefined unless the member's reports cover the whole period. */
  historyOf(member: string, period: Period): ThreadHistory | undefined
  /** Consecutive intervals that cover the whole period, or undefined. */
  intervalsOf(member: string, period: Period): readonly ProcessInterval[] | undefined
  /** The readings that overlap the period. Empty if the member has no quota. */
  throttlingOf(member: string, period: Period): readonly Throttling[]
}

/** Agents report no shorter stall, so no shorter delay can be explained. */
export const STALL_NS_MIN = 500_000

/** A shorter time in which a thread neither ran nor waited for a CPU may be a virtual CPU that was slow to wake. */
export const BLOCKED_NS_MIN = 10e6

export function lengthOf({ fromNs, toNs }: Period): number {
  return toNs - fromNs
}

export function overlapOf(one: Period, other: Period): number {
  return Math.max(0, Math.min(one.toNs, other.toNs) - Math.max(one.fromNs, other.fromNs))
}

/** The total time that `periods`, which do not overlap each other, spend inside `window`. */
export function timeWithin(periods: readonly Period[], window: Period): number {
  return periods.reduce((sum, period) => sum + overlapOf(period, window), 0)
}

export function unknownCause(evidence: string, delayedBy?: string): SlowCause {
  return { kind: 'unknown', member: null, evidence, ...(delayedBy !== undefined && { delayedBy }) }
}
