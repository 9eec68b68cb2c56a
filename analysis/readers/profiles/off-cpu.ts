/**
 * Derives off-CPU time from context switches. The time from a thread being switched out until it is next seen running
 * is a wait, and is attributed to the stack that the thread had when it was switched out.
 */
export type Wait<Stack> = {
  readonly stack: Stack
  readonly sinceS: number
  readonly untilS: number
}

export class OffCpuClock<Stack> {
  readonly #openWaits = new Map<number, { readonly stack: Stack; readonly sinceS: number }>()

  switchedOut(tid: number, sinceS: number, stack: Stack): void {
    this.#openWaits.set(tid, { stack, sinceS })
  }

  /** Ends the thread's wait and returns it. Returns undefined if its start was not recorded. */
  running(tid: number, untilS: number): Wait<Stack> | undefined {
    const wait = this.#openWaits.get(tid)
    if (wait === undefined) return undefined
    this.#openWaits.delete(tid)
    return { ...wait, untilS: Math.max(wait.sinceS, untilS) }
  }

  /** Returns the waits that are still open at the end of the capture, truncated to that time. */
  cut(untilS: number): [number, Wait<Stack>][] {
    return [...this.#openWaits].map(([tid, wait]) => [
      tid,
      { ...wait, untilS: Math.max(wait.sinceS, untilS) },
    ])
  }
}
