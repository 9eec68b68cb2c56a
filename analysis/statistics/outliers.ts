/**
 * Values far from all others of their kind. Whoever uses them names them: deleting in silence what one does
 * not like is how differences are made. By the modified z score of Iglewicz and Hoaglin (*How to Detect and
 * Handle Outliers*, 1993), which rests on the median and is not moved by what it looks for.
 */
import { mean, median, medianAbsoluteDeviation } from 'simple-statistics'

/** The bound that they advise. */
const Z_MAX = 3.5
/** Makes the median absolute deviation of normal values their standard deviation. */
const TO_DEVIATION = 1.4826
/** Of fewer values, any may look odd. */
const COUNT_MIN = 6

/** Places of the outliers. */
export function outliersOf(values: readonly number[]): number[] {
  if (values.length < COUNT_MIN) return []
  const middle = median([...values])
  const deviation = TO_DEVIATION * medianAbsoluteDeviation([...values])
  if (deviation === 0) return []
  return [...values.keys()].filter(
    (index) => Math.abs((values[index] ?? middle) - middle) / deviation > Z_MAX,
  )
}

/** Of how many neighbours, itself among them, a value has to be far: two wild ones in a row are outvoted. */
const NEIGHBOURS = 5
/** Makes the mean absolute deviation of normal values their standard deviation. */
const MEAN_TO_DEVIATION = Math.sqrt(Math.PI / 2)

/**
 * Places of the outliers of a series in order, held against their neighbours and not against all: a series may
 * change its level. One or two in a row are strays, three are a level.
 */
export function strayValues(values: readonly number[]): number[] {
  if (values.length < COUNT_MIN) return []
  const bound = Z_MAX * noiseAlong(values)
  return [...values.keys()].filter((index) => {
    const start = Math.min(Math.max(0, index - (NEIGHBOURS - 1) / 2), values.length - NEIGHBOURS)
    const middle = median(values.slice(start, start + NEIGHBOURS))
    return Math.abs((values[index] ?? middle) - middle) > bound
  })
}

/**
 * The standard deviation of a series about its level, whatever steps and strays it has: from the differences
 * between neighbours, most of which are nothing but noise.
 */
export function noiseAlong(values: readonly number[]): number {
  const steps = values.slice(1).map((value, before) => Math.abs(value - (values[before] ?? value)))
  if (steps.length === 0) return 0
  const usual = TO_DEVIATION * median(steps)
  // Where most neighbours are the same, the others still tell how much it moves.
  return (usual > 0 ? usual : MEAN_TO_DEVIATION * mean(steps)) / Math.SQRT2
}
