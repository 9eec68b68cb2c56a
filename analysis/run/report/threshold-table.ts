/** The table of a run's thresholds and whether each was met. */

import { type Cell, type Table, tableOf } from '../../documents/document.ts'
import { ABSENT } from '../../formatting/format.ts'
import { metricText } from '../../formatting/metric-text.ts'
import { decide, symbolOf } from '../../judgement/decide.ts'
import { METRICS } from '../../metrics/catalogue.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { thresholdQuestion } from '../judge-run.ts'

/**
 * Returns undefined if the run has no thresholds. While the run is in progress (`isOver` is false), a threshold without
 * a value is shown as open instead of missed.
 */
export function thresholdTable(
  { thresholds }: Pick<RunRecord, 'thresholds'>,
  isOver = true,
): Table | undefined {
  const rows = thresholds.map((threshold): Cell[] => {
    const { text, metric, value, unit, reason, isMet } = threshold
    const title = METRICS.find(({ id }) => id === metric)?.title ?? metric
    if (value === null && !isOver) return [text, ABSENT, 'open', title]
    const tone = decide(thresholdQuestion(threshold)).mark
    const status: Cell = { text: `${symbolOf(tone)} ${isMet ? 'met' : 'missed'}`, tone }
    return [text, reason ?? metricText(unit, value), status, title]
  })
  const columns = ['threshold', 'value', '', 'metric']
  return tableOf('Thresholds', { columns, rows }, { texts: [0, 1, 2, 3], ranks: [0, 0, 0, 1] })
}
