/** Waits for probe cycles: those that a threshold still needs, and those that were open when the measurement ended. */
import type { Cluster } from '../cluster/members/cluster.ts'
import { REPORT_MS_MAX } from '../cluster/processes/process-cluster.ts'
import type { Measurement } from './record/measurement.ts'
import type { RunOptions } from './run-options.ts'

const OPEN_CYCLES_MS_MAX = 10_000
const POLL_MS_MIN = 500
/** A cycle that was merely in flight has ended by now. */
const FIRST_POLL_MS = 20

/**
 * Extends the measurement until the thresholds have enough RTT samples, because the planned duration is only an
 * estimate. Returns at once if another implementation has produced no sample at all, because it may have no source of them.
 */
export async function awaitSamples(
  cluster: Cluster,
  { cycles, beganAtNs = 0 }: Measurement,
  { untilSamples, program }: RunOptions,
  signal: AbortSignal,
): Promise<void> {
  if (untilSamples === undefined) return
  while (!signal.aborted && cluster.nowNs() - beganAtNs < untilSamples.maxMs * 1e6) {
    // Cycles come in batches, seconds after they ended.
    if (cycles.rtts.totalCount < untilSamples.samples) await cluster.report(REPORT_MS_MAX, signal)
    const count = cycles.rtts.totalCount
    if ((count === 0 && !program.isOurs) || count >= untilSamples.samples) return
    await cluster.wait(REPORT_MS_MAX, signal)
  }
}

/** Waits for the probe cycles that were in flight at the end. Returns how many never reported an outcome. */
export async function awaitOpenCycles(
  cluster: Cluster,
  measurement: Measurement,
  { protocol, signal }: RunOptions,
): Promise<number> {
  const nowMs = () => cluster.nowNs() / 1e6
  const healthMax = Math.max(...measurement.lives.map((life) => life.localHealthMax))
  const longestMs = protocol.probeIntervalMs * (healthMax + 1) + REPORT_MS_MAX
  // Agents report rarely by themselves, and most cycles are over after one interval.
  const pollMs = Math.max(protocol.probeIntervalMs, POLL_MS_MIN)
  const endMs = nowMs() + Math.min(longestMs, OPEN_CYCLES_MS_MAX)
  // Waiting costs nothing on virtual time.
  let nextPollMs = cluster.pids.length > 0 ? FIRST_POLL_MS : pollMs
  while (nowMs() < endMs && !signal.aborted) {
    const waitMs = Math.min(nextPollMs, endMs - nowMs())
    nextPollMs = Math.min(4 * nextPollMs, pollMs)
    await cluster.until(() => measurement.isSettled, waitMs, signal)
    if (measurement.isSettled) return 0
    await cluster.report(REPORT_MS_MAX, signal)
  }
  return measurement.unaccounted
}
