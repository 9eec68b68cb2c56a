/** The rows of timed runs that are not a metric of each run, because they need both sides to be defined. */
import { heldRows } from '../../judgement/findings/held-table.ts'
import type { CompareOptions, Row } from '../../records/comparison.ts'
import type { Explanation } from '../../records/explanation.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'
import { tailRows } from '../tail/tail-row.ts'
import { otherRequestRows } from './other-requests.ts'

export function extraRowsOf(
  runs: PairedRuns,
  options: CompareOptions,
  trials?: Explanation,
): Row[] {
  return [...heldRows(runs), ...tailRows(runs, options, trials), ...otherRequestRows(runs, options)]
}
