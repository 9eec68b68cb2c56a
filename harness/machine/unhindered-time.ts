/** Time limits for a process that hangs. They leave out the time for which a busy machine keeps it waiting. */
import { readSchedules } from './thread-times.ts'

/** A process may hang while one of its threads starves, and not every wait can be interrupted. */
const EXTENSION_MAX = 10
const RECHECK_MS_MIN = 100

/** Returns a function that gives the milliseconds since now, less the longest total wait for a CPU among the process's threads. */
export function startUnhinderedClock(pid: number): () => number {
  const startMs = performance.now()
  const before = new Map(readSchedules(pid))
  let hinderedNs = 0
  return () => {
    const elapsedMs = performance.now() - startMs
    // The wait of a thread that has ended since still counts.
    for (const [tid, { waitedNs }] of readSchedules(pid))
      hinderedNs = Math.max(hinderedNs, waitedNs - (before.get(tid)?.waitedNs ?? 0))
    return elapsedMs - hinderedNs / 1e6
  }
}

/** The signal is aborted after `limitMs` on that clock, or after `EXTENSION_MAX` times as much real time. */
export function unhinderedTimeout(
  pid: number,
  limitMs: number,
): Disposable & { readonly signal: AbortSignal } {
  const spentMs = startUnhinderedClock(pid)
  const latestMs = performance.now() + EXTENSION_MAX * limitMs
  const timeout = new AbortController()
  const check = (): void => {
    const leftMs = Math.min(limitMs - spentMs(), latestMs - performance.now())
    if (leftMs > 0) timer = setTimeout(check, Math.max(leftMs, RECHECK_MS_MIN))
    else timeout.abort(new Error(`it gave no answer in ${limitMs / 1000} s`))
  }
  let timer = setTimeout(check, limitMs)
  return { signal: timeout.signal, [Symbol.dispose]: () => clearTimeout(timer) }
}
