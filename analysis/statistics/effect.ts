/**
 * Estimates the difference between candidate and base, with a confidence interval. The input is one value per run, on
 * the scale used for the comparison (usually logarithmic).
 *
 * Runs of the same block are paired. Their interval is Student's t over the differences, and p comes from the sign-flip
 * test, which assumes nothing about the distribution of the noise. Unpaired runs are compared with Welch's t test,
 * which allows the sides to have different variances. Sources: Student, *The
 * probable error of a mean*, Biometrika 6 (1908); B. L. Welch, *The generalization of “Student's” problem*,
 * Biometrika 34 (1947).
 */
import { mean, sampleVariance } from 'simple-statistics'
import { signFlipTest } from './sign-flip.ts'
import { studentTQuantile, studentTWithin } from './student-t.ts'
import { weightedMean } from './weighted-mean.ts'

export type Effect = {
  /** The number of pairs, or of runs on the smaller side. */
  readonly count: number
  readonly estimate: number
  /** Null if there is only one value. */
  readonly interval: readonly [number, number] | null
  readonly p: number | null
  readonly test: 'sign-flip' | 'sign-flip-sampled' | 'welch' | 'rank-sum' | 'percentile'
  /**
   * Returns an upper bound, which holds 80 % of the time, on the distance between the true change and the end of the
   * confidence interval after this many blocks.
   */
  readonly reachOf: (blocks: number) => number
}

/** The standard normal quantile for 80 % power: the advised number of blocks should suffice that often. */
const POWER_Z = 0.8416
/** A recording that is worth one value still shows roughly how far it wanders. */
export const RECORDING_DEGREES = 2

/** Returns undefined if there are no pairs. A weight must not depend on the sign of its difference. */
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
    interval: count < 2 ? null : intervalAround(estimate, error, degrees, alpha),
    p: flips.p,
    test: flips.sampled ? 'sign-flip-sampled' : 'sign-flip',
    reachOf(blocks) {
      // Assumes that further blocks have weights as uneven as these.
      const futureDegrees = Math.max(
        1,
        Math.floor((blocks * (degrees + 1)) / Math.max(2, count)) - 1,
      )
      return (
        (deviation * (studentTQuantile(1 - alpha, futureDegrees) + POWER_Z)) / Math.sqrt(blocks)
      )
    },
  }
}

type WelchOptions = {
  /** How many independent values a side is worth. By default, that is all of them. */
  readonly countOf?: (values: readonly number[]) => number
  /** The standard deviation to assume if neither side varies, because its values were rounded. */
  readonly roundingError?: number
}

/** Returns undefined if either side has no values. */
export function welchEffect(
  base: readonly number[],
  candidate: readonly number[],
  alpha: number,
  { countOf = (values) => values.length, roundingError }: WelchOptions = {},
): Effect | undefined {
  if (base.length === 0 || candidate.length === 0) return undefined
  const estimate = mean([...candidate]) - mean([...base])
  const isConstant = [base, candidate].every((values) => values.every((one) => one === values[0]))
  const assumed = isConstant ? roundingError : undefined
  const [a, b] = [(assumed ?? deviationOf(base)) ** 2, (assumed ?? deviationOf(candidate)) ** 2]
  const [countA, countB] = [countOf(base), countOf(candidate)]
  const [errorA, errorB] = [a / countA, b / countB]
  const error = Math.sqrt(errorA + errorB)
  const degrees =
    Math.min(countA, countB) === 1
      ? RECORDING_DEGREES
      : welchDegrees(errorA, countA, errorB, countB)
  const hasVariance = base.length > 1 && candidate.length > 1
  return {
    count: Math.min(base.length, candidate.length),
    estimate,
    interval: hasVariance ? intervalAround(estimate, error, degrees, alpha) : null,
    p: hasVariance ? welchP(estimate, error, degrees, base.length, candidate.length) : null,
    test: 'welch',
    reachOf: (runs) =>
      Math.sqrt((a + b) / runs) * (studentTQuantile(1 - alpha, 2 * runs - 2) + POWER_Z),
  }
}

/**
 * The interval for an event that never occurred on either side. All differences are then zero, and the usual interval
 * would have no width, as if the event were known to be impossible. In fact, n opportunities without an event only bound
 * its rate below −ln(α/2) ÷ n. For α = 10 % this is the rule of three, 3 ÷ n. `exposurePerBlock` is the number of
 * opportunities in one block.
 */
export function unseenEffect(
  effect: Effect,
  exposurePerBlock: number | null,
  alpha: number,
): Effect {
  if (exposurePerBlock === null || effect.count < 2) return { ...effect, interval: null }
  const reachOf = (blocks: number) => -Math.log(alpha / 2) / (exposurePerBlock * blocks)
  const halfWidth = reachOf(effect.count)
  return { ...effect, interval: [-halfWidth, halfWidth], reachOf }
}

/** Satterthwaite's degrees of freedom, rounded down to an integer, which can only widen the interval. */
function welchDegrees(errorA: number, countA: number, errorB: number, countB: number): number {
  if (errorA + errorB === 0) return countA + countB - 2
  const degrees = (errorA + errorB) ** 2 / (errorA ** 2 / (countA - 1) + errorB ** 2 / (countB - 1))
  return Math.max(1, Math.floor(degrees + 1e-9))
}

/**
 * If all runs of each side have the same value, the standard error is zero. The p-value is then that of a permutation
 * test: the probability that a random assignment of the runs separates them into exactly these two groups.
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
  let assignments = 1
  for (let each = 1; each <= countA; each += 1) assignments *= (countB + each) / each
  return Math.min(1, 2 / assignments)
}

function intervalAround(
  estimate: number,
  error: number,
  degrees: number,
  alpha: number,
): readonly [number, number] {
  const halfWidth = error === 0 ? 0 : error * studentTQuantile(1 - alpha, degrees)
  return [estimate - halfWidth, estimate + halfWidth]
}

function deviationOf(values: readonly number[]): number {
  return values.length < 2 ? 0 : Math.sqrt(sampleVariance([...values]))
}
