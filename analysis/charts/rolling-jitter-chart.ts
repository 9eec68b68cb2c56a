/** RTT jitter over time: the standard deviation in a sliding window. */

import { formatCount, formatDuration, formatDurationShort } from '../formatting/format.ts'
import { rollingJitter } from '../metrics/latency/rolling-jitter.ts'
import { rangeOf } from '../metrics/latency/time-buckets.ts'
import { log, logDurationAxis, logRange, round, timeAxis, titled } from './axes.ts'
import { baseOption, type Chart } from './chart.ts'
import { faultMarks, faultSummary } from './fault-marks.ts'
import type { TimeChartInput } from './rtt-over-time.ts'
import { lineSeries } from './series.ts'
import { shortNames } from './short-names.ts'

const STEPS = 200
const STEPS_PER_WINDOW = 20
const SAMPLES_PER_WINDOW_MIN = 5

export function rollingJitterChart({ probes, durationS, faults }: TimeChartInput): Chart {
  const range = rangeOf(probes, durationS)
  const points = rollingJitter(probes, range, {
    steps: STEPS,
    stepsPerWindow: STEPS_PER_WINDOW,
    countMin: SAMPLES_PER_WINDOW_MIN,
  })
  const window = formatDurationShort(((range.toS - range.fromS) * STEPS_PER_WINDOW) / STEPS)
  const values = points.map((point) => point.jitterS)
  const extent =
    values.length === 0
      ? 'Too few samples to compute jitter.'
      : `Between ${formatDuration(Math.min(...values))} and ${formatDuration(Math.max(...values))}.`
  const series = lineSeries('jitter', 'first', 'log-duration', {
    symbol: points.length === 1 ? 'circle' : 'none',
    data: points.map((point) => [round(point.atS), log(point.jitterS)]),
    lineStyle: { width: 1.5 },
  })
  return {
    id: 'rolling-jitter',
    title: 'Rolling jitter',
    summary: `Standard deviation of RTT over a sliding window of ${window}. ${extent}${faultSummary(faults)}`,
    heightPx: 280,
    option: baseOption({
      legend: { show: false },
      grid: { left: 4, right: 18, top: 24, bottom: 8, outerBoundsMode: 'same' },
      xAxis: titled('Time', timeAxis(range.fromS, range.toS)),
      yAxis: titled('Jitter (log scale)', logDurationAxis(logRange(values))),
      series: [series, ...faultMarks(faults, shortNames(probes.addresses), range)],
    }),
    table: {
      columns: ['window end', 'samples', 'jitter'],
      rows: points
        .filter((_, index) => index % STEPS_PER_WINDOW === 0)
        .map((point) => [
          formatDurationShort(point.atS),
          formatCount(point.count),
          formatDuration(point.jitterS),
        ]),
    },
  }
}
