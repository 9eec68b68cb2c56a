/** Counts the runs that ran under the wrong conditions, and warns of them. */

import { plural } from '../../formatting/format.ts'
import type { InvalidRuns } from '../../records/cpu-delay.ts'
import type { Finding, FindingCode } from '../../records/findings/finding.ts'

const INVALID_ADVICE: Readonly<Partial<Record<FindingCode, string>>> = {
  'short-of-cpu':
    'Stop other work on this machine, or use fewer --jobs or --nodes. To accept a busy machine for serial runs, set SWIMBENCH_CPU_CHECK=off.',
  'not-converged':
    'Raise --join-timeout, or use fewer --nodes. `swimbench run` shows which members do not see each other.',
}

/** The remedy for a run that had the wrong conditions. Undefined for one that failed instead, and for a usable one. */
export function invalidAdvice(problem: Pick<Finding, 'code'> | undefined): string | undefined {
  return problem && INVALID_ADVICE[problem.code]
}

/** Whether the run did not reach its end, or lost a member that exited or hung. */
export function isFailedRun(problem: Finding | undefined): boolean {
  return problem !== undefined && invalidAdvice(problem) === undefined
}

export function countInvalid(
  problems: readonly (Finding | undefined)[],
  earlier?: InvalidRuns,
): InvalidRuns {
  const count = (code: FindingCode): number => problems.filter((one) => one?.code === code).length
  return {
    cpuShortage: (earlier?.cpuShortage ?? 0) + count('short-of-cpu'),
    notConverged: (earlier?.notConverged ?? 0) + count('not-converged'),
  }
}

export function invalidRunWarnings(counts: InvalidRuns | undefined): Finding[] {
  const finding = (code: FindingCode, count: number | undefined, reason: string): Finding[] => {
    if (!count) return []
    const message = `${plural(count, 'invalid run')} discarded: ${reason}`
    return [{ code, message, advice: invalidAdvice({ code }) ?? null }]
  }
  return [
    ...finding('short-of-cpu', counts?.cpuShortage, 'short of CPU'),
    ...finding('not-converged', counts?.notConverged, 'the cluster had not converged'),
  ]
}
