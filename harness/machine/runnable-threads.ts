/** Waits for a burst of work on this machine to end. */
import { availableParallelism } from 'node:os'
import { readText } from './process-info.ts'
import { waitFor } from './wait.ts'

const POLL_MS = 50

/** The threads that run or wait for a CPU at this moment, including the caller. 0 without /proc. */
export function runnableThreads(): number {
  return Number(/(\d+)\//.exec(readText('/proc/loadavg'))?.[1] ?? 0)
}

/** Resolves when at most one thread per core is runnable besides the caller, or after `timeoutMs`. */
export async function untilCpuFree(
  timeoutMs: number,
  signal: AbortSignal,
  count: () => number = runnableThreads,
): Promise<void> {
  const endMs = performance.now() + timeoutMs
  while (count() > availableParallelism() + 1 && performance.now() < endMs && !signal.aborted) {
    await waitFor(POLL_MS, signal)
  }
}

/** Resolves when a core has had nothing to run but the caller at every reading for `idleMs`, or when the signal is aborted. */
export async function untilCoreIdle(idleMs: number, signal: AbortSignal): Promise<void> {
  for (let idle = 0; idle * POLL_MS < idleMs && !signal.aborted;) {
    await waitFor(POLL_MS, signal)
    const threads = runnableThreads()
    idle = threads > 0 && threads <= availableParallelism() ? idle + 1 : 0
  }
}
