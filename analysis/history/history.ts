/**
 * The data types of a history, which follows metrics over commits. A point represents the runs of one commit. Each
 * metric has a series with a value for every point, and the change points that were found in it.
 */

import type { Difference } from '../metrics/circumstances.ts'
import type { Circumstances, RunValues, Scale, Spread } from '../records/comparison.ts'
import type { Decision } from '../records/decision.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { Quantity } from '../records/quantity.ts'
import type { RttAssumption } from '../records/round-trip.ts'

/** The values and conditions of one run in a history. */
export type HistoryRun = RunValues & {
  /** Null where there was no checkout, and for plain samples. */
  readonly commit: {
    readonly sha: string
    readonly dirty: boolean
    readonly changes?: string | undefined
  } | null
  readonly hasCrashes?: boolean
  /** By metric id, the observed RTT percentiles that had too few samples for a confidence interval. */
  readonly rough?: Readonly<Record<string, number>>
  readonly circumstances: Circumstances
  /** Versions that may have changed together with a commit and explain a step, by name: Node, kernel. */
  readonly versions: Readonly<Record<string, string>>
}

export type HistoryPoint = {
  /** The short commit hash, with a plus for uncommitted changes. For a run without a commit, the run's id. */
  readonly label: string
  readonly sha: string | null
  readonly dirty: boolean
  readonly subject: string | null
  /** The commit time, or the start of the first run if that is unknown. */
  readonly at: string | null
  /** Its index in the first-parent history; null if no repository was found. */
  readonly position: number | null
  /** For plain samples, where the file has it, if its label does not say so: `run 41, line 42`. */
  readonly source?: string
  /** For plain samples, the version, commit or date that the file gives the run. Reports show it instead of the label. */
  readonly name?: string
  /** Ids of its runs. */
  readonly runs: readonly string[]
}

/** A change point: a lasting shift in a metric's level. */
export type HistoryStep = {
  /** The indices of the last point before the step and the first point after it, skipping points without a value. */
  readonly from: number
  readonly to: number
  /**
   * The level on either side: the mean of the points back to the previous step, and up to the next one.
   * Geometric on `ratio`.
   */
  readonly before: number
  readonly after: number
  /** `ratio`: after ÷ before − 1. `difference`: after − before, in the unit. */
  readonly scale: Scale
  readonly change: number
  /** 95 % interval, assuming the position is correct; null if either side has only one point. */
  readonly interval: readonly [number, number] | null
  /** p-value of the difference between the levels. */
  readonly p: number
  /** Whether the change is below the margin or the point-to-point noise. */
  readonly isSlight: boolean
  /** Set unless a jump fits the points around it clearly better than a drift, so that no commit can be blamed. */
  readonly isGradual?: true
  /** Set if the metric has since returned to its level before the step, or gone beyond that. */
  readonly isReverted?: true
  readonly direction: 'better' | 'worse'
  /** Number of candidate commits, after `from` and including `to`. Null if the commit order is unknown. */
  readonly commits: number | null
  /** Other changes at this point, as text: Node version, kernel, baseline RTT. */
  readonly alongside: readonly string[]
}

/** The level at the newest point, `to`, against the level at the first, `from`. */
export type OverallChange = Pick<
  HistoryStep,
  'from' | 'to' | 'before' | 'after' | 'scale' | 'change' | 'p' | 'direction'
> & {
  /** Whether the change is both significant and beyond the margin. */
  readonly isRelevant: boolean
}

export type HistorySeries = Pick<Quantity, 'id' | 'title' | 'unit' | 'better'> & {
  /** Set if the samples do not say which direction is better. `better` and each `direction` then assume that lower is. */
  readonly isDirectionUnknown?: true
  /** See `SeriesOfMetric`. */
  readonly rateUnit?: string
  /** One entry per point; empty if the point's runs lack the metric. */
  readonly spreads: readonly Spread[]
  /** Number of points searched for change points: clean commits that have the metric. */
  readonly considered: number
  /**
   * Indexes of outliers (one or two in a row). Change point detection ignores them, because a lasting change needs at
   * least three points.
   */
  readonly strays: readonly number[]
  readonly steps: readonly HistoryStep[]
  /** Absent if there are too few points, and too few runs of each, to test it. */
  readonly overall?: OverallChange
  /** Set if the newest value does not fit the level since the last change point. */
  readonly departure?: { readonly index: number; readonly value: number; readonly level: number }
  /** If no point has a value: the median of the rough values of the newest point, for display only. */
  readonly rough?: number
}

/** Runs that were left out because they are not comparable with those shown. */
export type OtherGroup = {
  readonly runs: number
  readonly commits: number
  /** The id of the newest run in the group. */
  readonly run: string
  readonly differences: readonly Difference[]
}

export type History = {
  /** What the runs assumed, if a series comes from inferred cycles. */
  readonly rttAssumptions?: readonly RttAssumption[]
  /** The order of the points; `given` is the file order of plain samples. */
  readonly order: 'commits' | 'time' | 'given'
  /** Conditions shared by all runs; unknown for plain samples. */
  readonly circumstances: Circumstances
  /** For plain samples, their label and what counts as a run. Null for recorded runs. */
  readonly samples: string | null
  /** For a table: which columns divided its rows, were measured or were ignored. */
  readonly layout?: string
  readonly points: readonly HistoryPoint[]
  readonly series: readonly HistorySeries[]
  /** Excluded groups of runs, most similar first. */
  readonly others: readonly OtherGroup[]
  readonly warnings: readonly Finding[]
  /** Describes what went wrong in the runs of the newest commit, or of the one that was measured last. Absent if it had none. */
  readonly newestFailure?: string
  /** Absent in the results of `buildHistory` and `sampleHistory`. */
  readonly decision?: Decision
}
