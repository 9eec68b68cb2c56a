/** The probe timeout as a line on a logarithmic axis of durations. */

import { formatDurationShort } from '../formatting/format.ts'
import { type LogRange, log, logRange } from './axes.ts'
import { type ChartOption, color } from './chart.ts'

/** The axis is extended by at most this many decades to include the timeout. */
const STRETCH_DECADES = 1.2

export type TimeoutMark = { readonly range: LogRange; readonly markLine?: ChartOption }

/**
 * `axis` is the duration axis. A timeout near the data is drawn at its value. A distant one would squeeze the data into
 * a corner, so a label with an arrow at the end of the axis replaces the line.
 */
export function timeoutMark(
  samplesS: readonly number[],
  timeoutS: number | undefined,
  axis: 'xAxis' | 'yAxis',
): TimeoutMark {
  const range = logRange(samplesS)
  if (timeoutS === undefined) return { range }
  const text = `probe timeout ${formatDurationShort(timeoutS)}`
  const isNearData = log(timeoutS) <= range.max + STRETCH_DECADES
  const axisRange = isNearData ? logRange([...samplesS, timeoutS]) : range
  const at = Math.min(axisRange.max, Math.max(axisRange.min, log(timeoutS)))
  const isOffAxis = log(timeoutS) > axisRange.max
  return {
    range: axisRange,
    markLine: {
      symbol: 'none',
      silent: true,
      lineStyle: { color: color('second'), type: 'dashed', width: isOffAxis ? 0 : 1 },
      label: {
        formatter: isOffAxis ? (axis === 'xAxis' ? `${text} →` : `${text} ↑`) : text,
        // Below a horizontal line, because timed-out probes are drawn above it.
        position: axis === 'xAxis' ? 'insideEndTop' : 'insideEndBottom',
        color: color('second'),
        backgroundColor: color('background'),
        fontSize: 11,
        ...(axis === 'xAxis' ? { rotate: 0, align: 'right', padding: [0, 6, 0, 0] } : {}),
      },
      data: [axis === 'xAxis' ? { xAxis: at } : { yAxis: at }],
    },
  }
}
