/** The input for a comparison report. A field is absent if its data was not recorded. */

import type { Link } from '../../documents/document.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import type { DiffedTraces } from '../../syscalls/report/syscall-diff.ts'
import type { RttHistograms } from '../charts/comparison-distribution.ts'
import type { Sides } from '../charts/comparison-runs.ts'
import type { ShiftFunction } from '../metrics/shift-function.ts'

/** The label and description of one side's runs. */
export type SideAbout = {
  readonly label: string
  /** For example, `10 runs of commit a1b2c3d4`. */
  readonly about: string
}

export type ComparisonReportInput = {
  readonly comparison: Comparison
  readonly sides: Sides
  readonly about: { readonly base: SideAbout; readonly candidate: SideAbout }
  /** Phrases that describe the method: blocks, design and seed. */
  readonly facts: readonly string[]
  /** RTT histograms, if available. */
  readonly rtts: RttHistograms | undefined
  /** The difference between the RTT distributions at each quantile. */
  readonly shift: ShiftFunction | undefined
  /** Change per RTT segment; undefined if a side has no segments. */
  readonly segments: SegmentChanges | undefined
  readonly syscalls: DiffedTraces | undefined
  /** CPU profiles of the untimed trials. */
  readonly profiles?: ProfileDiff | undefined
  /** Reports and flame graphs of captures, by path relative to the page. */
  readonly captures: readonly Link[]
}

export type SegmentChanges = readonly {
  readonly label: string
  /** Means over runs of each run's p50. */
  readonly baseS: number | null
  readonly candidateS: number | null
}[]
