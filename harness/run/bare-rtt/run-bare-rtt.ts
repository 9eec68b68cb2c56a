/**
 * Measures a run's baseline RTT before and after the measurement, so that the record shows whether the machine was
 * slow or its load changed. If that fails, a note says so and the run continues.
 */

import { summarizeLatency } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { Distribution, RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { waitFor } from '../../machine/wait.ts'
import type { RunOptions } from '../run-options.ts'
import type { RunPhases } from '../run-phases.ts'
import { type BareRttPair, type BareRttPlan, startBareRtt } from './measure-bare-rtt.ts'

const GAP_MS = 50
/** Each baseline takes a twentieth of the run, within these bounds. A median's interval needs six samples. */
const SHARE_OF_RUN = 1 / 20
const ROUNDS_MIN = 6
const ROUNDS_MAX = 30

export class RunBareRtt implements AsyncDisposable {
  readonly #options: RunOptions
  readonly #phases: RunPhases
  readonly #note: (text: string) => void
  readonly #ends: BareRttPlan['ends']
  #pair: Promise<BareRttPair> | undefined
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

  /** Measures before the members start. Rejects only when the run is interrupted. */
  async measureBefore(): Promise<void> {
    if (this.#options.bareRtt) {
      this.#phases.enter('bare-rtt', GAP_MS * this.#count)
      this.#before = await this.#measure()
      await this[Symbol.asyncDispose]()
    }
    this.#options.signal.throwIfAborted()
  }

  /** Starts the two processes, so that they get ready while the members do. */
  prepare(): void {
    // The measurement reports a failure.
    if (this.#options.bareRtt) this.#start().catch(() => {})
  }

  /** Instead of `measureBefore`: measures in the last part of a quiet warm-up. The two processes stay for `measureAfter`. */
  async measureInWarmUp(): Promise<void> {
    const { bareRtt, warmupMs, signal } = this.#options
    if (!bareRtt) return
    await waitFor(Math.max(0, warmupMs - GAP_MS * this.#count), signal)
    this.#before = await this.#measure()
  }

  /** Skipped after an interruption, so that the user does not have to wait for it. */
  async measureAfter(): Promise<void> {
    if (this.#before === null || this.#options.signal.aborted) return
    this.#phases.enter('bare-rtt', GAP_MS * this.#count)
    this.#after = await this.#measure()
    await this[Symbol.asyncDispose]()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const starting = this.#pair
    this.#pair = undefined
    // A pair that failed to start has left no process.
    const pair = await starting?.catch(() => undefined)
    await pair?.[Symbol.asyncDispose]()
  }

  get #count(): number {
    const roundsInBudget = Math.round((this.#options.durationMs * SHARE_OF_RUN) / GAP_MS)
    return Math.min(ROUNDS_MAX, Math.max(ROUNDS_MIN, roundsInBudget))
  }

  #start(): Promise<BareRttPair> {
    const { realtime, signal } = this.#options
    const plan = { gapMs: GAP_MS, count: this.#count, realtime, ends: this.#ends, signal }
    this.#pair ??= startBareRtt(plan)
    return this.#pair
  }

  async #measure(): Promise<Distribution | null> {
    const { signal } = this.#options
    try {
      const pair = await this.#start()
      return summarizeLatency([(await pair.measure()).rttS])
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      if (!signal.aborted) this.#note(`Continuing without a baseline RTT: ${error.message}`)
      return null
    }
  }
}
