/**
 * Runs divide the `idle` phase into configured probe intervals, and are judged in those. A program with a fixed interval
 * ignores that setting, so the results are converted to the cycles that its base was seen to make.
 */
import { median } from 'simple-statistics'
import type { CostPhaseName, CostRun } from '../../records/cost.ts'

type PerWork = {
  readonly phase: CostPhaseName
  readonly base: number
  readonly candidate: number
  readonly soakedWork?: number | undefined
}

/** A member whose probes are this close to the configured interval is taken to keep it. */
export const PACE_TOLERANCE = 0.15

/** The base's probes in one configured interval. It is 1 if the members do not report their probes. */
export function cyclesPerInterval(runs: readonly CostRun[]): number {
  const seen = runs.flatMap(({ side, done }) => (side === 'base' && done?.idle ? done.idle : []))
  const cycles = seen.length === 0 ? 1 : median(seen)
  return Math.abs(cycles - 1) < PACE_TOLERANCE ? 1 : cycles
}

/** Both sides are divided by the base's `cycles`, so a candidate that probes more often still costs more. */
export function perProbeCycle<One extends PerWork>(values: readonly One[], cycles: number): One[] {
  return values.map((one) => {
    const { phase, base, candidate, soakedWork } = one
    if (phase !== 'idle') return one
    return {
      ...one,
      base: base / cycles,
      candidate: candidate / cycles,
      ...(soakedWork !== undefined && { soakedWork: Math.round(soakedWork * cycles) }),
    }
  })
}
