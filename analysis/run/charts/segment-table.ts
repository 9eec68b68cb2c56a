/** A table of the percentiles of each RTT segment. */

import type { DataTable } from '../../charts/chart.ts'
import { formatDuration } from '../../formatting/format.ts'
import { SEGMENT_LABELS, SEGMENT_NAMES } from '../../metrics/latency/segments.ts'
import type { Segments } from '../../records/run-record.ts'

export function segmentTable({ parts }: Segments): DataTable {
  return {
    columns: ['segment', 'p50', 'p90', 'p99', 'max'],
    rows: SEGMENT_NAMES.map((name) => {
      const { p50, p90, p99, max } = parts[name]
      return [SEGMENT_LABELS[name], ...[p50, p90, p99, max].map(formatDuration)]
    }),
  }
}
