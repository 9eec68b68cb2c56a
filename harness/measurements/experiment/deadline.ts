/** The time by which a command has announced that it will end. */

/** Stopping the clusters and writing the report take about this long on a busy machine. */
const WRAP_UP_MS = 10_000
const CHECK_MS = 500

export class Deadline {
  /** The announced time, counted from `startedAtMs`. */
  readonly totalMs: number
  readonly #endsAtMs: number

  /** `startedAtMs` is a reading of `performance.now()`. */
  constructor(totalMs: number, startedAtMs = performance.now()) {
    this.totalMs = totalMs
    this.#endsAtMs = startedAtMs + totalMs - WRAP_UP_MS
  }

  /** The time that is left for measuring. */
  get leftMs(): number {
    return Math.max(0, this.#endsAtMs - performance.now())
  }

  get hasPassed(): boolean {
    return this.leftMs === 0
  }

  /**
   * Calls `work` with a signal that is aborted at the deadline, or with `interruption`. The engine then stops its clusters,
   * and keeps the finished trials. Only `interruption` tells whether the user has interrupted the command.
   */
  async limit<T>(interruption: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const timeUp = new AbortController()
    const check = (): void => {
      if (this.hasPassed) timeUp.abort()
    }
    check()
    using _timer = setInterval(check, CHECK_MS)
    return await work(AbortSignal.any([interruption, timeUp.signal]))
  }
}

type Limited = { readonly deadline?: Deadline | undefined; readonly signal: AbortSignal }

/** Gives `work` the request with a signal that its deadline aborts too. */
export function withinDeadline<R extends Limited, T>(
  request: R,
  work: (limited: R) => Promise<T>,
): Promise<T> {
  const { deadline, signal } = request
  return (
    deadline?.limit(signal, (limited) => work({ ...request, signal: limited })) ?? work(request)
  )
}
