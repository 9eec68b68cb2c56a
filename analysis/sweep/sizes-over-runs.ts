/** Averages the cluster sizes that members saw over several runs of the same configuration. */

import type { ClusterSizes } from '../metrics/views/cluster-sizes.ts'
import type { RunRecord } from '../records/run-record.ts'

const STEPS = 400

export type SizesOverRuns = ClusterSizes & {
  /** The smallest size that any member saw in any run. The other fields are means over the runs. */
  readonly lowest: number
}

/** Samples the sizes at evenly spaced times. A run is excluded from the samples after its end. */
export function sizesOverRuns(
  records: readonly Pick<RunRecord, 'sizes' | 'durationS'>[],
): SizesOverRuns[] {
  const runs = records.flatMap(({ sizes, durationS }) =>
    sizes === null || sizes.length === 0 ? [] : [{ sizes, durationS, at: 0 }],
  )
  const longestS = Math.max(0, ...runs.map(({ durationS }) => durationS))
  return Array.from({ length: STEPS + 1 }, (_, step) => (step / STEPS) * longestS).flatMap(
    (atS) => {
      const currentSizes = runs
        .filter(({ durationS }) => atS <= durationS)
        .flatMap((run) => {
          const previousIndex = run.at
          while ((run.sizes[run.at + 1]?.atS ?? Number.POSITIVE_INFINITY) <= atS) run.at++
          const size = run.sizes[run.at]
          // A brief dip between two sample times also counts for the minimum.
          const sincePreviousSample = run.sizes.slice(
            Math.min(previousIndex + 1, run.at),
            run.at + 1,
          )
          return size
            ? { ...size, lowest: Math.min(...sincePreviousSample.map(({ least }) => least)) }
            : []
        })
      if (currentSizes.length === 0) return []
      const mean = (of: 'least' | 'median' | 'most') =>
        currentSizes.reduce((sum, size) => sum + size[of], 0) / currentSizes.length
      const lowest = Math.min(...currentSizes.map((size) => size.lowest))
      return { atS, least: mean('least'), median: mean('median'), most: mean('most'), lowest }
    },
  )
}
