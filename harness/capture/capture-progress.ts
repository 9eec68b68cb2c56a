/** Waits during the phases of a capture, and reports their progress. */
import { setTimeout as sleep } from 'node:timers/promises'

export type CapturePhase = {
  /** The name of the phase as it is displayed, such as `counting`. */
  readonly phase: string
  readonly elapsedMs: number
  /** Undefined if the duration is unknown. */
  readonly plannedMs: number | undefined
}

export interface CaptureObserver {
  progress(progress: CapturePhase): void
  /** An informational message for the user. */
  note(text: string): void
}

export type WaitResult = {
  readonly durationS: number
  /** `over`: `isOver` returned true before the planned time. */
  readonly end: 'planned' | 'interrupted' | 'over'
}

const POLL_MS = 100

/** Waits for the planned time, and returns how long the wait lasted and why it ended. */
export async function waitWithProgress(options: {
  readonly phase: string
  readonly plannedMs: number
  readonly signal: AbortSignal
  /** Ends the wait early. It is called ten times a second, so it should be cheap. */
  readonly isOver: () => boolean
  readonly observer: Pick<CaptureObserver, 'progress'>
}): Promise<WaitResult> {
  const { phase, plannedMs, signal, isOver, observer } = options
  const startedMs = performance.now()
  for (;;) {
    const elapsedMs = performance.now() - startedMs
    observer.progress({
      phase,
      elapsedMs,
      plannedMs: Number.isFinite(plannedMs) ? plannedMs : undefined,
    })
    const durationS = elapsedMs / 1000
    if (signal.aborted) return { durationS, end: 'interrupted' }
    if (isOver()) return { durationS, end: 'over' }
    if (elapsedMs >= plannedMs) return { durationS, end: 'planned' }
    const sleepMs = Math.min(plannedMs - elapsedMs, POLL_MS)
    await sleep(sleepMs, undefined, { signal }).catch(() => {})
  }
}

/** Runs `work`, and reports the elapsed time while it lasts. */
export async function withProgress<T>(
  phase: string,
  observer: Pick<CaptureObserver, 'progress'>,
  work: () => Promise<T>,
): Promise<T> {
  const startedMs = performance.now()
  const reportProgress = (elapsedMs: number) =>
    observer.progress({ phase, elapsedMs, plannedMs: undefined })
  reportProgress(0)
  using _timer = setInterval(() => reportProgress(performance.now() - startedMs), POLL_MS)
  return await work()
}
