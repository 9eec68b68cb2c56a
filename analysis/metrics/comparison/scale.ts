/**
 * On what scale a metric is compared. Times and sizes change by factors (a slower machine makes everything 20
 * % slower), so their logarithms are compared. Counts that are zero when all is well, such as deaths of
 * healthy members, have no factors: their differences are compared.
 */
import { median } from 'simple-statistics'
import type { Scale } from '../../records/comparison.ts'
import type { Quantity } from '../../records/quantity.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'

export type Ruler = {
  readonly scale: Scale
  /** The smallest change that matters, as reports tell it. */
  readonly margin: number
  /** The same on the scale. */
  readonly marginOnScale: number
  /** From a value of the metric to where it lies on the scale. */
  readonly toScale: (value: number) => number
  /** And back. */
  readonly fromScale: (place: number) => number
  /** From a difference on the scale to a change as reports tell it. */
  readonly toChange: (difference: number) => number
}

/** A margin m of factors stands for 1 + m and 1 ÷ (1 + m), so that base and candidate could be exchanged. */
export function rulerOf(
  quantity: Pick<Quantity, 'marginAbsolute'>,
  base: readonly number[],
  candidate: readonly number[],
  margin: number,
): Ruler {
  if (quantity.marginAbsolute !== null) return differences(quantity.marginAbsolute)
  if (![...base, ...candidate].every((value) => value > 0)) {
    const typical = base.length === 0 ? 0 : Math.abs(median([...base]))
    return differences(margin * typical)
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

/** The mean of places on the scale as a value: a geometric mean where factors are compared. Null of none. */
export function levelOf(
  places: readonly number[],
  { fromScale }: Ruler,
  weights?: readonly number[],
): number | null {
  return places.length === 0 ? null : fromScale(weightedMean(places, weights).mean)
}

function differences(margin: number): Ruler {
  const same = (value: number) => value
  return {
    scale: 'difference',
    margin,
    marginOnScale: margin,
    toScale: same,
    fromScale: same,
    toChange: same,
  }
}
