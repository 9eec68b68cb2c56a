/** A comparison removes noise that a `run` leaves in, so it often shows a lower RTT for the same code. */
import { median } from 'simple-statistics'
import type { Comparison } from '../../records/comparison.ts'
import type { LastRunRtt } from '../../records/run-footprint.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'

/** Two runs of one program differ by less than this ratio. */
const LOWER_RATIO = 0.8
/** Waking a CPU costs less, so a larger difference has another cause, such as an edit or the members' own timers. */
const EXPLAINED_S_MAX = 0.0005

export function lowerThanRun(
  run: LastRunRtt | undefined,
  { base, candidate }: PairedRuns,
): Pick<Comparison, 'lowerThanRun'> {
  const measuredUnder = base[0]?.measuredUnder
  if (run === undefined || measuredUnder === undefined) return {}
  const same = [base, candidate].find((runs) => hasCommit(runs, run.sha))
  const levelsS = (same ? [same] : [base, candidate]).map(levelOf)
  const isLower =
    levelsS.every((levelS) => levelS < LOWER_RATIO * run.p50S) &&
    run.p50S - Math.max(...levelsS) <= EXPLAINED_S_MAX
  const { backgroundTraffic, keptAwake, realtime } = measuredUnder
  const because = [
    ...(backgroundTraffic || keptAwake ? (['awake'] as const) : []),
    ...(realtime ? (['realtime'] as const) : []),
  ]
  return isLower && because.length > 0 ? { lowerThanRun: { runP50S: run.p50S, because } } : {}
}

function hasCommit([first]: readonly RunRecord[], sha: string | undefined): boolean {
  return first?.commit?.dirty === false && first.commit.sha === sha
}

/** Infinite for a side without an RTT. */
function levelOf(runs: readonly RunRecord[]): number {
  const mediansS = runs.flatMap(({ rtt }) => rtt?.p50 ?? [])
  return mediansS.length === 0 ? Number.POSITIVE_INFINITY : median(mediansS)
}
