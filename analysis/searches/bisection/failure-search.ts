/**
 * Judges a commit when BAD's runs fail (a member crashes or the cluster does not converge), and the bisection searches
 * for the first commit that fails in the same way.
 */

import { blamedSide, type FailureCounts, isSuspected } from '../../metrics/comparison/blame.ts'
import { failureName } from '../../metrics/run-failures.ts'
import type { BisectionStep } from '../../records/bisection.ts'
import type { FailureCount } from '../../records/failures.ts'
import { fisherP } from '../../statistics/fisher.ts'

/** The allowed probability of judging a commit good although it fails as often as BAD. */
const ALPHA = 0.01

/** BAD's failure counts if the bisection searches for a failure; undefined if it searches for a change in a metric. */
export function soughtFailure(steps: readonly BisectionStep[]): FailureCount | undefined {
  const failures = steps[0]?.failures
  return failures?.blamed === 'candidate' ? failures.candidate : undefined
}

/**
 * `counts` holds the failures of GOOD (`base`) and the commit (`candidate`), and `targetFailure` those of BAD. A commit
 * that fails differently from BAD cannot be judged, and is skipped.
 */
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
