/**
 * How far the candidate lies from the base, with an interval. Values come in on the scale on which they are
 * compared (mostly as logarithms), one for each run.
 *
 * Runs of the same block are paired: the interval is Student's t over their differences, and p comes from
 * flipping their signs, which assumes nothing about how the noise is distributed. Runs that are not paired
 * are compared by Welch's t test, which allows either side a noise of its own. Sources: Student, *The
 * probable error of a mean*, Biometrika 6 (1908); B. L. Welch, *The generalization of “Student's” problem*,
 * Biometrika 34 (1947).
 */
import { mean, sampleVariance } from 'simple-statistics'
import { signFlipTest } from './sign-flip.ts'
import { studentTQuantile, studentTWithin } from './student-t.ts'
import { weightedMean } from './weighted-mean.ts'

export type Effect = {
  /** Pairs, or runs of the side that has fewer. */
  readonly count: number
  readonly estimate: number
  /** Null where there is a single value. */
  readonly interval: readonly [number, number] | null
  readonly p: number | null
  readonly test: 'sign-flip' | 'sign-flip-sampled' | 'welch'
  /**
   * How far from the true change the interval would reach with so many blocks, at most, in four of five
   * measurements.
   */
  readonly reachOf: (blocks: number) => number
}

/** Standard normal quantile of 80 %: how often the advice on the number of blocks should be enough. */
const POWER_Z = 0.8416

/** Undefined where there is no pair. Weights must not depend on the sign of their difference. */
export function pairedEffect(
  differences: readonly number[],
  alpha: number,
  seed: number,
  weights: readonly number[] = [],
): Effect | undefined {
  const weighted = differences.map((difference, index) => difference * (weights[index] ?? 1))
  const flips = signFlipTest(weighted, seed)
  if (flips === undefined) return undefined
  const count = differences.length
  const { mean: estimate, error, degrees } = weightedMean(differences, weights)
  const deviation = error * Math.sqrt(count)
  return {
    count,
    estimate,
    interval: count < 2 ? null : around(estimate, error, degrees, alpha),
    p: flips.p,
    test: flips.sampled ? 'sign-flip-sampled' : 'sign-flip',
    reachOf(blocks) {
      // Further blocks are taken to be as uneven in weight as these.
      const later = Math.max(1, Math.floor((blocks * (degrees + 1)) / Math.max(2, count)) - 1)
      return (deviation * (studentTQuantile(1 - alpha, later) + POWER_Z)) / Math.sqrt(blocks)
    },
  }
}

/** Undefined where a side has no value. */
export function welchEffect(
  base: readonly number[],
  candidate: readonly number[],
  alpha: number,
): Effect | undefined {
  if (base.length === 0 || candidate.length === 0) return undefined
  const estimate = mean([...candidate]) - mean([...base])
  const [a, b] = [deviationOf(base) ** 2, deviationOf(candidate) ** 2]
  const [errorA, errorB] = [a / base.length, b / candidate.length]
  const error = Math.sqrt(errorA + errorB)
  const degrees = welchDegrees(errorA, base.length, errorB, candidate.length)
  const known = base.length > 1 && candidate.length > 1
  return {
    count: Math.min(base.length, candidate.length),
    estimate,
    interval: known ? around(estimate, error, degrees, alpha) : null,
    p: known ? welchP(estimate, error, degrees, base.length, candidate.length) : null,
    test: 'welch',
    reachOf: (runs) =>
      Math.sqrt((a + b) / runs) * (studentTQuantile(1 - alpha, 2 * runs - 2) + POWER_Z),
  }
}

/**
 * The interval for an event that was never seen on either side. All differences are zero then, and the usual
 * interval would have no width, as if it were certain that the event never happens. What is known is that its
 * rate lies below −ln(α/2) ÷ n after n chances to see it. For α = 10 % this is the rule of three: below 3 ÷
 * n. `exposurePerBlock` is how many chances a block has.
 */
export function unseenEffect(
  effect: Effect,
  exposurePerBlock: number | null,
  alpha: number,
): Effect {
  if (exposurePerBlock === null || effect.count < 2) return { ...effect, interval: null }
  const reachOf = (blocks: number) => -Math.log(alpha / 2) / (exposurePerBlock * blocks)
  const half = reachOf(effect.count)
  return { ...effect, interval: [-half, half], reachOf }
}

/** Satterthwaite's degrees of freedom, rounded down to whole ones: that can only make intervals wider. */
function welchDegrees(errorA: number, countA: number, errorB: number, countB: number): number {
  if (errorA + errorB === 0) return countA + countB - 2
  const degrees = (errorA + errorB) ** 2 / (errorA ** 2 / (countA - 1) + errorB ** 2 / (countB - 1))
  return Math.max(1, Math.floor(degrees + 1e-9))
}

/**
 * Where all runs of a side have the same value there is no noise to divide by. Then p is that of a
 * permutation test: how likely it is that chance deals all runs out into two such groups.
 */
function welchP(
  estimate: number,
  error: number,
  degrees: number,
  countA: number,
  countB: number,
): number {
  if (estimate === 0) return 1
  if (error > 0) return 1 - studentTWithin(Math.abs(estimate) / error, degrees)
  let piles = 1
  for (let each = 1; each <= countA; each += 1) piles *= (countB + each) / each
  return Math.min(1, 2 / piles)
}

function around(
  estimate: number,
  error: number,
  degrees: number,
  alpha: number,
): readonly [number, number] {
  const half = error === 0 ? 0 : error * studentTQuantile(1 - alpha, degrees)
  return [estimate - half, estimate + half]
}

function deviationOf(values: readonly number[]): number {
  return values.length < 2 ? 0 : Math.sqrt(sampleVariance([...values]))
}
