/** Judges a commit when the search is for the first one that crashes or breaks the cluster, as BAD does. */

import { blamedSide, type FailureCounts, isSuspected } from '../../metrics/comparison/blame.ts'
import { failureName } from '../../metrics/run-failures.ts'
import type { BisectionStep } from '../../records/bisection.ts'
import type { FailureCount } from '../../records/failures.ts'
import { fisherP } from '../../statistics/fisher.ts'

/** The chance of calling a commit good that fails as often as BAD. */
const ALPHA = 0.01

/** BAD's failures, if they are what the bisection searches for. */
export function soughtFailure(steps: readonly BisectionStep[]): FailureCount | undefined {
  const failures = steps[0]?.failures
  return failures?.blamed === 'candidate' ? failures.candidate : undefined
}

/** `counts` are those of GOOD and the commit. A commit that fails in another way than BAD cannot be judged. */
export function decideByFailures(
  counts: FailureCounts,
  targetFailure: FailureCount,
  isLastLook: boolean,
): Pick<BisectionStep, 'verdict' | 'confidence'> {
  const { base, candidate } = counts
  if (blamedSide(counts) === 'candidate') {
    return failureName(candidate) === failureName(targetFailure)
      ? { verdict: 'bad', confidence: 1 - fisherP(candidate, base) }
      : { verdict: 'skipped', confidence: null }
  }
  const p = fisherP(targetFailure, candidate)
  const isRare = candidate.failed / candidate.runs < targetFailure.failed / targetFailure.runs / 2
  return p <= ALPHA && isRare && (isLastLook || !isSuspected(counts))
    ? { verdict: 'good', confidence: 1 - p }
    : { verdict: 'undecided', confidence: null }
}
