/**
 * Controls when this process collects garbage, so that V8 does not do so during a measurement. After a start that loads
 * much code, V8 would collect half a minute later, on four threads for 10 ms each. Seconds after any collection, its
 * memory reducer would start another.
 * To check: `node --trace-gc dist/harness/cli/main.js run` must not print "Mark-Compact" while it measures.
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { isHostProcess } from './host-process.ts'

/**
 * Call this only at start-up. Once the memory reducer has run, V8 aborts the process if its limit is set below the
 * number of collections already made. agent/main.ts explains the choice of flag.
 */
export function switchOffMemoryReducer(): void {
  setFlagsFromString('--memory-reducer-gc-count=0')
}

/**
 * Tunes V8 for simulations. Once many objects from one allocation site have been long-lived, V8 allocates the rest in
 * the old generation, where only a major collection frees them. That cost 15 % more CPU for a crash among 10,000
 * members. V8's parallel scavenger would also take cores from the other simulating threads.
 * To check: `npm run bench -- simulation` without this.
 */
export function tuneHeapForSimulation(): void {
  if (isHostProcess()) return
  setFlagsFromString('--no-allocation-site-pretenuring')
  setFlagsFromString('--no-parallel-scavenge')
}

/**
 * For long runs: stops the young generation from growing, which would take this process from 320 to 520 MiB.
 * To check: `npm run bench -- long`.
 */
export function stopYoungGenerationGrowth(): void {
  if (isHostProcess()) return
  setFlagsFromString('--semi-space-growth-factor=1')
}

export function collectGarbage(): void {
  if (isHostProcess()) return
  // `gc` exists only in contexts that are created after the flag is set.
  setFlagsFromString('--expose-gc')
  const collect: () => void = runInNewContext('gc')
  collect()
}

const COLLECTIONS_APART_MS = 500
let collectedAtMs = Number.NEGATIVE_INFINITY

/** Runs that measure together all ask at once, and a collection for each of them would last into their measurement. */
export function collectGarbageUnlessRecent(): void {
  if (performance.now() - collectedAtMs < COLLECTIONS_APART_MS) return
  collectGarbage()
  collectedAtMs = performance.now()
}
