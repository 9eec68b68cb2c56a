/** The table of a run's thresholds and whether each was met. */

import { ABSENT } from '../../formatting/format.ts'
import { metricText } from '../../formatting/metric-text.ts'
import { METRICS } from '../../metrics/comparison/metrics.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Cell, Table } from '../document.ts'

/**
 * Returns undefined if the run has no thresholds. While the run is in progress (`isOver` is false), a threshold without
 * a value is shown as open instead of missed.
 */
export function thresholdTable(
  { thresholds }: Pick<RunRecord, 'thresholds'>,
  isOver = true,
): Table | undefined {
  if (thresholds.length === 0) return undefined
  return {
    kind: 'table',
    label: 'Thresholds',
    columns: ['threshold', 'value', '', 'metric'].map((name) => ({
      name,
      holds: 'text',
      rank: Number(name === 'metric'),
    })),
    rows: thresholds.map((threshold): Cell[] => {
      const title = METRICS.find(({ id }) => id === threshold.metric)?.title ?? threshold.metric
      if (threshold.value === null && !isOver) return [threshold.text, ABSENT, 'open', title]
      const status: Cell = threshold.isMet
        ? { text: '✓ met', tone: 'good' }
        : { text: '✗ missed', tone: 'bad' }
      return [
        threshold.text,
        threshold.reason ?? metricText(threshold.unit, threshold.value),
        status,
        title,
      ]
    }),
  }
}
