/** Reports a run's progress to an observer four times a second. */
import type { RunObserver, RunProgress } from './run-options.ts'

/** The progress fields other than the phase and its timing. */
export type RunState = Omit<RunProgress, 'phase' | 'elapsedMs' | 'plannedMs'>

const INTERVAL_MS = 250

export class RunPhases implements Disposable {
  #observer: RunObserver
  #state: () => RunState
  #phase: RunProgress['phase']
  #beganAtMs: number
  #plannedMs: number | undefined
  #detail: string | undefined
  /** The first phase is shown before the run enters it, and its time goes on when it does. */
  #hasEntered = false
  #timer: NodeJS.Timeout
  readonly #nowMs: () => number

  /** `nowMs` reads the cluster's clock, if that is not real time. */
  constructor(
    observer: RunObserver,
    state: () => RunState,
    phase: RunProgress['phase'],
    nowMs = () => performance.now(),
  ) {
    this.#observer = observer
    this.#nowMs = nowMs
    this.#beganAtMs = nowMs()
    this.#state = state
    this.#phase = phase
    this.#timer = setInterval(() => this.#report(), INTERVAL_MS)
    this.#report(0)
  }

  enter(phase: RunProgress['phase'], plannedMs?: number): void {
    if (this.#hasEntered || phase !== this.#phase) this.#beganAtMs = this.#nowMs()
    this.#hasEntered = true
    this.#phase = phase
    this.#plannedMs = plannedMs
    this.#detail = undefined
    this.#report()
  }

  /** Says what the run is waiting for, until the next phase. */
  describe(detail: string): void {
    this.#detail = detail
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #report(elapsedMs = this.#nowMs() - this.#beganAtMs): void {
    this.#observer.progress({
      phase: this.#phase,
      elapsedMs,
      plannedMs: this.#plannedMs,
      ...(this.#detail !== undefined && { detail: this.#detail }),
      ...this.#state(),
    })
  }
}
