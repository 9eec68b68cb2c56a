/**
 * Guards a search for a crash without a stack. Different bugs then look alike, so the first commit that crashes may have
 * a bug that was fixed later, and not BAD's. Some commits after it are therefore tested too. If one of them is good,
 * the crashes before it were another bug's, and the search goes on after it.
 */
import { isAmbiguous } from '../../judgement/failures/failure.ts'
import type { Bisection, BisectionStep } from '../../records/bisection.ts'
import { samplesOf, startsFailing } from './failure-search.ts'
import { CommitGraph, GOOD } from './graph.ts'

type Search = Pick<Bisection, 'commits' | 'steps' | 'bases' | 'case' | 'sought'>

/** Of the commits between the culprit and BAD, no stretch of this share is left untested. */
const UNTESTED_SHARE = 0.25

/** The steps without those that have shown an earlier bug. */
export function stepsAboutBad(search: Search): BisectionStep[] {
  const line = lineToConfirm(search)
  const lastGood = line.findLastIndex((sha) => verdictAt(sha, search) === 'good')
  const earlier = line.slice(0, Math.max(0, lastGood))
  return search.steps.filter(({ sha, verdict }) => verdict !== 'bad' || !earlier.includes(sha))
}

/** The middle of the longest untested stretch after the first bad commit. `search` has only the steps about BAD. */
export function nextToConfirm(search: Search): string | undefined {
  const line = lineToConfirm(search)
  const later = line.slice(line.findIndex((sha) => verdictAt(sha, search) === 'bad') + 1, -1)
  const stretches: string[][] = [[]]
  for (const sha of later) {
    if (verdictAt(sha, search) === undefined) stretches.at(-1)?.push(sha)
    else stretches.push([])
  }
  const [longest = []] = stretches.toSorted((a, b) => b.length - a.length)
  const isShort = longest.length < Math.floor(UNTESTED_SHARE * later.length)
  return isShort ? undefined : longest[longest.length >> 1]
}

/** The commits from GOOD to BAD. Empty unless BAD has a crash without a stack. */
function lineToConfirm(search: Search): readonly string[] {
  if (!search.sought?.some(isAmbiguous)) return []
  const samples = samplesOf(search)
  const [good, bad] = ['good', 'bad'].map((end) => samples.find(({ verdict }) => verdict === end))
  if (!good || !bad || !startsFailing({ good, bad })) return []
  return new CommitGraph(search).lineTo(search.commits.at(-1)?.sha ?? GOOD, GOOD).shas
}

function verdictAt(sha: string, { steps }: Search): BisectionStep['verdict'] | undefined {
  return steps.find((step) => step.sha === sha)?.verdict
}
