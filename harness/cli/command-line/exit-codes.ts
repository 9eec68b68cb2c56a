/** The one place that sets the exit code of a command that did not throw. */

import { exitCodeUnder } from '../../../analysis/judgement/decide.ts'
import type { Decision } from '../../../analysis/records/decision.ts'
import { EXIT_CODES } from '../../../analysis/records/exit-codes.ts'

/** `failOn` are the values of `--fail-on`. An interruption takes precedence over every verdict. */
export function exitWith(
  decision: Pick<Decision, 'exitCodes'>,
  failOn: readonly string[] = [],
  isInterrupted = false,
): void {
  process.exitCode = isInterrupted ? EXIT_CODES.interrupted : exitCodeUnder(decision, failOn)
}

/** For a command whose result makes no claim, and so has no decision of its own. */
export function exitAfter({ hasFailed = false, isInterrupted = false }): void {
  const none = hasFailed ? EXIT_CODES.error : EXIT_CODES.passed
  exitWith({ exitCodes: { none } }, [], isInterrupted)
}
