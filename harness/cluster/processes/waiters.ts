/** Waits for conditions on a cluster, and checks them again whenever its state changes. */
import { onAbort } from '../../machine/wait.ts'
export class Waiters {
  readonly #checks = new Set<() => void>()

  /** Checks all pending conditions. Call it after a state change. */
  check(): void {
    for (const check of this.#checks) check()
  }

  /** Returns whether `condition` became true before the timeout or the signal. */
  async until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (condition()) return true
    if (signal.aborted) return false
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const check = () => {
      if (condition()) resolve(true)
    }
    const giveUp = () => resolve(false)
    using _timer = setTimeout(giveUp, timeoutMs)
    using _abort = onAbort(signal, giveUp)
    this.#checks.add(check)
    try {
      return await promise
    } finally {
      this.#checks.delete(check)
    }
  }
}
