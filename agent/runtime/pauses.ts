/** Measures pauses of a thread, mainly garbage collections: individually, and as totals. */
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import type { DurationTotals } from '../contract.ts'
import { nanoseconds } from './clock.ts'

/** The threads of an agent process. */
export type ThreadName = 'protocol' | 'telemetry'

/** The kind of garbage collection, in the words of OpenTelemetry's `v8js.gc.type`. */
export type GcType = 'minor' | 'major' | 'incremental' | 'weakcb' | 'other'
export type GcPause = readonly [type: GcType, durationMs: number]

const GC_TYPES = new Map<number, GcType>([
  [constants.NODE_PERFORMANCE_GC_MINOR, 'minor'],
  [constants.NODE_PERFORMANCE_GC_MAJOR, 'major'],
  [constants.NODE_PERFORMANCE_GC_INCREMENTAL, 'incremental'],
  [constants.NODE_PERFORMANCE_GC_WEAKCB, 'weakcb'],
])

/** Node's types leave out the `detail` of garbage collections. */
type GcEntry = PerformanceEntry & {
  readonly detail: { readonly kind: number; readonly flags: number }
}

/** Count, sum and maximum of durations. */
export class Pauses {
  #count = 0
  #totalMs = 0
  #maxMs = 0

  add(durationMs: number): void {
    this.#count++
    this.#totalMs += durationMs
    if (this.#maxMs < durationMs) this.#maxMs = durationMs
  }

  totals(): DurationTotals {
    return {
      count: this.#count,
      totalNs: nanoseconds(this.#totalMs),
      maxNs: nanoseconds(this.#maxMs),
    }
  }
}

/**
 * Calls `onPause` for every garbage collection of the calling thread, some turns of its event loop later. `startTimeMs`
 * is on the clock of `performance.now`. `wasRequested` is false if V8 began the collection by itself.
 */
export function observeGarbageCollection(
  onPause: (pause: GcPause, startTimeMs: number, wasRequested: boolean) => void,
): void {
  const observer = new PerformanceObserver((list) => {
    for (const { detail, duration, startTime } of list.getEntries() as GcEntry[]) {
      const wasRequested = (detail.flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0
      onPause([GC_TYPES.get(detail.kind) ?? 'other', duration], startTime, wasRequested)
    }
  })
  observer.observe({ entryTypes: ['gc'] })
}
