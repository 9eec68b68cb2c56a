/** What reports say about a simulation of a library's own code. */
import type { RunRecord } from '../records/run-record.ts'

/** To follow the seed. Empty for other runs. */
export function repeatText({ simulation }: Pick<RunRecord, 'simulation'>): string {
  if (simulation === undefined) return ''
  return simulation.isRepeatable ? ' (a seed repeats a run)' : ' (a seed does not repeat a run)'
}
