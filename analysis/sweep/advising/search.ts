/**
 * The search for the built-in agent's settings. Candidates are tried in order, and the first that meets the goal
 * (`Wish`) is recommended.
 *
 * Each candidate is tested in looks (interim analyses). A few runs reject clearly bad candidates. The others get as
 * many runs as would prove the goal if no false death occurred, and then the maximum number of runs if they meet the
 * goal on average. Only those two looks can accept a candidate, because more looks would accept some by chance.
 */
import type { RunRecord } from '../../records/run-record.ts'
import { type Judged, judge, meetsGoalOnAverage, runsToTell, type Wish } from './wish.ts'

/** The runs before the first analysis: enough to reject a clearly bad candidate. */
const FIRST_LOOK_RUNS = 4
/** The factor by which the number of runs grows from one look to the next. */
const LOOK_GROWTH = 4

export type Candidate = {
  /**
   * Candidates in a family are ordered by decreasing suspicion timeout, so later ones never have fewer false positives.
   * Once one has too many, the rest of its family is skipped.
   */
  readonly family: string
}

/** The next candidate to simulate, or undefined when the search is over. `runs` is the limit per candidate. */
export function nextTrial<T extends Candidate>(
  candidates: readonly T[],
  recordsOf: (candidate: T) => readonly RunRecord[],
  wish: Wish,
  runs: number,
): { readonly candidate: T; readonly runs: number } | undefined {
  const rejectedFamilies = new Set<string>()
  for (const candidate of candidates) {
    if (rejectedFamilies.has(candidate.family)) continue
    const records = recordsOf(candidate)
    if (records.length === 0) return { candidate, runs: Math.min(FIRST_LOOK_RUNS, runs) }
    const judged = judge(records, wish)
    const standing = standingOf(judged)
    const isRejected = standing === 'slow' || standing === 'wrong'
    const requiredRuns = Math.min(runsToTell(wish, hoursOf(records) / records.length), runs)
    if (!isRejected && records.length < requiredRuns) {
      return { candidate, runs: Math.min(LOOK_GROWTH * records.length, requiredRuns) }
    }
    if (standing === 'open' && records.length < runs && meetsGoalOnAverage(judged, wish)) {
      return { candidate, runs }
    }
    if (isAdvised(standing)) return undefined
    const mayMeetFalseDeathGoal = isRejected || judged.deaths?.count === 0
    if (judged.isSeldomWrong === 'no' || !mayMeetFalseDeathGoal)
      rejectedFamilies.add(candidate.family)
  }
  return undefined
}

/** The total duration of the runs, in hours. */
export function hoursOf(records: readonly RunRecord[]): number {
  return records.reduce((sum, { durationS }) => sum + durationS, 0) / 3600
}

/**
 * A candidate's result:
 * - `good`: meets both targets.
 * - `unseen`: fast enough and without false deaths, but simulated too briefly to bound their rate. No other
 *   candidate could do better in the same simulated time.
 * - `slow`: too many crashes are detected late.
 * - `wrong`: too many false deaths.
 * - `open`: inconclusive.
 */
export type Standing = 'good' | 'unseen' | 'slow' | 'wrong' | 'open'

export function isAdvised(standing: Standing): boolean {
  return standing === 'good' || standing === 'unseen'
}

export function standingOf({ isInTime, isSeldomWrong, deaths }: Judged): Standing {
  if (isInTime === 'no') return 'slow'
  if (isSeldomWrong === 'no') return 'wrong'
  if (isInTime === 'open') return 'open'
  if (isSeldomWrong === 'yes') return 'good'
  return deaths?.count === 0 ? 'unseen' : 'open'
}

/** Settings that were tried, with their result. */
export type Tried<P> = {
  readonly point: P
  readonly judged: Judged
  readonly standing: Standing
}

export function triedOf<P extends { readonly records: readonly RunRecord[] }>(
  point: P,
  wish: Wish,
): Tried<P> {
  const judged = judge(point.records, wish)
  return { point, judged, standing: standingOf(judged) }
}

/** The recommended candidate, or undefined if none qualifies. */
export function advised<P>(tried: readonly Tried<P>[]): Tried<P> | undefined {
  return (
    tried.find(({ standing }) => standing === 'good') ??
    tried.find(({ standing }) => standing === 'unseen')
  )
}
