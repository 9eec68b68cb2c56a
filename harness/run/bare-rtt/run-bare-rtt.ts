/**
 * Measures a run's baseline RTT just before its members start and just after they have stopped, so that the record
 * shows whether the machine was slow or its load changed. If that fails, a note says so and the run continues.
 */

import { summarizeLatency } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { Distribution, RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import type { RunOptions } from '../run-options.ts'
import type { RunPhases } from '../run-phases.ts'
import { type BareRttPlan, measureBareRtt } from './measure-bare-rtt.ts'

const GAP_MS = 50
/** Each baseline takes a twentieth of the run, within these bounds. A median's interval needs six samples. */
const SHARE_OF_RUN = 1 / 20
const ROUNDS_MIN = 10
const ROUNDS_MAX = 30

export class RunBareRtt {
  readonly #options: RunOptions
  readonly #phases: RunPhases
  readonly #note: (text: string) => void
  readonly #ends: BareRttPlan['ends']
  #before: Distribution | null = null
  #after: Distribution | null = null

  constructor(
    options: RunOptions,
    phases: RunPhases,
    note: (text: string) => void,
    ends?: BareRttPlan['ends'],
  ) {
    this.#options = options
    this.#phases = phases
    this.#note = note
    this.#ends = ends
  }

  /** The value for the record; null if nothing was measured. */
  get record(): RunRecord['bareRtt'] {
    if (this.#before === null) return null
    return { gapS: GAP_MS / 1000, before: this.#before, after: this.#after }
  }

  /** Rejects only when the run is interrupted. */
  async measureBefore(): Promise<void> {
    if (this.#options.bareRtt) this.#before = await this.#measure()
    this.#options.signal.throwIfAborted()
  }

  /** Skipped after an interruption, so that the user does not have to wait for it. */
  async measureAfter(): Promise<void> {
    if (this.#before === null || this.#options.signal.aborted) return
    this.#after = await this.#measure()
  }

  async #measure(): Promise<Distribution | null> {
    const { realtime, signal, durationMs } = this.#options
    const roundsInBudget = Math.round((durationMs * SHARE_OF_RUN) / GAP_MS)
    const count = Math.min(ROUNDS_MAX, Math.max(ROUNDS_MIN, roundsInBudget))
    const ends = this.#ends
    this.#phases.enter('bare-rtt', GAP_MS * count)
    try {
      const { rttS } = await measureBareRtt({
        gapMs: GAP_MS,
        count,
        realtime,
        ends,
        signal,
      })
      return summarizeLatency([rttS])
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      if (!signal.aborted) this.#note(`Continuing without a baseline RTT: ${error.message}`)
      return null
    }
  }
}
