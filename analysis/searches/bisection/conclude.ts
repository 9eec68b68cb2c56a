/** Derives the outcome of a bisection from its steps: one culprit, a range of suspects, or no result. */
import type { Bisection, BisectionCommit, BisectionStep } from '../../records/bisection.ts'
import { type Position, type Standing, standing } from './search.ts'

/** The search state, including the next commit to measure. Requires that GOOD and BAD were found to differ. */
export function standingOf({ commits, steps }: Pick<Bisection, 'commits' | 'steps'>): Standing {
  const positions = new Map<number, Position>()
  for (const { sha, verdict } of steps.slice(1)) {
    const position = verdict === 'good' || verdict === 'bad' ? verdict : 'unknown'
    positions.set(1 + commits.findIndex((commit) => commit.sha === sha), position)
  }
  return standing(commits.length, positions)
}

type Conclusion = Pick<Bisection, 'outcome' | 'culprit' | 'suspects' | 'confidence'>

/** The outcome of a bisection; `interrupted` if its steps are incomplete. */
export function conclude(bisection: Pick<Bisection, 'commits' | 'steps'>): Conclusion {
  const { commits, steps } = bisection
  const [endpointStep] = steps
  if (endpointStep === undefined) return withoutCulprit('interrupted')
  if (endpointStep.verdict === 'good') return withoutCulprit('no-difference')
  if (endpointStep.verdict !== 'bad') return withoutCulprit('undecided')
  const { good, bad, next } = standingOf(bisection)
  if (next !== undefined) return withoutCulprit('interrupted')
  const suspects = commits.slice(good, bad)
  return { ...outcomeOf(suspects), suspects, confidence: confidenceOf(steps) }
}

function withoutCulprit(outcome: Conclusion['outcome']): Conclusion {
  return { outcome, culprit: null, suspects: [], confidence: null }
}

function outcomeOf(suspects: readonly BisectionCommit[]): Pick<Conclusion, 'outcome' | 'culprit'> {
  const [first] = suspects
  const isSingleSuspect = first !== undefined && suspects.length === 1
  return isSingleSuspect
    ? { outcome: 'found', culprit: first }
    : { outcome: 'range', culprit: null }
}

/** One minus the summed error probabilities of all verdicts. That sum bounds the probability that any of them is wrong. */
function confidenceOf(steps: readonly BisectionStep[]): number {
  const errors = steps.map(({ confidence }) => (confidence === null ? 0 : 1 - confidence))
  return Math.max(0, 1 - errors.reduce((sum, error) => sum + error, 0))
}
