/** Finds the run to show beside a new one: the latest before it of the same subject, with the same settings and machine. */

import { spoiledIn } from '../../analysis/judgement/findings/assess-run.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { circumstancesOf, contradictions } from '../../analysis/metrics/circumstances.ts'
import { comparableRttSource } from '../../analysis/metrics/measurement-methods.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { latestRuns } from '../store/store.ts'

/** The summary must not wait for a folder with thousands of runs. */
const RUNS_READ_MAX = 50

export async function previousRun(
  record: RunRecord,
  resultsDir: string,
): Promise<RunRecord | undefined> {
  if (typeof record.rtt?.p50 !== 'number') return undefined
  // The length of a run makes its median more precise, and does not move it.
  const { requestedDurationS: _, warmupS: __, ...conditions } = circumstancesOf(record)
  for await (const other of latestRuns(resultsDir, RUNS_READ_MAX)) {
    if (other.startedAt >= record.startedAt || !hasValidMedian(other)) continue
    // Earlier releases did not record the command.
    const { command } = other.implementation
    if (command !== undefined && command !== record.implementation.command) continue
    if (comparableRttSource(other) !== comparableRttSource(record)) continue
    if (isTimedOtherwise(record, other)) continue
    if (contradictions(conditions, circumstancesOf(other)).length === 0) return other
  }
  return undefined
}

/** The exchange that one run timed was an untimed one in the other. */
function isTimedOtherwise({ exchanges = [] }: RunRecord, other: RunRecord): boolean {
  return exchanges.some(({ name, isTimed }) => !isTimed && name === other.requestKinds?.[0]?.name)
}

function hasValidMedian(record: RunRecord): boolean {
  if (typeof record.rtt?.p50 !== 'number' || spoiledIn(record)('rtt.p50')) return false
  return useOfRun(record, 'compare').problem === undefined
}
