/** Decides whether a run is valid for use in a result, and counts the runs that are not. */

import { plural } from '../formatting/format.ts'
import type { InvalidRuns } from '../records/cpu-delay.ts'
import type { RunRecord, Warning } from '../records/run-record.ts'
import { cpuShortage } from './cpu-shortage.ts'
import { describeExits, exitsOf, lastLinesOf } from './member-exits.ts'
import { hasNotConverged, MEMBERS_STALLED } from './record-warnings.ts'

/**
 * A `failed` run did not reach its end, or lost a member that exited or hung. The other kinds are invalid: they ran
 * under the wrong conditions.
 */
export type RunProblem = { readonly kind: keyof InvalidRuns | 'failed'; readonly message: string }

export const INVALID_ADVICE: Readonly<Record<keyof InvalidRuns, string>> = {
  cpuShortage:
    'Stop other work on this machine, or use fewer --jobs or --nodes. To accept a busy machine for serial runs, set SWIMBENCH_CPU_CHECK=off.',
  notConverged:
    'Raise --join-timeout, or use fewer --nodes. `swimbench run` shows which members do not see each other.',
}

/**
 * Returns undefined for a valid run. Set `acceptsShortage` if the other side of the comparison had the same CPU
 * shortage.
 */
export function runProblem(record: RunRecord, acceptsShortage = false): RunProblem | undefined {
  const { outcome, warnings, config } = record
  const exits = exitsOf(record).filter(({ isOnStop }) => !isOnStop)
  if (exits.length > 0) {
    const lines = lastLinesOf(exits).slice(0, 3).join(' / ')
    const message = `${describeExits(exits, config.nodes)}${lines && `: ${lines}`}`
    return { kind: 'failed', message }
  }
  const shortage = outcome === 'interrupted' || acceptsShortage ? undefined : cpuShortage(record)
  if (shortage !== undefined) return { kind: 'cpuShortage', message: `short of CPU: ${shortage}` }
  if (hasNotConverged(record)) {
    return { kind: 'notConverged', message: 'the cluster had not converged when the run began' }
  }
  if (outcome !== 'complete')
    return { kind: 'failed', message: warnings[0]?.message ?? `the run ${outcome}` }
  const stall = warnings.find(({ code }) => code === MEMBERS_STALLED)
  return stall && { kind: 'failed', message: stall.message }
}

export function countInvalid(
  problems: readonly (RunProblem | undefined)[],
  earlier?: InvalidRuns,
): InvalidRuns {
  const count = (kind: keyof InvalidRuns): number =>
    (earlier?.[kind] ?? 0) + problems.filter((problem) => problem?.kind === kind).length
  return { cpuShortage: count('cpuShortage'), notConverged: count('notConverged') }
}

export function invalidRunWarnings(counts: InvalidRuns | undefined): Warning[] {
  const warning = (kind: keyof InvalidRuns, code: string, reason: string): Warning[] => {
    const count = counts?.[kind] ?? 0
    const message = `${plural(count, 'invalid run')} discarded: ${reason}`
    return count === 0 ? [] : [{ code, message, advice: INVALID_ADVICE[kind] }]
  }
  return [
    ...warning('cpuShortage', 'short-of-cpu', 'short of CPU'),
    ...warning('notConverged', 'not-converged', 'the cluster had not converged'),
  ]
}
