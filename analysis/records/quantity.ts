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
  /** Only for another tool's samples. */
  readonly series?: SeriesOfMetric | undefined
  /** Only for a percentile of one recording a side, whose interval cannot come from runs. */
  readonly recorded?: RecordedChange | undefined
}

export type RecordedChange = {
  readonly base: RecordedPercentile
  readonly candidate: RecordedPercentile
  readonly p: number
}

export type RecordedPercentile = {
  /** The number of values in the recording. */
  readonly count: number
  readonly value: number
  /** Null if there are too few values. */
  readonly interval: readonly [number, number] | null
}

/** The series in another tool's file that a metric stands for. */
export type SeriesOfMetric = {
  readonly name: string
  /** A `list` has bare numbers. */
  readonly kind: 'benchmark' | 'command' | 'column' | 'list'
  /** For a benchmark's further measures: their unit, such as `B/op`. */
  readonly measure?: string | undefined
  /** In a table with several series in its rows: the heading of the column. */
  readonly column?: string | undefined
  /** How the file writes a rate. Values are per second for `/min` and `/h`, and unconverted for a rate of bytes, such as `MB/s`. */
  readonly rateUnit?: string | undefined
  /** 99 for the p99 of a recording. */
  readonly percentile?: number | undefined
  /** Each number was taken for a run, although the file may be one recording. */
  readonly areRunsAssumed?: true | undefined
  /** Most runs of this side failed, unlike those of the other. */
  readonly failedSide?: 'base' | 'candidate' | undefined
  /** Nothing says which direction is better, so the metric's `better` is only a default. */
  readonly isDirectionUnknown?: true | undefined
}

/** A metric that is not in the catalogue. */
export function plainQuantity(id: string): Quantity {
  const unit = 'number'
  return { id, title: id, unit, better: 'lower', marginAbsolute: null, scalesWithBareRtt: false }
}
