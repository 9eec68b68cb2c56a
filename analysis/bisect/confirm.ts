/**
 * Halving finds a commit at which good turns to bad, but that change may have been undone, and BAD may have it from a later
 * commit. Some commits after the suspects are therefore measured too. If one of them is good, the search goes on after it.
 */
import { isAmbiguous } from '../judgement/failures/failure.ts'
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import { samplesOf, startsFailing } from './failure-search.ts'
import { CommitGraph, GOOD } from './graph.ts'

type Search = Pick<Bisection, 'commits' | 'steps' | 'bases' | 'case' | 'sought' | 'reverts'>

/**
 * Of the commits between the suspects and BAD, no stretch of this share is left unmeasured. Crashes without a stack get
 * the finer one, because different bugs then look alike.
 */
const UNMEASURED_SHARE = { usual: 1 / 3, withoutStack: 1 / 4 }

/** An assumption: one change in twenty that a bisection finds was undone and made again. */
const UNDOING_PRIOR = 0.05

/** The commits on the way from the newest of the suspects to BAD, without these two, oldest first. */
export function commitsAfter(suspects: readonly string[], search: Search): readonly string[] {
  const newest = search.commits.findLast(({ sha }) => suspects.includes(sha))
  if (newest === undefined) return []
  const bad = search.commits.at(-1)?.sha ?? GOOD
  return new CommitGraph(search).lineTo(bad, newest.sha).shas.slice(0, -1)
}

/** A commit that reverts lines of a suspect; else BAD's parent; else the middle of the longest unmeasured stretch. */
export function nextToConfirm(suspects: readonly string[], search: Search): string | undefined {
  const { reverts } = search
  const lacksStack = startsCrashingWithoutStack(search)
  if (reverts === undefined && !lacksStack) return undefined
  const later = commitsAfter(suspects, search)
  const isUnmeasured = (sha: string): boolean => stepAt(sha, search) === undefined
  const isJudged = (sha: string): boolean =>
    /^(?:good|bad)$/.test(stepAt(sha, search)?.verdict ?? '')
  // A commit that was skipped or stayed undecided shows nothing, so its neighbour stands in for it.
  const standIn = (line: readonly string[]): string | undefined =>
    line.find((sha) => isUnmeasured(sha) || isJudged(sha))
  const afterReverts = suspects
    .flatMap((sha) => reverts?.[sha] ?? [])
    .filter((sha) => later.includes(sha))
    .map((sha) => later.slice(later.indexOf(sha)))
  const likely = reverts === undefined ? [] : [...afterReverts, later.toReversed()].map(standIn)
  const first = likely.find((sha) => sha !== undefined && isUnmeasured(sha))
  if (first !== undefined) return first

  const stretches: string[][] = [[]]
  for (const sha of later) {
    if (isUnmeasured(sha)) stretches.at(-1)?.push(sha)
    else if (isJudged(sha)) stretches.push([])
  }
  const [longest = []] = stretches.toSorted((a, b) => b.length - a.length)
  const lengthMin = lacksStack
    ? Math.floor(UNMEASURED_SHARE.withoutStack * later.length)
    : Math.max(2, Math.ceil(UNMEASURED_SHARE.usual * later.length))
  return longest.length < lengthMin ? undefined : longest[longest.length >> 1]
}

/** The bad commits from which a good one descends. They show an earlier change, which was undone. */
export function undoneCommits(search: Pick<Search, 'commits' | 'steps' | 'bases'>): string[] {
  const graph = new CommitGraph(search)
  const ancestries = search.steps.flatMap(({ sha, verdict }) =>
    verdict === 'good' ? [graph.ancestorsOf(sha)] : [],
  )
  return search.steps
    .filter(({ sha, verdict }) => verdict === 'bad' && ancestries.some((all) => all.has(sha)))
    .map(({ sha }) => sha)
}

/**
 * The probability that a change was really undone, if the steps say so; otherwise 1. The alternative is that the good
 * verdicts after a bad one are all wrong, and then the commit after them would be blamed although it is innocent.
 */
export function certaintyOfUndoing(search: Search): number {
  const undone = search.reverts === undefined ? [] : undoneCommits(search)
  const graph = new CommitGraph(search)
  const ownUndone = undone.filter((sha) => search.commits.some((commit) => commit.sha === sha))
  const isMetric = samplesOf(search).length === 0
  const errors = new Map<string, number>()
  for (const { sha, sameAs = sha, verdict, confidence } of search.steps) {
    const ancestors = verdict === 'good' ? graph.ancestorsOf(sha) : undefined
    // A metric's confidence is about the midpoint, as in posterior.ts. Commits with the same files share one verdict.
    if (ownUndone.some((one) => ancestors?.has(one)))
      errors.set(sameAs, (1 - (confidence ?? 1)) ** (isMetric ? 2 : 1))
  }
  if (errors.size === 0) return 1
  const allWrong = [...errors.values()].reduce((product, error) => product * error, 1)
  return UNDOING_PRIOR / (UNDOING_PRIOR + allWrong)
}

function startsCrashingWithoutStack(search: Search): boolean {
  if (!search.sought?.some(isAmbiguous)) return false
  const samples = samplesOf(search)
  const [good, bad] = ['good', 'bad'].map((end) => samples.find(({ verdict }) => verdict === end))
  return good !== undefined && bad !== undefined && startsFailing({ good, bad })
}

function stepAt(sha: string, { steps }: Search): BisectionStep | undefined {
  return steps.find((step) => step.sha === sha)
}
