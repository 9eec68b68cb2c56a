/**
 * Chooses the scale on which a metric is compared. Times and sizes change by factors (a slower machine makes everything
 * 20 % slower), so their logarithms are compared. Counts that are normally zero, such as false deaths, have no meaningful
 * ratio, so their differences are compared.
 */
import { median } from 'simple-statistics'
import type { Scale } from '../records/comparison.ts'
import type { Quantity } from '../records/quantity.ts'
import { weightedMean } from '../statistics/weighted-mean.ts'

export type ScaleTransform = {
  readonly scale: Scale
  /** The smallest change that matters, as reports show it. */
  readonly margin: number
  /** The margin converted to the scale. */
  readonly marginOnScale: number
  /** Converts a value of the metric to the scale. */
  readonly toScale: (value: number) => number
  /** The inverse of `toScale`. */
  readonly fromScale: (scaled: number) => number
  /** Converts a difference on the scale to a change as reports show it. */
  readonly toChange: (difference: number) => number
}

/** On the ratio scale, a margin m means the factors 1 + m and 1 ÷ (1 + m), so that base and candidate are symmetric. */
export function scaleTransformOf(
  quantity: Pick<Quantity, 'marginAbsolute'>,
  base: readonly number[],
  candidate: readonly number[],
  margin: number,
): ScaleTransform {
  if (quantity.marginAbsolute !== null) return differenceScale(quantity.marginAbsolute)
  if (![...base, ...candidate].every((value) => value > 0)) {
    const typical = base.length === 0 ? 0 : Math.abs(median([...base]))
    return differenceScale(margin * typical)
  }
  return {
    scale: 'ratio',
    margin,
    marginOnScale: Math.log1p(margin),
    toScale: Math.log,
    fromScale: Math.exp,
    toChange: Math.expm1,
  }
}

/**
 * The mean of scaled values in the metric's unit, which is the geometric mean on the ratio scale. Null if there are
 * none.
 */
export function meanOnScale(
  scaled: readonly number[],
  { fromScale }: ScaleTransform,
  weights?: readonly number[],
): number | null {
  return scaled.length === 0 ? null : fromScale(weightedMean(scaled, weights).mean)
}

function differenceScale(margin: number): ScaleTransform {
  const identity = (value: number) => value
  return {
    scale: 'difference',
    margin,
    marginOnScale: margin,
    toScale: identity,
    fromScale: identity,
    toChange: identity,
  }
}

/** Converts a stored change back to the scale on which it was tested. */
export function onScaleOf(scale: Scale): (change: number) => number {
  return (change) => (scale === 'ratio' ? Math.log1p(change) : change)
}
