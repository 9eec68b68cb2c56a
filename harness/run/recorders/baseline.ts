/**
 * Measures a run's baseline RTT before and after the measurement, so that the record shows whether the machine was
 * slow or its load changed. If that fails, a note says so and the run continues.
 */

import { sum } from 'simple-statistics'
import { summarizeLatency } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { Distribution } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readTreeSchedules } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import { type BareRttPair, startBareRtt } from '../bare-rtt/measure-bare-rtt.ts'
import { hasBaselineInWarmUp } from '../quiet-warm-up.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

const GAP_MS = 50
/** Each baseline takes a twentieth of the run, within these bounds. A median's interval needs six samples. */
const SHARE_OF_RUN = 1 / 20
const ROUNDS_MIN = 6
const ROUNDS_MAX = 20
const BUSY_CORES = 0.1

export function baselineRecorder(run: Run): Recorder {
  const { durationMs, warmupMs, realtime, signal } = run.plan.options
  const isQuiet = hasBaselineInWarmUp(run.plan.options)
  const roundsInBudget = Math.round((durationMs * SHARE_OF_RUN) / GAP_MS)
  const count = Math.min(ROUNDS_MAX, Math.max(ROUNDS_MIN, roundsInBudget))
  let pair: Promise<BareRttPair> | undefined
  let inWarmUp: Promise<Distribution | null> | undefined
  let wasDisturbed = false
  let after: Distribution | null = null

  function start(): Promise<BareRttPair> {
    pair ??= startBareRtt({ gapMs: GAP_MS, count, realtime, ends: run.hosts?.ends, signal })
    return pair
  }

  async function stop(): Promise<void> {
    // A pair that failed to start has left no process.
    const started = await pair?.catch(() => undefined)
    pair = undefined
    await started?.[Symbol.asyncDispose]()
  }

  async function measure(): Promise<Distribution | null> {
    try {
      return summarizeLatency([(await (await start()).measure()).rttS])
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      if (signal.aborted) return null
      run.note(`Continuing without a baseline RTT: ${error.message}`)
      const message = `the baseline RTT could not be measured: ${error.message}`
      run.warnings.push({ code: 'bare-rtt-missing', message, advice: null })
      return null
    }
  }

  /** Busy members would change the result, and so an edit of their code would look like a change of the machine. */
  async function measureBesideMembers(): Promise<Distribution | null> {
    const usedNs = (): number =>
      sum([...readTreeSchedules(run.pids).values()].map((one) => one.usedNs))
    const [fromNs, beforeNs] = [nowNs(), usedNs()]
    const result = await measure()
    const cores = (usedNs() - beforeNs) / (nowNs() - fromNs)
    wasDisturbed = result !== null && !run.plan.options.program.isOurs && cores > BUSY_CORES
    return result
  }

  return {
    async open() {
      run.resources.defer(stop)
      run.resources.defer(async () => {
        // After an interruption, the user should not have to wait for it.
        if (run.bareRttBefore === null || run.outcome === undefined || signal.aborted) return
        // A start that was given up, such as for another seed, has measured nothing.
        if (!run.isFormed && run.stop.aborted) return
        run.phases.enter('bare-rtt', GAP_MS * count)
        after = await measure()
      })
      // The two processes get ready while the members do. The measurement reports a failure.
      if (isQuiet) return void start().catch(() => {})
      run.bareRttBefore = run.plan.earlierBareRtt ?? null
      if (run.bareRttBefore !== null) return
      run.phases.enter('bare-rtt', GAP_MS * count)
      run.bareRttBefore = await measure()
      await stop()
      signal.throwIfAborted()
    },
    warmUp() {
      if (!isQuiet) return
      inWarmUp = waitFor(Math.max(0, warmupMs - GAP_MS * count), signal).then(measureBesideMembers)
      // `begin` throws the error.
      inWarmUp.catch(() => {})
    },
    async begin() {
      run.bareRttBefore ??= (await inWarmUp) ?? null
    },
    part() {
      const before = run.bareRttBefore
      if (wasDisturbed) return { bareRtt: after && { gapS: GAP_MS / 1000, before: null, after } }
      return { bareRtt: before && { gapS: GAP_MS / 1000, before, after } }
    },
  }
}
