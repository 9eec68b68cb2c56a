/**
 * Searches a commit graph. It halves one line from GOOD to BAD, and if that ends at a merge, descends into the merged
 * branch. No commit is assumed to be good because GOOD descends from it: an old branch may behave like BAD only because
 * it lacks a later change.
 */
import type { BisectionStep } from '../records/bisection.ts'
import { type CommitGraph, GOOD } from './graph.ts'
import { type Position, standing } from './search.ts'

export type Location = {
  /** The commit to measure next. Undefined when the search is over. */
  readonly next?: string
  /** Commits left to measure on the current line, if none is inconclusive. */
  readonly stepsLeft: number
  readonly suspects: readonly string[]
  /** Whether the suspects lie between a good commit and a bad one, and no branch among them began bad. */
  readonly isEnclosed: boolean
  /** A commit where a branch began, and which is like BAD itself. */
  readonly badBase?: string
}

type Positions = ReadonlyMap<string, Position>

/** If good turns to bad more than once on a line, it follows the first of these changes unless `followsLastChange`. */
export function locate(
  graph: CommitGraph,
  bad: string,
  steps: readonly BisectionStep[],
  followsLastChange = false,
): Location {
  const positions = new Map<string, Position>([[GOOD, 'good']])
  for (const { sha, verdict } of steps)
    positions.set(sha, verdict === 'good' || verdict === 'bad' ? verdict : 'unknown')
  return locateOnBranch(graph, positions.set(bad, 'bad'), bad, GOOD, followsLastChange)
}

/** Searches the commits that `tip` has and `other` lacks. */
function locateOnBranch(
  graph: CommitGraph,
  positions: Positions,
  tip: string,
  other: string,
  followsLastChange: boolean,
): Location {
  const { base, shas } = graph.lineTo(tip, other)
  const measure = (next: string): Location => ({
    next,
    stepsLeft: 1,
    suspects: shas,
    isEnclosed: false,
  })
  if (!positions.has(tip)) return measure(tip)
  if (positions.get(tip) === 'good') return { stepsLeft: 0, suspects: [], isEnclosed: false }
  const from = followsLastChange ? shas.findLastIndex((sha) => positions.get(sha) === 'good') : 0
  const known = shas.flatMap((sha, index) => {
    const position = positions.get(sha)
    return position && index >= from ? [[index + 1, position] as const] : []
  })
  // The line ends in the merge that follows it, in case the tip cannot be judged.
  const { good, bad, next, stepsLeft } = standing(
    shas.length + (positions.get(tip) === 'bad' ? 0 : 1),
    new Map(known),
  )
  const window = shas.slice(good, bad)
  const nextSha = next && shas[next - 1]
  if (nextSha) return { next: nextSha, stepsLeft, suspects: window, isEnclosed: false }
  const before = shas[good - 1] ?? base
  if (before !== undefined && !positions.has(before)) return measure(before)
  const start = before === undefined ? undefined : positions.get(before)
  if (before !== undefined && start === 'bad')
    return {
      stepsLeft: 0,
      suspects: graph.branchOf(tip, other),
      isEnclosed: false,
      badBase: before,
    }
  const suspects = [...window]
  let badBase: string | undefined
  for (const [index, sha] of window.entries()) {
    const previous = window[index - 1] ?? before ?? GOOD
    for (const parent of graph.parentsOf(sha).filter((one) => one !== previous)) {
      const merged = locateOnBranch(graph, positions, parent, previous, followsLastChange)
      if (merged.next !== undefined || merged.isEnclosed) return merged
      suspects.push(...merged.suspects)
      badBase ??= merged.badBase
    }
  }
  const isEnclosed = start === 'good' && bad <= shas.length && !badBase
  return { stepsLeft: 0, suspects, isEnclosed, ...(badBase && { badBase }) }
}
