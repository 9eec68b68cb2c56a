/** A chronological table of the periods in which any observer saw a member as suspect, dead or left. */
import { formatDuration, formatDurationShort } from '../formatting/format.ts'
import type { ViewCounts } from '../metrics/views/view-counts.ts'
import type { DataTable } from './chart.ts'

const ROWS_MAX = 200

export function statePeriodsTable(counts: ReadonlyMap<string, readonly ViewCounts[]>): DataTable {
  const rows: { from: number; cells: string[] }[] = []
  for (const [member, steps] of counts) {
    let period:
      | { fromS: number; toS: number; suspect: number; dead: number; left: number }
      | undefined
    const flush = () => {
      if (period === undefined) return
      const { fromS, toS, suspect, dead, left } = period
      const cells = [member, formatDurationShort(fromS), formatDuration(toS - fromS)]
      rows.push({ from: fromS, cells: [...cells, ...[suspect, dead, left].map(String)] })
      period = undefined
    }
    for (const { fromS, toS, counts: observerCounts } of steps) {
      const [, suspect, dead, left] = observerCounts
      if (suspect + dead + left === 0) {
        flush()
        continue
      }
      period ??= { fromS, toS, suspect: 0, dead: 0, left: 0 }
      period.toS = toS
      period.suspect = Math.max(period.suspect, suspect)
      period.dead = Math.max(period.dead, dead)
      period.left = Math.max(period.left, left)
    }
    flush()
  }
  rows.sort((a, b) => a.from - b.from)
  return {
    columns: [
      'member',
      'start',
      'duration',
      'suspected by (max)',
      'declared dead by (max)',
      'seen as left by (max)',
    ],
    rows: rows.slice(0, ROWS_MAX).map((row) => row.cells),
  }
}
