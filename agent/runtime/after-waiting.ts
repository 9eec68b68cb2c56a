/** A timeout for the shutdown of an agent, which often happens on a machine that is short of CPU. */

const STEP_MS = 50

/**
 * Calls `act` when this thread has waited for `waitMs`. A stall or a wait for a CPU counts as one short step, however
 * long it lasts, so that it cannot use up the time of the work that is awaited. Cancel with `clearInterval`.
 */
export function afterWaiting(waitMs: number, act: () => void): NodeJS.Timeout {
  let leftMs = waitMs
  const timer = setInterval(() => {
    leftMs -= STEP_MS
    if (leftMs > 0) return
    clearInterval(timer)
    act()
  }, STEP_MS)
  return timer
}
