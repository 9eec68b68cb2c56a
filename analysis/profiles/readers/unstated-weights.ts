/**
 * Folded stacks and some other formats give each stack a number without saying what it is. It may count samples, or add
 * up their periods, microseconds or bytes. Taking such a sum for a count would make noise look significant.
 */
import type { Weighting } from '../../stacks/profile.ts'

/** With this many different numbers, a common divisor is chance in one file of a thousand. */
const DIVISOR_NUMBERS_MIN = 10
/** An hour of 100 busy CPUs at 99 Hz is less. */
const SAMPLES_MAX = 50_000_000
/** No clock of a profiler has a shorter period in nanoseconds, and a typical stack is never sampled this often. */
const MEDIAN_SAMPLES_MAX = 10_000
/** Among this many sampled stacks, at least one in twenty is rare. */
const MANY_STACKS = 100
const RARE_SAMPLES_MAX = 5

export type InferredWeighting = {
  readonly weighting: Weighting
  /** The file's number for a weight of 1. It exceeds 1 if the numbers are multiples of a sampling period. */
  readonly divisor: number
}

const UNKNOWN: InferredWeighting = { weighting: { unit: 'unknown', counts: 'records' }, divisor: 1 }

export function inferWeighting(numbers: readonly number[]): InferredWeighting {
  if (!numbers.every(Number.isInteger)) return UNKNOWN
  const sorted = Float64Array.from(numbers.filter((number) => number > 0)).sort()
  const distinct = [...new Set(sorted)]
  const divisor = distinct.length >= DIVISOR_NUMBERS_MIN ? distinct.reduce(commonDivisor) : 1
  const quantile = (share: number) => (sorted[Math.floor(share * sorted.length)] ?? 0) / divisor
  const isPlausible =
    sorted.reduce((sum, number) => sum + number, 0) / divisor <= SAMPLES_MAX &&
    quantile(0.5) < MEDIAN_SAMPLES_MAX &&
    (sorted.length < MANY_STACKS || quantile(0.05) <= RARE_SAMPLES_MAX)
  return isPlausible ? { weighting: { unit: 'samples' }, divisor } : UNKNOWN
}

/** The problem to report for each stack, if the divisor exceeds 1. */
export function divisorProblem(divisor: number): string {
  return `weights are multiples of ${divisor}, which was taken for one sample`
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b)
}
