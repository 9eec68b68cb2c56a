/** The table of a run's thresholds and whether each was met. */

import { type Cell, type Table, tableOf } from '../../documents/document.ts'
import { ABSENT } from '../../formatting/format.ts'
import { metricText } from '../../formatting/metric-text.ts'
import { decide, symbolOf } from '../../judgement/decide.ts'
import { METRICS, titleFor } from '../../metrics/catalogue.ts'
import { timedNouns, type WithAssumptions } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { thresholdQuestion } from '../judge-run.ts'

/**
 * Returns undefined if the run has no thresholds. While the run is in progress (`isOver` is false), a threshold without
 * a value is shown as open instead of missed.
 */
export function thresholdTable(
  run: Pick<RunRecord, 'thresholds'> & WithAssumptions,
  isOver = true,
): Table | undefined {
  const rows = run.thresholds.map((threshold): Cell[] => {
    const { text, metric, value, unit, reason, isMet } = threshold
    const definition = METRICS.find(({ id }) => id === metric)
    const title = definition ? titleFor(definition, timedNouns(run)) : metric
    if (value === null && !isOver) return [text, ABSENT, 'open', title]
    const tone = decide(thresholdQuestion(threshold)).mark
    const status: Cell = { text: `${symbolOf(tone)} ${isMet ? 'met' : 'missed'}`, tone }
    return [text, reason ?? metricText(unit, value), status, title]
  })
  const columns = ['threshold', 'value', '', 'metric']
  return tableOf('Thresholds', { columns, rows }, { texts: [0, 1, 2, 3], ranks: [0, 0, 0, 1] })
}
