/** Predicts when a set of trials will end, from the share of its work that each has done. */
import { sum } from 'simple-statistics'
import { roughly } from './progress.ts'

export class Countdown {
  readonly #waves: number
  readonly #expectedMs: number
  /** The latest report of each trial. */
  readonly #reports = new Map<unknown, { readonly share: number; readonly elapsedMs: number }>()
  readonly #trials: number

  /** `width` of the trials run at once, and are expected to take `waveMs` until one has reported. */
  constructor(trials: number, width: number, waveMs: number) {
    this.#trials = trials
    this.#waves = Math.ceil(trials / width)
    this.#expectedMs = this.#waves * waveMs
  }

  advance(trial: unknown, share: number, elapsedMs: number): void {
    if (share > 0) this.#reports.set(trial, { share, elapsedMs })
  }

  /** Negative if the trials are overdue. */
  leftMs(elapsedMs: number): number {
    return this.#totalMs() - elapsedMs
  }

  text(elapsedMs: number): string {
    const leftMs = this.leftMs(elapsedMs)
    return leftMs >= 1000 ? `about ${roughly(leftMs)} left` : `${roughly(elapsedMs)} so far`
  }

  /** Of trials that run side by side, the slowest decides. */
  #totalMs(): number {
    const reports = [...this.#reports.values()]
    if (reports.length === 0) return this.#expectedMs
    const meanShare = sum(reports.map(({ share }) => share)) / this.#trials
    return Math.max(
      ...reports.map(({ share, elapsedMs }) => elapsedMs / (this.#waves === 1 ? share : meanShare)),
    )
  }
}
