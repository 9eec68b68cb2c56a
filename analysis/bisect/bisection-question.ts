/** The question that a bisection answers. Its ✓ means that the culprit is certain. */

import type { Question } from '../judgement/decide.ts'
import { isAmbiguous } from '../judgement/failures/failure.ts'
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import { evidenceFor } from '../records/evidence.ts'
import { EXIT_CODES } from '../records/exit-codes.ts'
import { denying } from '../records/findings/finding.ts'

export function bisectionQuestion(bisection: Bisection): Question {
  const { outcome, culprit } = bisection
  if (outcome !== 'found') {
    const none = outcome === 'interrupted' ? EXIT_CODES.interrupted : EXIT_CODES.inconclusive
    return { evidence: [], exitCodes: () => ({ none }) }
  }
  const isDoubtful = isOnlyProbable(bisection) || stepWithOtherFailure(bisection) !== undefined
  return {
    evidence: [evidenceFor('a culprit', !!culprit)],
    findings: [
      isDoubtful && 'unclear-failure',
      denying(bisection.warnings, 'bisect').length > 0 && 'doubtful-runs',
    ],
  }
}

/** Members that failed in another way may have done other work, or hidden the change. A skipped commit decided nothing. */
export function stepWithOtherFailure({ steps }: Bisection): BisectionStep | undefined {
  return steps.find(({ verdict, otherFailure }) => verdict !== 'skipped' && !!otherFailure)
}

/** Whether the search followed a crash without a stack, which may be another bug in each commit. */
export function isOnlyProbable({ outcome, reason, suspects, sought }: Bisection): boolean {
  const isOver = reason === undefined && outcome !== 'interrupted'
  return isOver && suspects.length > 0 && sought?.some(isAmbiguous) === true
}

/** Whether runs ended before their backlog did. A commit may then only have moved work into or out of the measured time. */
export function hasUnfinishedCosts({ warnings = [] }: Bisection): boolean {
  return warnings.some(({ code }) => code === 'cost-unfinished')
}
