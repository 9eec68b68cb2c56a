/** What the failed rows of a benchmark mean for its series. */
import { plural } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { byAdvice } from './layout.ts'
import type { Failure } from './row-faults.ts'
import type { Series } from './series.ts'
import { isMost } from './table-column.ts'

/** After so many successes in a row, the failures of a history are over. */
const RECOVERY_RUNS = 5

type FailureSummary = Pick<Series, 'pastFailureLines' | 'hasMostlyFailed'> & {
  /** What the user has to correct. */
  readonly problems?: readonly string[]
}

/** Takes the rows of one benchmark in the order of their runs, with undefined for each success. `isOmitted` tells the rows that were left out, and `keys` names the columns that divide the table. */
export function summarizeFailures(
  outcomes: readonly (Failure | undefined)[],
  isOmitted: (failure: Failure) => boolean,
  isHistory: boolean,
  keys: readonly string[],
): FailureSummary {
  const failures = outcomes.filter((one) => one !== undefined)
  if (failures[0] === undefined) return {}
  const aborted = failures.filter((one) => one.isCertain && !one.isPartial).length
  const omitted = failures.filter(isOmitted).length
  const wereLeftOut = isHistory && omitted === failures.length
  if (wereLeftOut && !outcomes.slice(-RECOVERY_RUNS).some(Boolean))
    return { pastFailureLines: failures.map(({ line }) => line) }
  const kinds = Map.groupBy(failures, (one) => `${one.isCertain} ${isOmitted(one)}`)
  const problems = [...kinds.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return []
    const problem = problemOf(first, others.length + 1, isOmitted(first))
    // In a log of detections, `status=failed` describes the peer, and its time is the result.
    const mayBeResult = isOmitted(first) && !isHistory
    return mayBeResult
      ? `${problem}. To keep each outcome as a series, add ${byAdvice([...keys, first.column])}`
      : problem
  })
  return { problems, ...(aborted > outcomes.length / 2 && { hasMostlyFailed: true }) }
}

function problemOf({ line, text, isCertain }: Failure, count: number, isOmitted: boolean): string {
  const where = `in ${plural(count, 'row')}, first in line ${line} (${text})`
  const effect = `The figures ${isOmitted ? 'leave out' : 'include'} ${count === 1 ? 'that row' : 'those rows'}`
  return isCertain
    ? `a failure is reported ${where}. ${effect}`
    : `the outcome is unknown ${where}. ${effect}. Write ok for a success`
}

/** For a benchmark's series from files that are one run each. */
export function haveMostlyFailed(runs: readonly Series[]): true | undefined {
  return isMost(runs, (one) => one.hasMostlyFailed) || undefined
}

export function pastFailureNotes(series: readonly Series[]): Finding[] {
  const lines = new Set(series.flatMap(({ pastFailureLines = [] }) => pastFailureLines))
  const [first] = [...lines].sort((a, b) => a - b)
  return when(
    lines.size > 0,
    'past-failures',
    `the history leaves out ${plural(lines.size, 'earlier run')} that failed (${lines.size > 1 ? 'first in ' : ''}line ${first})`,
    null,
  )
}
