/** The interface of a runtime's memory profiler. `profile-memory.ts` chooses one. */
import {
  growthBetween,
  type HeapTotal,
} from '../../../analysis/profiles/metrics/memory-profiles.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { CaptureOptions } from '../../capture/record-capture.ts'
import type { Target } from '../../capture/target/target.ts'
import type { Watch } from '../../cluster/attach-instrument.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import type { Profiled } from '../backend.ts'

export interface MemoryProfiler {
  /** The name and the version are stored in the record. */
  readonly name: string
  readonly version: string
  /** Live memory is complete only if the profiler runs from the member's start. */
  readonly launch: ToolLaunch
  /** `stop` gives the memory that is live at that time, and the allocations since this call. */
  watch(
    target: Target,
    options: Pick<CaptureOptions, 'durationMs' | 'signal'>,
  ): Promise<Watch<MemoryProfiled>>
  /** Set if the profiler's own memory is a large part of the process's. */
  readonly inflatesResident?: boolean
  /** A clause to add to the error if the capture fails, because the profiler may be the cause. */
  failureAdvice?(): string
}

export type MemoryProfiled = Profiled & {
  /** The mean distance between two samples. It is 1 if every allocation is recorded. */
  readonly intervalBytes: number
  /** Set if the samples were too many to keep: a profiler that takes fewer, with which to repeat the capture. */
  readonly coarser?: MemoryProfiler
  /** The runtime's own figure for the memory in use, against which the samples are checked. */
  readonly heapTotal?: HeapTotal | undefined
  /** Set if a failed check also discredits the shares, because garbage can take the place of live samples. */
  readonly mayCountGarbage?: boolean
}

/** `atMs` is when the allocations were read, by `performance.now`. The rest of a reading can take seconds. */
export type Reading = MemoryProfiled & { readonly atMs: number }

/**
 * The watch of a profiler that keeps totals since the member's start. It takes the first reading now. `read` is told
 * whether its reading is the last.
 */
export async function watchReadings(
  target: Target,
  read: (isLast: boolean) => Promise<Reading>,
): Promise<Watch<MemoryProfiled>> {
  const first = await read(false)
  const isAllocations = ({ kind }: Profile): boolean => kind === 'allocations'
  return {
    async stop() {
      if (!target.isAlive()) return { ...first, profiles: [], raw: [] }
      const last = await read(true)
      const durationS = (last.atMs - first.atMs) / 1000
      const profiles = last.profiles.map((one) =>
        isAllocations(one)
          ? { ...growthBetween(first.profiles.find(isAllocations), one), durationS }
          : one,
      )
      return { ...last, profiles }
    },
    async [Symbol.asyncDispose]() {},
  }
}
