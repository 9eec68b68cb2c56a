/** An abortable sleep. */
import { setTimeout as sleep } from 'node:timers/promises'

/** Resolves after at least `durationMs`, or as soon as the signal is aborted. */
export async function waitFor(durationMs: number, signal: AbortSignal): Promise<void> {
  const endMs = performance.now() + durationMs
  // Timers have a resolution of one millisecond, and may fire a fraction of one early.
  for (let leftMs = durationMs; leftMs > 0 && !signal.aborted; leftMs = endMs - performance.now()) {
    await sleep(Math.ceil(leftMs), undefined, { signal }).catch((error) => {
      if (!signal.aborted) throw error
    })
  }
}
