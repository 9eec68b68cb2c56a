/** Reports adapter steps that hang or keep failing. A paused member cannot answer, so a pause restarts the wait. */

/** If `reason` returns undefined when the time is up, nothing is reported. */
type Watch = { reason: () => string | undefined; readonly timer: NodeJS.Timeout }

const TIMEOUT_MS = 20_000

export class Watchdog {
  readonly #watches = new Map<string, Watch>()
  readonly #timeoutMs: number
  readonly #report: (message: string) => void
  #isPaused = false
  #isStopped = false

  constructor(timeoutMs: number | undefined, report: (message: string) => void) {
    this.#timeoutMs = timeoutMs ?? TIMEOUT_MS
    this.#report = report
  }

  /** Starts the clock for a step, unless it is already running. */
  watch(step: string, reason: Watch['reason']): Pick<Watch, 'reason'> {
    if (this.#isStopped) return { reason }
    const watch = this.#watches.get(step) ?? {
      reason,
      timer: setTimeout(() => this.#expire(step), this.#timeoutMs),
    }
    this.#watches.set(step, watch)
    return watch
  }

  clear(step: string): void {
    clearTimeout(this.#watches.get(step)?.timer)
    this.#watches.delete(step)
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    for (const { timer } of this.#watches.values()) timer.refresh()
  }

  stop(): void {
    this.#isStopped = true
    for (const step of this.#watches.keys()) this.clear(step)
  }

  #expire(step: string): void {
    if (this.#isPaused) return
    const reason = this.#watches.get(step)?.reason()
    if (reason === undefined) return
    this.stop()
    this.#report(
      `the adapter's ${step} did not succeed within ${this.#timeoutMs / 1000} s: ${reason}`,
    )
  }
}
