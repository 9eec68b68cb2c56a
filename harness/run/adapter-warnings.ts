/** Warnings for results that may reflect the adapter instead of the program. */
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { RunRecord, Warning } from '../../analysis/records/run-record.ts'
import type { LaunchedProcess } from '../cluster/processes/launched-process.ts'

type AdaptedProcess = Pick<LaunchedProcess, 'name'> &
  Partial<Pick<LaunchedProcess, 'unmatchedDeadPattern' | 'adapterFailure'>>

export function adapterWarnings(
  { detection }: Pick<RunRecord, 'detection'>,
  processes: readonly AdaptedProcess[],
): Warning[] {
  const failed = processes.find(({ adapterFailure }) => adapterFailure !== undefined)
  if (failed !== undefined) {
    const message = `swimbench killed ${failed.name}, because ${failed.adapterFailure}`
    const advice =
      "Check the adapter, and whether the member hung. If it is only slow, raise the adapter's timeoutMs."
    return [{ code: 'adapter-failed', message, advice }]
  }
  const pattern = processes[0]?.unmatchedDeadPattern
  return when(
    pattern !== undefined && detection.length > 0,
    'pattern-unmatched',
    `a member was killed, but the adapter's patterns.dead never matched a member of the cluster: ${pattern}`,
    "Compare the pattern with the members' output in events.jsonl, or run for longer.",
  )
}
