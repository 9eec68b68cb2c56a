/** The one place that sets the exit code of a command that did not throw. */

import {
  decide,
  exitCodeUnder,
  type Question,
} from '../../../analysis/judgement/verdicts/decide.ts'
import { ruleOnStored } from '../../../analysis/judgement/verdicts/former-comparison.ts'
import { RUN_GATES } from '../../../analysis/judgement/verdicts/run.ts'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import type { Decision } from '../../../analysis/records/decision.ts'
import { EXIT_CODES } from '../../../analysis/records/exit-codes.ts'
import { choice, repeatable } from '../../machine/option.ts'

/** `failOn` are the values of `--fail-on`. An interruption takes precedence over every verdict. */
export function exitWith(
  decision: Decision,
  failOn: readonly string[] = [],
  isInterrupted = false,
): void {
  process.exitCode = isInterrupted ? EXIT_CODES.interrupted : exitCodeUnder(decision, failOn)
}

/** For a command whose result makes no claim, and so has no decision of its own. */
export function exitAfter(...findings: NonNullable<Question['findings']>): void {
  exitWith(decide({ evidence: [], findings }))
}

/** Says why the exit code is 0 where a pipeline's author may expect a failure. */
export function gateNote(
  comparison: Comparison,
  failOn: readonly string[],
  isResumed: boolean,
): string | undefined {
  const decision = comparison.decision ?? ruleOnStored(comparison)
  if (exitCodeUnder(decision, failOn) !== 0) return undefined
  const isWorse = exitCodeUnder(decision, ['any-regression']) === EXIT_CODES.failed
  const isOpen = exitCodeUnder(decision, ['inconclusive']) !== EXIT_CODES.passed
  if (failOn.length === 0) {
    return isResumed && (isWorse || isOpen)
      ? 'The gate is off, so the exit code is 0: --resume does not restore --fail-on. Repeat that flag.'
      : undefined
  }
  if (exitCodeUnder(decision, ['regression']) === EXIT_CODES.failed)
    return 'The gate passes, because it does not include regressions. --fail-on regression fails such a result.'
  if (isWorse)
    return 'The gate passes, because no primary metric regressed. --fail-on any-regression fails such a result.'
  return isOpen
    ? 'The gate passes, although there is no verdict. --fail-on inconclusive fails such a result.'
    : undefined
}

/** The `--fail-on` flag of `run` and `simulate`. */
export const failOnExit = {
  failOn: repeatable(
    choice(RUN_GATES)('Exit 99 if a member exits by itself (exit), or for every ✗ (failure).'),
  ),
}
