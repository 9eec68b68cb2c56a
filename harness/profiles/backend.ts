/**
 * The interface that every profiler implements. Profilers are called backends, after the `--backend` flag of
 * `swimbench flamegraph` that selects one. `backends.ts` lists them.
 */

import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ThreadsPeriod } from '../../analysis/round-trips/trip-stacks.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import type { Target } from '../capture/target/target.ts'
import type { MemberLauncher } from '../capture/target/target-or-cluster.ts'
import type { Watch } from '../cluster/attach-instrument.ts'
import type { Machine } from '../machine/doctor/doctor-check.ts'
import type { Availability } from '../machine/tools/tool.ts'

/** These names are stored in records. */
export type BackendName = 'inspector' | 'perf' | '0x' | 'async-profiler' | 'py-spy'

/** A profiler: whether it is available, how members are started for it, and how it attaches to a process. */
export interface Backend extends MemberLauncher {
  readonly name: BackendName
  /** Whether the profiler can also measure the time that threads spend waiting. */
  readonly supportsOffCpu: boolean
  /** Set if the profiler can sample at this rate only. */
  readonly fixedFrequencyHz?: number
  /**
   * The highest sampling rate. Set if the profiler samples CPU time, where a mostly idle process needs a higher rate.
   */
  readonly frequencyHzMax?: number
  /** Set if it interrupts waiting threads too, at a rate that can be chosen. Its cost then does not depend on the load. */
  readonly samplesWallClock?: boolean
  /** The pids to profile together, with one list for each member. If omitted, only the target's own pid is profiled. */
  members?(target: Target): readonly (readonly number[])[]
  /** Set if each member needs a sampler of its own. No members are added beyond this number. */
  readonly membersMax?: number
  /** Downloads the profiler's dependencies. Throws a `UserError` if that fails. */
  prepare?(note: (text: string) => void): Promise<void>
  /** Whether the profiler can be used on this machine. Never throws. */
  availability(machine: Machine): Promise<Availability>
  /** Throws a `UserError` if the profiler cannot safely attach to the process. */
  requireAttachable?(pid: number): void
  /**
   * Attaches the profiler, and resolves to a handle whose `stop` returns the profiles. If attaching fails, this rejects
   * with a `UserError` and leaves nothing attached.
   */
  watch(target: Target, options: ProfilerOptions): Promise<Watch<Profiled>>
}

/** What it takes to sample members that already run. */
export type Sampler = Omit<Backend, keyof MemberLauncher | 'supportsOffCpu'> & {
  readonly name: string
}

export type ProfilerOptions = {
  readonly frequencyHz: number
  /** Also profile the time that threads spend waiting. */
  readonly isOffCpu: boolean
  /** Many more samples are expected than one profile needs, so the profiler should limit the memory that they take. */
  readonly isLarge?: boolean
  /** Only for the tracer of round trips: the periods on CLOCK_MONOTONIC to which the profiles are limited. It is called when the recording ends. */
  readonly periods?: () => readonly ThreadsPeriod[]
  /** Only with `periods`: each call of the function at one of these addresses counts as a wait of no length. */
  readonly waitAddresses?: readonly number[]
  /** Only with `periods`: no waits are expected, so idle threads need not be interrupted to find them. */
  readonly skipsWaits?: boolean
  /** If this is aborted, the samples are no longer wanted, and reading them may end with an error. */
  readonly discard?: AbortSignal
  /** Where the profiler may write files of its own. */
  readonly folder: string
  /** If this is aborted while attaching, the profiler detaches and `watch` rejects. */
  readonly signal: AbortSignal
}

/** The result of a profiling session. */
export type Profiled = {
  /** Empty when the process ended before its profile could be fetched. */
  readonly profiles: readonly Profile[]
  /** Raw data to store in the capture, in addition to the files that the profiler wrote itself. */
  readonly raw: readonly RawData[]
  readonly warnings: readonly Finding[]
}

export type RawData = { readonly name: string; readonly content: string | Uint8Array }
