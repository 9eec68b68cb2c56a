/** Marks a comparison or bisection with what its runs covered and assumed. */

import { acksEarly } from '../../analysis/metrics/latency/early-ack.ts'
import { assumptionsIn } from '../../analysis/metrics/latency/rtt-assumptions.ts'
import type { Change, Comparison } from '../../analysis/records/comparison.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'

/** Marks a result whose subjects could all have been measured with --updates, and were not. */
export function idleMark(runs: readonly RunRecord[]): { readonly isIdle?: true } {
  const isIdle = runs.every(({ implementation, updates }) => implementation.updates && !updates)
  return runs.length > 0 && isIdle ? { isIdle } : {}
}

/** Any other workload is one that the user has named. */
export function steadyMark(
  runs: readonly RunRecord[],
): Pick<Comparison, 'steadyMembers' | 'steadyDurationS'> {
  const [first] = runs
  const isSteady = runs.every(
    ({ config, faults, updates, peers }) =>
      config.scenario === 'steady' && faults.length === 0 && !updates && !peers,
  )
  if (first === undefined || !isSteady) return {}
  const steadyDurationS = Math.max(...runs.map(({ durationS }) => durationS))
  return { steadyMembers: first.config.nodes, steadyDurationS }
}

/** Marks a verdict on RTTs of our agent, unless every ping carried trace context and so went through the protocol. */
export function earlyAckMark(
  runs: readonly RunRecord[],
  primary: readonly string[],
): { readonly isAckedEarly?: true } {
  const isAckedEarly = runs.some(acksEarly)
  return isAckedEarly && primary.some((id) => id.startsWith('rtt.')) ? { isAckedEarly } : {}
}

/** Adds what the inferred cycles of any run assume, to the comparison and to its rates per cycle. */
export function withAssumptions(comparison: Comparison, runs: readonly RunRecord[]): Comparison {
  const rttAssumptions = assumptionsIn(runs)
  if (rttAssumptions.length === 0) return comparison
  const changes = comparison.changes && ratesAssuming(comparison.changes, rttAssumptions)
  return { ...comparison, ...(changes && { changes }), rttAssumptions }
}

export function ratesAssuming(
  changes: readonly Change[],
  rttAssumptions: Comparison['rttAssumptions'],
): Change[] {
  return changes.map((change) =>
    rttAssumptions && change.per === 'cycle' ? { ...change, rttAssumptions } : change,
  )
}

/** What `--all` would judge, and a measurement like this one does not. */
export function unjudgedIn(runs: readonly RunRecord[], seeksLeaks = false): string[] {
  return [
    ...(runs.some(({ detection }) => detection.length > 0) ? [] : ['failure detection']),
    ...(idleMark(runs).isIdle ? ['updates'] : []),
    ...(seeksLeaks ? [] : ['leaks']),
    'logged errors',
  ]
}
