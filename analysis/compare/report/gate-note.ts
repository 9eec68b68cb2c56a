/** The note on a comparison whose exit code does not follow from its mark. */

import { exitCodeUnder } from '../../judgement/decide.ts'
import type { Comparison } from '../../records/comparison.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'
import { ruleOnStored } from '../judgement/former-comparison.ts'

/** Says why the exit code is 0 where a pipeline's author may expect a failure, or 1 although nothing was found. */
export function gateNote(
  comparison: Comparison,
  failOn: readonly string[],
  isResumed: boolean,
): string | undefined {
  const decision = comparison.decision ?? ruleOnStored(comparison)
  const exitCode = exitCodeUnder(decision, failOn)
  if (exitCode === EXIT_CODES.error && comparison.rttPreventedBy === 'machine')
    return 'The gate fails, because this machine prevented the timing. --primary cpu.perAgent gates on CPU use alone.'
  if (decision.mark === 'good' || exitCode !== EXIT_CODES.passed) return undefined
  const isWorse = exitCodeUnder(decision, ['any-regression']) === EXIT_CODES.failed
  const isOpen = exitCodeUnder(decision, ['inconclusive']) !== EXIT_CODES.passed
  if (failOn.length === 0) {
    return isResumed && (isWorse || isOpen)
      ? 'The gate is off, so the exit code is 0: --resume does not restore --fail-on. If you had passed it, repeat it.'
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
