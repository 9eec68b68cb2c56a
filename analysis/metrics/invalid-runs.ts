/** Decides whether a run may enter a result, and counts those that may not. */

import { plural } from '../formatting/format.ts'
import type { InvalidRuns } from '../records/cpu-delay.ts'
import type { RunRecord, Warning } from '../records/run-record.ts'
import { cpuShortage } from './cpu-shortage.ts'
import { hasNotConverged } from './record-warnings.ts'

/** A `failed` run did not reach its end. The other kinds are invalid: they ran under the wrong conditions. */
export type RunProblem = { readonly kind: keyof InvalidRuns | 'failed'; readonly message: string }

export const INVALID_ADVICE: Readonly<Record<keyof InvalidRuns, string>> = {
  cpuShortage:
    'Stop other work on this machine, or use fewer --jobs or --nodes. To accept a busy machine for serial runs, set SWIMBENCH_CPU_CHECK=off.',
  notConverged:
    'Raise --join-timeout, or use fewer --nodes. `swimbench run` shows which members do not see each other.',
}

/** Undefined for a valid run. */
export function runProblem(record: RunRecord): RunProblem | undefined {
  const shortage = record.outcome === 'interrupted' ? undefined : cpuShortage(record)
  if (shortage !== undefined) return { kind: 'cpuShortage', message: `short of CPU: ${shortage}` }
  if (hasNotConverged(record)) {
    return { kind: 'notConverged', message: 'the cluster had not converged when the run began' }
  }
  if (record.outcome === 'complete') return undefined
  return { kind: 'failed', message: failureOf(record) }
}

/** The first warning of a failed run says only when it ended, so the first member that exited is named too. */
export function failureOf({ warnings, outcome }: RunRecord): string {
  const [first] = warnings
  const death = warnings.find((one) => one.code === 'agent-died' && one !== first)
  return `${first?.message ?? `the run ${outcome}`}${death ? `: ${death.message}` : ''}`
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
