/**
 * Decides when this process collects its garbage, so that V8 does not do it while something is measured. After a
 * start that loads much it does so half a minute later, on four threads for 10 ms each; and seconds after a
 * collection its memory reducer would begin with another one.
 * To check: `node --trace-gc dist/harness/cli/main.js run` must not print "Mark-Compact" while it measures.
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { isHostProcess } from './host-process.ts'

/**
 * Right after the start of the process, and never later: once the memory reducer has begun, V8 ends a process in which its
 * limit falls below what it has done. Why this flag and no plainer one: see agent/main.ts.
 */
export function switchOffMemoryReducer(): void {
  setFlagsFromString('--memory-reducer-gc-count=0')
}

/**
 * For a process that simulates. Once many objects that the same line has made were long-lived, V8 makes all others of
 * that line among the old ones, too, where only the slow collection finds them: 15 % more CPU for a crash among 10,000.
 * And its helpers take the cores on which other threads simulate.
 * To check: `npm run bench:simulation` without this.
 */
export function expectShortLives(): void {
  if (isHostProcess()) return
  setFlagsFromString('--no-allocation-site-pretenuring')
  setFlagsFromString('--no-parallel-scavenge')
}

/**
 * For a run that takes long: V8 would let the space for new objects grow, and this process with it, from 320 to 520 MiB.
 * To check: `npm run bench:long`.
 */
export function staySmall(): void {
  if (isHostProcess()) return
  setFlagsFromString('--semi-space-growth-factor=1')
}

export function collectGarbage(): void {
  if (isHostProcess()) return
  // The function is there only in contexts that are made after the flag was set.
  setFlagsFromString('--expose-gc')
  const collect: () => void = runInNewContext('gc')
  collect()
}
