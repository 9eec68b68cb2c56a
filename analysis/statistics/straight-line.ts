/** Fits a straight line to evenly spaced values, by least squares. */
import { linearRegression, sum, sumNthPowerDeviations } from 'simple-statistics'

export type StraightLine = {
  /** The height of the line at the first value. */
  readonly first: number
  /** The sum of the squared distances between the values and the line. */
  readonly squares: number
}

export function straightLine(values: readonly number[]): StraightLine {
  const { m: slope, b: first } = linearRegression(values.map((value, index) => [index, value]))
  return {
    first,
    squares: sum(values.map((value, index) => (value - first - slope * index) ** 2)),
  }
}

/** The sum of the squared distances between the values and the means of their segments. */
export function squaresWithin(segments: readonly (readonly number[])[]): number {
  return sum(segments.map((segment) => sumNthPowerDeviations([...segment], 2)))
}

/**
 * Whether one line describes consecutive segments better than a level for each. A line is weighed directly against
 * one step. Each further step has a position and a height, which the Bayesian information criterion charges for.
 * Source: G. Schwarz, *Estimating the dimension of a model*, Annals of Statistics 6 (1978).
 */
export function isStraight(segments: readonly (readonly number[])[]): boolean {
  const values = segments.flat()
  const extraParameters = 2 * Math.max(0, segments.length - 2)
  const allowance = values.length ** (extraParameters / values.length)
  return straightLine(values).squares <= squaresWithin(segments) * allowance
}
