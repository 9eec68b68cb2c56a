/**
 * Maps results to exit codes. A comparison fails only on the verdicts that --fail-on names. An interruption takes
 * precedence over every verdict.
 */

import { bisectionQuestion } from '../../../analysis/judgement/verdicts/bisection.ts'
import { exitCodeUnder, rule } from '../../../analysis/judgement/verdicts/comparison.ts'
import { decide } from '../../../analysis/judgement/verdicts/decide.ts'
import { runQuestion } from '../../../analysis/judgement/verdicts/run.ts'
import { sweepQuestion } from '../../../analysis/judgement/verdicts/sweep.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import { EXIT_CODES } from '../../../analysis/records/exit-codes.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SweepOutcome } from '../../library/session.ts'
import { choice, repeatable } from '../../machine/option.ts'

export function comparisonExitCode(
  comparison: Comparison,
  isInterrupted: boolean,
  failOn: readonly string[],
): number {
  return isInterrupted
    ? EXIT_CODES.interrupted
    : exitCodeUnder(comparison.decision ?? rule(comparison), failOn)
}

/** Says why the exit code is 0 where a pipeline's author may expect a failure. */
export function gateNote(
  comparison: Comparison,
  failOn: readonly string[],
  isResumed: boolean,
): string | undefined {
  if (comparisonExitCode(comparison, false, failOn) !== 0) return undefined
  const isWorse = comparisonExitCode(comparison, false, ['any-regression']) === EXIT_CODES.failed
  if (failOn.length === 0) {
    return isResumed && (isWorse || comparison.verdict === 'inconclusive')
      ? 'The gate is off, so the exit code is 0: --resume does not restore --fail-on. Repeat that flag.'
      : undefined
  }
  if (comparison.verdict === 'inconclusive')
    return 'The gate passes, although a regression is not ruled out. --fail-on inconclusive fails such a result.'
  return isWorse && failOn.includes('regression')
    ? 'The gate passes, because no primary metric regressed. --fail-on any-regression fails such a result.'
    : undefined
}

export function bisectionExitCode(bisection: Bisection): number {
  return decide(bisectionQuestion(bisection)).exitCodeUnder([])
}

export function runExitCode(record: RunRecord, failOn: readonly string[]): number {
  return decide(runQuestion(record)).exitCodeUnder(failOn)
}

export function sweepExitCode(
  { result, problems, missed }: SweepOutcome,
  isInterrupted: boolean,
  failOn: readonly string[],
): number {
  const question = sweepQuestion({
    hasUsableRun: result.points.length > 0,
    failures: result.failures ?? [],
    hasLostTrial: problems.length > 0,
    hasMissedThreshold: missed > 0,
    isInterrupted,
  })
  return decide(question).exitCodeUnder(failOn)
}

/** The `--fail-on` flag of `run` and `simulate`. */
export const failOnExit = {
  failOn: repeatable(
    choice(['exit'])('Exit 99 if a member exits by itself, as for git bisect run.'),
  ),
}
