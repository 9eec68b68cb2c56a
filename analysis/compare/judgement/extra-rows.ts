/** The rows of timed runs that are not a metric of each run, because they need both sides to be defined. */
import type { CompareOptions, Row } from '../../records/comparison.ts'
import type { Explanation } from '../../records/explanation.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { tailRows } from '../tail/tail-row.ts'
import { otherRequestRows } from './other-requests.ts'

/** In an interleaved comparison, the runs at the same index form a block. */
type Runs = Readonly<Record<'base' | 'candidate', readonly RunRecord[]>>
type Estimator = (runs: Runs, options: CompareOptions, explanation?: Explanation) => readonly Row[]

const ESTIMATORS: readonly Estimator[] = [tailRows, otherRequestRows]

export function extraRowsOf(runs: Runs, options: CompareOptions, explanation?: Explanation): Row[] {
  return ESTIMATORS.flatMap((estimator) => estimator(runs, options, explanation))
}
