/**
 * The probability that each commit is the culprit, given all steps. Beforehand, all commits are equally likely, and
 * together as likely as no change at all. A commit is affected if it descends from the culprit.
 */
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import { undoneCommits } from './confirm.ts'
import { logEvidence, samplesOf } from './failure-search.ts'
import type { CommitGraph } from './graph.ts'

/** Keeps one verdict from ruling out everything that the others suggest. */
const ERROR_MIN = 1e-9
/**
 * Discounts the evidence of failure counts. The prior favours rates near 0 and 1, so that it would otherwise be
 * overconfident for rates that are close together. To check: BISECTIONS=5000 npm run suite -- test/analysis/bisect/posterior.calibration.test.ts
 */
const RATE_WEIGHT = 0.7

/** What is missing from a total of 1 is the probability that nothing changed. */
export function culpritProbabilities(
  graph: CommitGraph,
  search: Pick<Bisection, 'commits' | 'steps' | 'case' | 'bases'>,
): Map<string, number> {
  const ancestors = new Map(search.steps.map(({ sha }) => [sha, graph.ancestorsOf(sha)]))
  const contains = (sha: string | undefined, culprit: string): boolean =>
    ancestors.get(sha ?? '')?.has(culprit) === true
  const steps = stepsAboutBad(search)
  const samples = samplesOf({ ...search, steps })

  const logLikelihood = (culprit: string): number => {
    const isAffected = ({ sha }: { readonly sha?: string }): boolean => contains(sha, culprit)
    let log = 0
    for (const { sha, verdict, confidence, sameAs } of steps) {
      if (sameAs !== undefined) {
        if (contains(sha, culprit) !== contains(sameAs, culprit)) log += Math.log(ERROR_MIN)
      } else if (
        samples.length === 0 &&
        confidence !== null &&
        (verdict === 'good' || verdict === 'bad')
      ) {
        // A verdict's confidence is about the midpoint. The other end is twice as far, which roughly squares the odds.
        const error = Math.min(0.5, Math.max(ERROR_MIN, (1 - confidence) ** 2))
        log += Math.log(contains(sha, culprit) === (verdict === 'bad') ? 1 - error : error)
      }
    }
    const unaffected = samples.filter((sample) => !isAffected(sample))
    return log + RATE_WEIGHT * (logEvidence(samples.filter(isAffected)) + logEvidence(unaffected))
  }

  const { commits } = search
  const logs = commits.map(({ sha }) => logLikelihood(sha) - Math.log(commits.length))
  const withNoChange = [...logs, logLikelihood('')]
  const largest = withNoChange.reduce((a, b) => Math.max(a, b))
  const total = withNoChange.reduce((sum, log) => sum + Math.exp(log - largest), 0)
  return new Map(
    commits.map(({ sha }, index) => [sha, Math.exp((logs[index] as number) - largest) / total]),
  )
}

/** The steps without the bad commits that a good commit descends from, because their change was undone. */
function stepsAboutBad(search: Pick<Bisection, 'commits' | 'steps' | 'bases'>): BisectionStep[] {
  const undone = [...undoneCommits(search), ...(search.bases ?? []).map(({ sha }) => sha)]
  const kept = search.steps.filter(({ sha, verdict }) => verdict !== 'bad' || !undone.includes(sha))
  // A commit that adds the change again may have the same files as an undone one. The first such commit inherits its runs.
  return kept.map((step) => {
    const { sameAs, ...measured } = step
    if (sameAs === undefined || step.verdict !== 'bad' || !undone.includes(sameAs)) return step
    const heir = kept.find((other) => other.sameAs === sameAs) ?? step
    return heir === step ? measured : { ...step, sameAs: heir.sha }
  })
}
