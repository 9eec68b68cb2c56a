/**
 * Judges the commits of a bisection by how often a conformance case fails. A commit is like one end of the range if its
 * failure rate differs significantly from that of the other end, so a single lucky run decides nothing.
 */
import type { BisectionStep, CaseRuns } from '../../records/bisection.ts'
import { fisherP } from '../../statistics/fisher.ts'
import type { Look } from './decide.ts'

export type CaseEnds = { readonly good: CaseRuns; readonly bad: CaseRuns }
type CaseDecision = Pick<BisectionStep, 'verdict' | 'confidence'>

const UNDECIDED: CaseDecision = { verdict: 'undecided', confidence: null }

/** Whether the case fails more often at BAD than at GOOD. */
export function startsFailing({ good, bad }: CaseEnds): boolean {
  return bad.failed * good.runs > good.failed * bad.runs
}

/** `bad` if the ends differ, in either direction. `good` if both always fail, or if neither has failed by the last look. */
export function decideCaseEnds(ends: CaseEnds, look: Look, isLastLook: boolean): CaseDecision {
  const { good, bad } = ends
  const p = startsFailing(ends) ? fisherP(bad, good) : fisherP(good, bad)
  if (p <= look.level) return { verdict: 'bad', confidence: 1 - (2 * p) / look.share }
  const failed = good.failed + bad.failed
  const areAlike = failed === good.runs + bad.runs || (failed === 0 && isLastLook)
  const hasEvidence = Math.min(good.runs, bad.runs) > look.blocks / 2
  return areAlike && hasEvidence ? { verdict: 'good', confidence: null } : UNDECIDED
}

/** `good` and `bad` name the end that the commit is like, whichever of them fails. */
export function decideCaseCommit(
  commit: CaseRuns,
  ends: CaseEnds,
  look: Look,
  isLastLook: boolean,
): CaseDecision {
  const [failing, passing] = startsFailing(ends)
    ? (['bad', 'good'] as const)
    : (['good', 'bad'] as const)
  // Members that exit hide whether the commit has the failure that is sought.
  if (2 * commit.exited > commit.runs && ends[failing].exited === 0)
    return { verdict: 'skipped', confidence: null }
  const pFailing = fisherP(commit, ends[passing])
  if (pFailing <= look.level) return { verdict: failing, confidence: 1 - pFailing / look.share }
  // A failure that the passing end never had may become significant with more runs.
  if (commit.failed > 0 && ends[passing].failed === 0 && !isLastLook) return UNDECIDED
  const pPassing = fisherP(ends[failing], commit)
  return pPassing <= look.level
    ? { verdict: passing, confidence: 1 - pPassing / look.share }
    : UNDECIDED
}
