/** Estimates how long the remaining runs will take, from how long the finished ones took. */

/** What a run of a few agents takes besides measuring: starting and stopping them, writing the record. */
const AROUND_MS = 4000
/** Measuring the bare round trip before and after the run. */
const BARE_RTT_MS = 4500

export class TimeLeft {
  readonly #expectedMs: number
  #runs = 0
  #tookMs = 0

  constructor(run: {
    readonly durationMs: number
    readonly warmupMs: number
    readonly bareRtt: boolean
  }) {
    this.#expectedMs = run.durationMs + run.warmupMs + AROUND_MS + (run.bareRtt ? BARE_RTT_MS : 0)
  }

  took(ms: number): void {
    this.#runs += 1
    this.#tookMs += ms
  }

  /** The time that so many runs take, `atOnce` at a time. */
  of(runs: number, atOnce = 1): number {
    return (
      Math.ceil(runs / atOnce) * (this.#runs === 0 ? this.#expectedMs : this.#tookMs / this.#runs)
    )
  }
}
