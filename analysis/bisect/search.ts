/**
 * Chooses the next commit of a bisection. Position 0 is GOOD and the last position is BAD. The search looks for the two
 * neighbours between which good turns to bad. Commits that cannot be built or decided are skipped, so the result may be a
 * range of several suspects.
 */

export type Position = 'good' | 'bad' | 'unknown'

/** The state of the search. */
export type Standing = {
  /** The last position known to be good, and the first later position known to be bad. */
  readonly good: number
  readonly bad: number
  /** The position to measure next. Undefined when no untested commit is left between `good` and `bad`. */
  readonly next: number | undefined
  /** Maximum number of commits left to measure, if none is inconclusive. */
  readonly stepsLeft: number
}

/** `last` is the position of BAD. `verdicts` holds the results for the commits in between. */
export function standing(last: number, verdicts: ReadonlyMap<number, Position>): Standing {
  const indexesWith = (verdict: Position) =>
    [...verdicts].filter(([, position]) => position === verdict).map(([index]) => index)
  const bad = Math.min(last, ...indexesWith('bad'))
  // Ignore good commits after a bad one: they result from a later change, and the search is for the first change.
  const good = Math.max(0, ...indexesWith('good').filter((index) => index < bad))
  const untested: number[] = []
  for (let index = good + 1; index < bad; index++) if (!verdicts.has(index)) untested.push(index)
  const middle = (good + bad) / 2
  const [next] = untested.toSorted((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
  return { good, bad, next, stepsLeft: Math.ceil(Math.log2(untested.length + 1)) }
}
