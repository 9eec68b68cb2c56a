/**
 * Locates the step in a series that is known to have one. For each position, one level is fitted to the values before it
 * and one to those after it; a smaller residual makes the position more likely. The single most likely position is often
 * off by a few. The median of the five most likely consecutive positions is exact nearly as often, and less often far off.
 */
import { mean, sumNthPowerDeviations, sumSimple } from 'simple-statistics'

/** The number of positions on each side of the centre of the window of five. */
const HALF_WINDOW = 2

/** The index of the first value after the step within [start, end), which must contain at least two values. */
export function locateStep(values: readonly number[], start: number, end: number): number {
  const likelihoods = likelihoodsOf(values.slice(start, end))
  const windows = likelihoods.map((_, middle) =>
    sumSimple(likelihoods.slice(Math.max(0, middle - HALF_WINDOW), middle + HALF_WINDOW + 1)),
  )
  const likeliest = windows.indexOf(Math.max(...windows))
  const from = Math.max(0, likeliest - HALF_WINDOW)
  return start + 1 + from + medianOf(likelihoods.slice(from, likeliest + HALF_WINDOW + 1))
}

/** The first position at which the cumulative likelihood reaches half of the total. */
function medianOf(likelihoods: readonly number[]): number {
  const rank = sumSimple(likelihoods) / 2
  let below = 0
  return likelihoods.findIndex((each) => {
    below += each
    return below >= rank
  })
}

/**
 * The likelihood of a step before each value but the first, scaled so that the greatest is 1. For normal noise, it is
 * (residual sum of squares)^(−n/2).
 */
function likelihoodsOf(values: readonly number[]): number[] {
  const squares = residualSquares(values)
  const minSquares = Math.min(...squares)
  return squares.map((each) =>
    each === minSquares ? 1 : Math.exp((-values.length / 2) * Math.log(each / minSquares)),
  )
}

/** The residual sum of squares for each position, with each value measured from the mean of its side of the step. */
function residualSquares(values: readonly number[]): number[] {
  const middle = mean([...values])
  const totalSquares = sumNthPowerDeviations(values, 2)
  let left = 0
  return values.slice(1).map((_, before) => {
    left += (values[before] ?? middle) - middle
    const [n, m] = [before + 1, values.length - before - 1]
    return Math.max(0, totalSquares - left ** 2 / n - left ** 2 / m)
  })
}
