/** Those who wait for something to become true of a cluster. They look again whenever something has happened. */
export class Waiters {
  readonly #looks = new Set<() => void>()

  /** Something has happened. */
  look(): void {
    for (const look of this.#looks) look()
  }

  /** Whether `condition` came to hold before time ran out. */
  async until(condition: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (condition()) return true
    if (signal.aborted) return false
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const look = () => {
      if (condition()) resolve(true)
    }
    const giveUp = () => resolve(false)
    const timer = setTimeout(giveUp, timeoutMs)
    signal.addEventListener('abort', giveUp)
    this.#looks.add(look)
    try {
      return await promise
    } finally {
      clearTimeout(timer)
      signal.removeEventListener('abort', giveUp)
      this.#looks.delete(look)
    }
  }
}
