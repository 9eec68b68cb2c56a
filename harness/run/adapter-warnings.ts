/** Warnings for results that may reflect the adapter instead of the program. */

import { when } from '../../analysis/metrics/record-warnings.ts'
import type { RunRecord, Warning } from '../../analysis/records/run-record.ts'
import { adapterFailures } from '../cluster/processes/conduct-log.ts'
import type { LaunchedProcess } from '../cluster/processes/launched-process.ts'

type AdaptedProcess = Pick<LaunchedProcess, 'name'> &
  Partial<Pick<LaunchedProcess, 'unmatchedDeadPattern' | 'adapterFailure'>>

export function adapterWarnings(
  { detection }: Pick<RunRecord, 'detection'>,
  processes: readonly AdaptedProcess[],
): Warning[] {
  const failures = adapterFailures(processes)
  if (failures.length > 0) return failures
  const pattern = processes[0]?.unmatchedDeadPattern
  return when(
    pattern !== undefined && detection.length > 0,
    'pattern-unmatched',
    `a member was killed, but the adapter's patterns.dead never matched a member of the cluster: ${pattern}`,
    "Compare the pattern with the members' output in events.jsonl, or run for longer.",
  )
}
