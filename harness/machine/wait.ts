/** An abortable sleep, listening for an abort, and work that several callers wait for. */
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

/** Calls `listener` when the signal is aborted, or at once if it already is. Disposing of the result stops listening. */
export function onAbort(signal: AbortSignal | undefined, listener: () => unknown): Disposable {
  signal?.addEventListener('abort', listener)
  if (signal?.aborted) listener()
  return { [Symbol.dispose]: () => signal?.removeEventListener('abort', listener) }
}

/** For waits that must not be interrupted. */
export const NEVER: AbortSignal = new AbortController().signal

/** Returns a function that starts `work` on its first call, and gives every caller the same result. */
export function onlyOnce<T>(work: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined
  return () => {
    result ??= work()
    return result
  }
}

/** Like `Promise.all`, but rejects only when nothing is running any more. */
export async function allEnded<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return await Promise.all(promises)
}
