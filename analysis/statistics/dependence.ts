/**
 * Finds out whether each value of a series follows its neighbour, as in one recording. Such values say less about their
 * mean than as many independent ones would. Sources: R. Bartels, *The Rank Version of von Neumann's Ratio Test for
 * Randomness*, JASA 77 (1982), for the use of ranks; C. J. Geyer, *Practical Markov Chain Monte Carlo*, Statistical
 * Science 7 (1992), for the sum of the first positive autocorrelations.
 */

/** Fewer values cannot tell dependence from a warm-up or a short disturbance. */
const COUNT_MIN = 30
/** The standard normal quantile for a false alarm in one of a thousand independent series. */
const Z_MIN = 3.09
/** A weaker correlation between neighbours changes an interval little. */
const CORRELATION_MIN = 0.3
/** A series with fewer independent stretches has not shown how far its level wanders, and counts as one observation. */
const STRETCHES_MIN = 10

/** How many independent values the series is worth. That is its length, unless it is clearly dependent. */
export function effectiveCount(values: readonly number[]): number {
  const { length } = values
  if (length < COUNT_MIN || isSorted(values)) return length
  const ranks = centredRanks(values)
  const variance = laggedSum(ranks, 0)
  const correlationAt = (lag: number): number => laggedSum(ranks, lag) / variance
  if (correlationAt(1) < Math.max(CORRELATION_MIN, Z_MIN / Math.sqrt(length))) return length
  let valuesPerStretch = 1
  for (let lag = 1; length / valuesPerStretch >= STRETCHES_MIN; lag += 1) {
    const correlation = correlationAt(lag)
    if (correlation <= 0) return Math.floor(length / valuesPerStretch)
    valuesPerStretch += 2 * correlation
  }
  return 1
}

/** A sorted list has lost the order in which it was measured. */
export function isSorted(values: readonly number[]): boolean {
  const steps = values.slice(1).map((value, before) => value - (values[before] ?? value))
  return steps.every((step) => step >= 0) || steps.every((step) => step <= 0)
}

/** Ranks keep an outlier from hiding a correlation. Equal values share their mean rank. */
function centredRanks(values: readonly number[]): Float64Array {
  const rankOf = new Map<number, number>()
  values
    .toSorted((a, b) => a - b)
    .forEach((value, rank) => {
      const shared = rankOf.get(value)
      rankOf.set(value, shared === undefined ? rank : shared + 0.5)
    })
  return Float64Array.from(values, (value) => (rankOf.get(value) ?? 0) - (values.length - 1) / 2)
}

function laggedSum(values: Float64Array, lag: number): number {
  let sum = 0
  for (let at = lag; at < values.length; at += 1) sum += (values[at] ?? 0) * (values[at - lag] ?? 0)
  return sum
}
