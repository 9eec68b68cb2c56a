/** Derives the outcome of a bisection from its steps: one culprit, a range of suspects, or no result. */
import { isAmbiguous } from '../judgement/failures/failure.ts'
import type { Bisection, BisectionCommit } from '../records/bisection.ts'
import { certaintyOfUndoing, nextToConfirm } from './confirm.ts'
import { BISECTION_ALPHA } from './decide.ts'
import { CommitGraph, GOOD } from './graph.ts'
import { type Location, locate } from './locate.ts'
import { culpritProbabilities } from './posterior.ts'

/** The model does not justify more. */
const CONFIDENCE_MAX = 0.999

type Search = Pick<Bisection, 'commits' | 'steps' | 'bases' | 'case' | 'sought' | 'reverts'>
type Conclusion = Pick<Bisection, 'outcome' | 'culprit' | 'suspects' | 'confidence' | 'oldBase'>

/** The search state, including the next commit to measure. Requires that GOOD and BAD were found to differ. */
export function locationOf(search: Search): Location {
  const location = halve(search)
  if (location.next !== undefined || location.badBase !== undefined) return location
  const next = nextToConfirm(location.suspects, search)
  return next === undefined ? location : { ...location, next, stepsLeft: 1 }
}

/** The state of the halving alone, without the commits that confirm its result. */
export function halve(search: Search): Location {
  const { commits, steps, reverts, sought } = search
  const followsLastChange = reverts !== undefined || sought?.some(isAmbiguous) === true
  return locate(new CommitGraph(search), commits.at(-1)?.sha ?? GOOD, steps, followsLastChange)
}

/** The outcome of a bisection; `interrupted` if its steps are incomplete. */
export function conclude(search: Search): Conclusion {
  const [endpointStep] = search.steps
  if (endpointStep === undefined) return withoutCulprit('interrupted')
  if (endpointStep.verdict === 'good') return withoutCulprit('no-difference')
  if (endpointStep.verdict !== 'bad') return withoutCulprit('undecided')
  const location = locationOf(search)
  if (location.next !== undefined) return withoutCulprit('interrupted')
  const graph = new CommitGraph(search)
  const { base, shas: line } = graph.lineTo(endpointStep.sha, GOOD)
  // Without a good commit on BAD's line, the difference may come from the commits that only GOOD has.
  if (!location.isEnclosed && ![base, ...line].some((sha) => isGood(search, sha)))
    return { ...withoutCulprit('undecided'), ...(base && { oldBase: base }) }

  const probabilities = culpritProbabilities(graph, search)
  const shas = new Set(
    location.suspects.filter((sha) => location.badBase || !isUnchanged(graph, search, sha)),
  )
  let confidence = [...shas].reduce((sum, sha) => sum + (probabilities.get(sha) ?? 0), 0)
  // If the runs leave too much doubt, the next most probable commits become suspects too.
  for (const [sha, probability] of [...probabilities].sort((a, b) => b[1] - a[1])) {
    if (confidence >= 1 - BISECTION_ALPHA) break
    if (!shas.has(sha)) confidence += probability
    shas.add(sha)
  }
  confidence *= certaintyOfUndoing(search)
  if (confidence < 1 - BISECTION_ALPHA) return withoutCulprit('undecided')
  const suspects = search.commits
    .filter(({ sha }) => shas.has(sha))
    .map(({ sha, subject }): BisectionCommit => ({ sha, subject }))
  const [first] = suspects
  const hasGoodParents = graph.parentsOf(first?.sha ?? '').every((sha) => isGood(search, sha))
  const culprit = (suspects.length === 1 && hasGoodParents && first) || null
  return {
    outcome: culprit ? 'found' : 'range',
    culprit,
    suspects,
    confidence: Math.min(CONFIDENCE_MAX, confidence),
    ...(location.badBase && { oldBase: location.badBase }),
  }
}

function withoutCulprit(outcome: Conclusion['outcome']): Conclusion {
  return { outcome, culprit: null, suspects: [], confidence: null }
}

/** Whether the commit has the same files as one of its parents. */
function isUnchanged(graph: CommitGraph, { steps }: Search, sha: string): boolean {
  const original = (one: string): string =>
    graph.nameOf(steps.find((step) => step.sha === one)?.sameAs ?? one)
  return graph.parentsOf(sha).some((parent) => original(parent) === original(sha))
}

function isGood({ steps }: Search, sha: string | undefined): boolean {
  return sha === GOOD || steps.some((step) => step.sha === sha && step.verdict === 'good')
}
