/**
 * Maps results to exit codes. A comparison fails only on the verdicts that --fail-on names. An interruption takes
 * precedence over every verdict.
 */

import { isCrashKind } from '../../../analysis/judgement/failures/failure.ts'
import { failuresOf } from '../../../analysis/judgement/failures/failures-of.ts'
import { standingFlaws } from '../../../analysis/judgement/flaws/use-of-run.ts'
import { exitCodeUnder, rule } from '../../../analysis/judgement/verdicts/comparison.ts'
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

export function bisectionExitCode({ outcome }: Pick<Bisection, 'outcome'>): number {
  if (outcome === 'found') return EXIT_CODES.passed
  return outcome === 'interrupted' ? EXIT_CODES.interrupted : EXIT_CODES.inconclusive
}

/** `--fail-on exit` tells a member's exit, or the crash of one of its threads, from a run that failed for another reason. */
export function runExitCode(record: RunRecord, failOn: readonly string[]): number {
  const kinds = standingFlaws(record, 'run').map(({ kind }) => kind)
  if (kinds.includes('interrupted')) return EXIT_CODES.interrupted
  const hasExit = failuresOf(record, 'run').some(({ kind }) => isCrashKind(kind))
  if (hasExit && failOn.includes('exit') && !kinds.includes('instrument-failed'))
    return EXIT_CODES.failed
  if (kinds.includes('unfinished')) return EXIT_CODES.error
  return kinds.includes('thresholds-missed') ? EXIT_CODES.failed : EXIT_CODES.passed
}

export function sweepExitCode(
  { result, problems, missed }: SweepOutcome,
  isInterrupted: boolean,
  failOn: readonly string[],
): number {
  if (isInterrupted) return EXIT_CODES.interrupted
  if (failOn.includes('exit') && result.failures?.some(({ exited }) => exited > 0))
    return EXIT_CODES.failed
  if (problems.length > 0) return EXIT_CODES.error
  return missed > 0 ? EXIT_CODES.failed : EXIT_CODES.passed
}

/** The `--fail-on` flag of `run` and `simulate`. */
export const failOnExit = {
  failOn: repeatable(
    choice(['exit'])('Exit 99 if a member exits by itself, as for git bisect run.'),
  ),
}
