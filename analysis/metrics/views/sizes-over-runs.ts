/** How large members took the cluster to be, over several runs of the same. */
import type { RunRecord } from '../../records/run-record.ts'
import type { ClusterSizes } from './cluster-sizes.ts'

const STEPS = 400

export type SizesOverRuns = ClusterSizes & {
  /** The fewest that anybody saw in any run. The others are means. */
  readonly lowest: number
}

/** At moments that are evenly spread. Runs that are over by then count no more. */
export function sizesOverRuns(
  records: readonly Pick<RunRecord, 'sizes' | 'durationS'>[],
): SizesOverRuns[] {
  const runs = records.flatMap(({ sizes, durationS }) =>
    sizes === null || sizes.length === 0 ? [] : [{ sizes, durationS, at: 0 }],
  )
  const longestS = Math.max(0, ...runs.map(({ durationS }) => durationS))
  return Array.from({ length: STEPS + 1 }, (_, step) => (step / STEPS) * longestS).flatMap(
    (atS) => {
      const now = runs
        .filter(({ durationS }) => atS <= durationS)
        .flatMap((run) => {
          const before = run.at
          while ((run.sizes[run.at + 1]?.atS ?? Number.POSITIVE_INFINITY) <= atS) run.at++
          const size = run.sizes[run.at]
          // What was only for a moment between two of ours counts, too.
          const since = run.sizes.slice(Math.min(before + 1, run.at), run.at + 1)
          return size ? { ...size, lowest: Math.min(...since.map(({ least }) => least)) } : []
        })
      if (now.length === 0) return []
      const mean = (of: 'least' | 'median' | 'most') =>
        now.reduce((sum, size) => sum + size[of], 0) / now.length
      const lowest = Math.min(...now.map((size) => size.lowest))
      return { atS, least: mean('least'), median: mean('median'), most: mean('most'), lowest }
    },
  )
}
