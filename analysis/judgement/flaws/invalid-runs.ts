/** Counts the runs that ran under the wrong conditions, and warns of them. */

import { plural } from '../../formatting/format.ts'
import type { InvalidRuns } from '../../records/cpu-delay.ts'
import type { Warning } from '../../records/run-record.ts'
import type { RunProblem } from './use-of-run.ts'

export const INVALID_ADVICE: Readonly<Record<keyof InvalidRuns, string>> = {
  cpuShortage:
    'Stop other work on this machine, or use fewer --jobs or --nodes. To accept a busy machine for serial runs, set SWIMBENCH_CPU_CHECK=off.',
  notConverged:
    'Raise --join-timeout, or use fewer --nodes. `swimbench run` shows which members do not see each other.',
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
