/** The interface of a profiler: whether it is available, how members are started for it, and how it attaches. */
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { Watch } from '../../cluster/attach-instrument.ts'
import type { Machine } from '../../machine/doctor/finding.ts'
import type { Availability } from '../../machine/tools/tool.ts'
import type { Target } from '../target/target.ts'
import type { MemberLauncher } from '../target/target-or-cluster.ts'

/** These names are stored in records. */
export type BackendName = 'inspector' | 'perf' | '0x' | 'async-profiler'

export interface Backend extends MemberLauncher {
  readonly name: BackendName
  readonly seesOffCpu: boolean
  /** The only rate at which it can sample. */
  readonly fixedFrequencyHz?: number
  /** Set if it samples CPU time, so that the frequency can be raised for a mostly idle process. */
  readonly frequencyHzMax?: number
  /** The processes that it profiles together, by member. Without this, it profiles the target's own pid. */
  members?(target: Target): readonly (readonly number[])[]
  /** Fetches what it needs. Throws a `UserError` if it cannot. */
  prepare?(note: (text: string) => void): Promise<void>
  /** Whether it can be used here; never throws. */
  availability(machine: Machine): Promise<Availability>
  /** Throws a `UserError` for a process that it must not touch. */
  requireWatchable?(pid: number): void
  /** Resolves once it has attached. If it cannot, it rejects with a `UserError` and leaves nothing attached. */
  watch(target: Target, options: ProfilerOptions): Promise<Watch<Profiled>>
}

export type ProfilerOptions = {
  readonly frequencyHz: number
  /** Also profile the time that threads spend waiting. */
  readonly isOffCpu: boolean
  /** Where the profiler may write files of its own. */
  readonly folder: string
  /** If this is aborted while attaching, the profiler detaches and `watch` rejects. */
  readonly signal: AbortSignal
}

export type Profiled = {
  /** Empty when the process ended before its profile could be fetched. */
  readonly profiles: readonly Profile[]
  /** Raw data to be kept beside what the profiler wrote itself. */
  readonly raw: readonly RawData[]
  readonly warnings: readonly Warning[]
}

export type RawData = { readonly name: string; readonly content: string | Uint8Array }
