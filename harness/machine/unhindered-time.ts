/** Time limits for a process that hangs. They leave out the time for which a busy machine keeps it waiting. */
import { readSchedules } from './thread-times.ts'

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

/** Like `AbortSignal.timeout`, on that clock. */
export function unhinderedTimeout(pid: number, limitMs: number): AbortSignal {
  const spentMs = startUnhinderedClock(pid)
  const timeout = new AbortController()
  const check = (): void => {
    const leftMs = limitMs - spentMs()
    if (leftMs > 0) setTimeout(check, Math.max(leftMs, RECHECK_MS_MIN)).unref()
    else timeout.abort(new Error(`it gave no answer in ${limitMs / 1000} s`))
  }
  setTimeout(check, limitMs).unref()
  return timeout.signal
}
