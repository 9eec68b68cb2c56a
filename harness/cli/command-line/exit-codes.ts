/**
 * Maps results to exit codes. A comparison fails only on the verdicts that --fail-on names. An interruption takes
 * precedence over every verdict.
 */

import { type CheckResult, overallResult } from '../../../analysis/conformance/result.ts'
import { neverStarts } from '../../../analysis/metrics/run-failures.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import {
  INCONCLUSIVE_EXIT_CODE,
  INTERRUPTED_EXIT_CODE,
  MISSED_EXIT_CODE,
} from '../../machine/errors.ts'

export function comparisonExitCode(
  { verdict, changes = [], failures }: Pick<Comparison, 'verdict' | 'changes' | 'failures'>,
  isInterrupted: boolean,
  failOn: readonly string[],
): number {
  if (isInterrupted) return INTERRUPTED_EXIT_CODE
  const isWorse = [{ verdict }, ...changes].some((one) => one.verdict === 'regression')
  if (isWorse && failOn.includes('any-regression')) return MISSED_EXIT_CODE
  if (verdict === 'regression' && failOn.includes(verdict)) return MISSED_EXIT_CODE
  const counts = failures ? [failures.base, failures.candidate] : []
  if (counts.some(neverStarts)) return 1
  // A blamed candidate has no timing verdict either, so it fails every gate.
  const isUndecided = verdict === 'inconclusive' || failures?.blamed === 'candidate'
  if (isUndecided && failOn.includes('inconclusive')) return INCONCLUSIVE_EXIT_CODE
  const hasExits = counts.some(({ exited }) => exited > 0)
  return failures?.blamed === 'both' && (hasExits || failOn.length > 0) ? 1 : 0
}

export function bisectionExitCode({ outcome }: Pick<Bisection, 'outcome'>): number {
  if (outcome === 'found') return 0
  return outcome === 'interrupted' ? INTERRUPTED_EXIT_CODE : INCONCLUSIVE_EXIT_CODE
}

export function checkExitCode({ interrupted, cases }: CheckResult): number {
  if (interrupted) return INTERRUPTED_EXIT_CODE
  return { passed: 0, failed: MISSED_EXIT_CODE, inconclusive: INCONCLUSIVE_EXIT_CODE }[
    overallResult(cases)
  ]
}
