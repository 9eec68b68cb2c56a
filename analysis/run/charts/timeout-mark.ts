/** The probe timeout as a line on a logarithmic axis of durations. */

import { type LogRange, log, logRange } from '../../charts/axes.ts'
import { type ChartOption, color } from '../../charts/chart.ts'
import { formatDurationShort } from '../../formatting/format.ts'

export type TimeoutMark = { readonly range: LogRange; readonly markLine?: ChartOption }

/** `axis` is the duration axis, which fits the samples. If the timeout is beyond it, a label with an arrow replaces the line. */
export function timeoutMark(
  samplesS: readonly number[],
  timeoutS: number | undefined,
  axis: 'xAxis' | 'yAxis',
): TimeoutMark {
  const fitted = logRange(samplesS)
  if (timeoutS === undefined) return { range: fitted }
  // A timeout below every sample is news, so the axis includes it.
  const range = log(timeoutS) < fitted.min ? logRange([...samplesS, timeoutS]) : fitted
  const text = `probe timeout ${formatDurationShort(timeoutS)}`
  const at = Math.min(range.max, log(timeoutS))
  const isOffAxis = log(timeoutS) > range.max
  return {
    range,
    markLine: {
      symbol: 'none',
      silent: true,
      // By default, echarts rounds the position to two decimals, which may be outside the axis.
      precision: 7,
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
