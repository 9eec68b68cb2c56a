/** What every sweep must show, whatever it was asked: usable runs of each configuration, and none that failed. */
import { EXIT_CODES } from '../../records/exit-codes.ts'
import type { FailureCount } from '../../records/failures.ts'
import { isCrashKind } from '../failures/failure.ts'
import { type Question, usableRun } from './decide.ts'

export type SweepFacts = {
  /** The names of the configurations that have no usable run. */
  readonly unmeasured?: readonly string[]
  readonly hasUsableRun: boolean
  /** Of the configurations in which the subject failed. */
  readonly failures: readonly FailureCount[]
  /** Whether a trial failed in all its attempts, through the subject's fault or ours. */
  readonly hasLostTrial: boolean
  readonly hasMissedThreshold: boolean
  readonly isInterrupted: boolean
}

export function sweepQuestion(facts: SweepFacts): Required<Omit<Question, 'sentence'>> {
  const { unmeasured = [], hasUsableRun, failures, hasLostTrial, isInterrupted } = facts
  const hasCrash = failures.some(
    ({ exited, shown = [] }) => exited > 0 || shown.some(({ kind }) => isCrashKind(kind)),
  )
  return {
    required: [
      usableRun(hasUsableRun),
      ...unmeasured.map((name) => ({ name: `a usable run of “${name}”`, isPresent: false })),
      { name: 'the rest of the planned runs', isPresent: !hasLostTrial && !isInterrupted },
    ],
    objections: [
      isInterrupted && { mark: 'attention', exitCodes: { always: EXIT_CODES.interrupted } },
      failures.length > 0 && {
        mark: 'bad',
        exitCodes: hasCrash ? { exit: EXIT_CODES.failed } : {},
      },
      hasLostTrial && { mark: 'attention', exitCodes: { always: EXIT_CODES.error } },
      // A sweep that lost trials cannot show that a threshold was missed.
      facts.hasMissedThreshold && {
        mark: 'bad',
        exitCodes: hasLostTrial ? {} : { always: EXIT_CODES.failed },
      },
    ],
  }
}
