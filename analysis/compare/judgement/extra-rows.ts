/** The rows of timed runs that are not a metric of each run, because they need both sides to be defined. */
import type { CompareOptions, Row } from '../../records/comparison.ts'
import type { Explanation } from '../../records/explanation.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'
import { tailRows } from '../tail/tail-row.ts'
import { otherRequestRows } from './other-requests.ts'
import { replyRows } from './replies.ts'

export function extraRowsOf(
  runs: PairedRuns,
  options: CompareOptions,
  trials?: Explanation,
): Row[] {
  return [
    ...replyRows(runs),
    ...tailRows(runs, options, trials),
    ...otherRequestRows(runs, options),
  ]
}
