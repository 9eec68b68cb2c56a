/**
 * Decides whether a commit behaves like GOOD or like BAD, the endpoints of the bisection. The commit is measured
 * against GOOD in blocks, and each difference is the logarithm of commit ÷ GOOD in one block.
 *
 * A clear case should need fewer blocks than a close one, so the test has several looks (interim analyses): a few
 * blocks first, and more if those are inconclusive. Repeated testing raises the chance of a false result, so every look
 * at every commit gets only a share of the allowed error rate (Bonferroni). Intervals use Student's t.
 */
import { mean, sampleStandardDeviation } from 'simple-statistics'
import { studentTQuantile, studentTWithin } from '../statistics/student-t.ts'

/** The allowed probability that any verdict in a whole bisection is wrong. */
export const BISECTION_ALPHA = 0.05

/** An interim analysis in the sequential test of a commit. */
export type Look = {
  /** Blocks measured by this point. */
  readonly blocks: number
  /** Significance level of this analysis. */
  readonly level: number
  /** This analysis's share of the commit's error budget. */
  readonly share: number
}

export type Decision = {
  readonly verdict: 'moved' | 'not-moved' | 'undecided'
  /** Mean of the differences, and its interval at this look. */
  readonly estimate: number
  readonly interval: readonly [number, number]
  /** Confidence in the verdict, corrected for all interim analyses; 0 while undecided. */
  readonly confidence: number
}

/** The block count at each interim analysis. It doubles after each inconclusive result. */
export function lookSchedule(first: number, maxBlocks: number): number[] {
  const looks: number[] = []
  for (let blocks = first; blocks < maxBlocks; blocks *= 2) looks.push(blocks)
  return [...looks, maxBlocks]
}

/**
 * Divides the error budget of a bisection among its interim analyses. Each halving measures one commit; BAD
 * counts twice because its test is two-sided. Later analyses get a larger share because they decide the hard
 * cases.
 */
export function planLooks(commits: number, schedule: readonly number[]): Look[] {
  const tests = 2 + Math.ceil(Math.log2(Math.max(1, commits)))
  const totalBlocks = schedule.reduce((sum, blocks) => sum + blocks, 0)
  return schedule.map((blocks) => {
    const share = blocks / totalBlocks
    return { blocks, share, level: (BISECTION_ALPHA / tests) * share }
  })
}

/**
 * Tests whether BAD differs from GOOD by at least `margin` (a log ratio). Other commits are compared with the
 * midpoint of the two, so `moved` also requires BAD to be significantly beyond that midpoint.
 */
export function decideEnds(differences: readonly number[], margin: number, look: Look): Decision {
  const { estimate, interval, errorOf } = spreadOf(differences, look)
  const distance = Math.abs(estimate)
  const [low, high] = interval
  const nearest = Math.min(Math.abs(low), Math.abs(high))
  const confidence = (clearance: number) => Math.max(0, 1 - 2 * errorOf(clearance))
  if (low * high > 0 && distance >= margin && nearest > distance / 2) {
    return { verdict: 'moved', estimate, interval, confidence: confidence(distance / 2) }
  }
  if (-margin < low && high < margin) {
    return { verdict: 'not-moved', estimate, interval, confidence: confidence(margin - distance) }
  }
  return { verdict: 'undecided', estimate, interval, confidence: 0 }
}

/** Tests whether a commit is beyond the midpoint between GOOD and BAD. `distance` is the log ratio of BAD to GOOD. */
export function decideCommit(
  differences: readonly number[],
  distance: number,
  look: Look,
): Decision {
  const { estimate, interval, errorOf } = spreadOf(differences, look)
  const middle = distance / 2
  const [low, high] = interval
  const isBeyond = distance > 0 ? low > middle : high < middle
  const isBefore = distance > 0 ? high < middle : low > middle
  if (!isBeyond && !isBefore) return { verdict: 'undecided', estimate, interval, confidence: 0 }
  const confidence = 1 - errorOf(Math.abs(estimate - middle))
  return { verdict: isBeyond ? 'moved' : 'not-moved', estimate, interval, confidence }
}

type SpreadOfBlocks = {
  readonly estimate: number
  /** Each end is a one-sided bound at the look's significance level. */
  readonly interval: readonly [number, number]
  /** The one-sided probability of an estimate being off by at least `distance`, corrected for all looks. */
  readonly errorOf: (distance: number) => number
}

function spreadOf(differences: readonly number[], { level, share }: Look): SpreadOfBlocks {
  if (differences.length < 2) {
    const interval = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY] as const
    return { estimate: differences[0] ?? 0, interval, errorOf: () => 1 }
  }
  const degrees = differences.length - 1
  const estimate = mean([...differences])
  const error = sampleStandardDeviation([...differences]) / Math.sqrt(differences.length)
  const halfWidth = error === 0 ? 0 : studentTQuantile(1 - 2 * level, degrees) * error
  return {
    estimate,
    interval: [estimate - halfWidth, estimate + halfWidth],
    errorOf: (distance) =>
      error === 0 ? 0 : Math.min(1, (1 - studentTWithin(distance / error, degrees)) / 2 / share),
  }
}
