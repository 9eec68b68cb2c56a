/** Report text for runs that simulate a library's own code. */
import type { RunRecord } from '../records/run-record.ts'

/** A suffix for the seed that says whether it reproduces the run. Empty unless a library was simulated. */
export function repeatText({ simulation }: Pick<RunRecord, 'simulation'>): string {
  if (simulation === undefined) return ''
  return simulation.isRepeatable ? ' (a seed repeats a run)' : ' (a seed does not repeat a run)'
}
