/** The definition of a metric, independent of its source. */
export type Quantity = {
  readonly id: string
  readonly title: string
  readonly unit: 'seconds' | 'bytes' | 'share' | 'count' | 'per-second' | 'number'
  readonly better: 'lower' | 'higher'
  /**
   * For metrics that are normally zero and are therefore compared by difference: the smallest relevant
   * difference per run, in the metric's unit. Otherwise null.
   */
  readonly marginAbsolute: number | null
  /** Whether the metric can be normalized by the baseline RTT. */
  readonly scalesWithBareRtt: boolean
}

/** A metric that is not in the catalogue. */
export function plainQuantity(id: string): Quantity {
  const unit = 'number'
  return { id, title: id, unit, better: 'lower', marginAbsolute: null, scalesWithBareRtt: false }
}
