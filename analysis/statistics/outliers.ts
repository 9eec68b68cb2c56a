/**
 * Finds outliers with the modified z-score of Iglewicz and Hoaglin (*How to Detect and Handle Outliers*, 1993), which is
 * based on the median and therefore not distorted by the outliers themselves. Callers must report the outliers that they
 * exclude, because dropping values silently can create a difference that is not there.
 */
import { mean, median, medianAbsoluteDeviation } from 'simple-statistics'

/** The limit that the authors recommend. */
export const Z_MAX = 3.5
/** Converts the median absolute deviation of normally distributed values to their standard deviation. */
const TO_DEVIATION = 1.4826
/** With fewer values, any of them may look like an outlier. */
const COUNT_MIN = 6

/** Returns the indices of the outliers. */
export function outliersOf(values: readonly number[]): number[] {
  if (values.length < COUNT_MIN) return []
  const middle = median([...values])
  const deviation = TO_DEVIATION * medianAbsoluteDeviation([...values])
  if (deviation === 0) return []
  return [...values.keys()].filter(
    (index) => Math.abs((values[index] ?? middle) - middle) / deviation > Z_MAX,
  )
}

/** The size of the window around a value, including the value. Its median is unaffected by two outliers in a row. */
const NEIGHBOURS = 5
/** Converts the mean absolute deviation of normally distributed values to their standard deviation. */
const MEAN_TO_DEVIATION = Math.sqrt(Math.PI / 2)

/**
 * Returns the indices of the outliers in an ordered series. Each value is compared with its neighbours only, because the
 * series may change level. One or two deviating values in a row are outliers; three are a new level.
 */
export function strayValues(values: readonly number[]): number[] {
  if (values.length < COUNT_MIN) return []
  const bound = Z_MAX * seriesNoise(values)
  return [...values.keys()].filter((index) => {
    const start = Math.min(Math.max(0, index - (NEIGHBOURS - 1) / 2), values.length - NEIGHBOURS)
    const middle = median(values.slice(start, start + NEIGHBOURS))
    return Math.abs((values[index] ?? middle) - middle) > bound
  })
}

/**
 * Estimates the standard deviation of a series around its level from the differences between neighbours. Most of those
 * are pure noise, so steps and outliers do not affect the estimate.
 */
export function seriesNoise(values: readonly number[]): number {
  const steps = values.slice(1).map((value, before) => Math.abs(value - (values[before] ?? value)))
  if (steps.length === 0) return 0
  const medianBased = TO_DEVIATION * median(steps)
  // If most neighbours are equal, the median is zero, and the mean still reflects the remaining variation.
  return (medianBased > 0 ? medianBased : MEAN_TO_DEVIATION * mean(steps)) / Math.SQRT2
}
