/**
 * A member that waits for its ack and then sleeps probes more often when the RTT falls, as it does by 40 ms with `TCP_NODELAY`.
 * It then uses more CPU and sends more in each second, without being any costlier.
 */
import { median } from 'simple-statistics'
import type { RunRecord } from '../../records/run-record.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'

/** The ratio by which the shorter RTT alone has raised the rate of round trips. It is 1 if that rate has not risen. */
export function paceFromRtt({ base, candidate }: PairedRuns): number {
  const [before, after] = [cycleOf(base), cycleOf(candidate)]
  if (before === undefined || after === undefined) return 1
  // Any further shortening of the period is the commit's own doing.
  const periodS = Math.max(after.periodS, before.periodS - (before.rttS - after.rttS))
  return Math.max(1, before.periodS / periodS)
}

/** The usual time between a member's round trips, and the length of one. */
function cycleOf(runs: readonly RunRecord[]): { periodS: number; rttS: number } | undefined {
  const cycles = runs.flatMap(({ rtt, durationS, config }) =>
    rtt?.p50 ? { periodS: (config.nodes * durationS) / rtt.count, rttS: rtt.p50 } : [],
  )
  if (cycles.length === 0) return undefined
  return {
    periodS: median(cycles.map(({ periodS }) => periodS)),
    rttS: median(cycles.map(({ rttS }) => rttS)),
  }
}
