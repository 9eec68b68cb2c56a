/** How long system calls took: a histogram for each of the calls with the most active time. */

import { durationAxis, linearAxis, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, TIGHT_GRID } from '../../charts/chart.ts'
import { histogramSeries } from '../../charts/series.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { SyscallRow } from '../../records/syscall-report.ts'

const CHARTS_MAX = 6

/** `rows` are sorted by active time. Calls without durations have no histogram. */
export function syscallHistograms(rows: readonly SyscallRow[]): Chart[] {
  return rows
    .filter(({ histogram }) => histogram.length > 0)
    .slice(0, CHARTS_MAX)
    .map(histogramChart)
}

function histogramChart({ name, histogram, timing, waitS }: SyscallRow, index: number): Chart {
  const median = timing.p50S === null ? '' : `, p50 ${formatDuration(timing.p50S)}`
  const edgesS = histogram.flatMap(({ fromS, toS }) => [fromS, toS])
  return {
    id: `syscall-histogram-${index + 1}`,
    title: name,
    summary: `${plural(timing.count, 'call')}${median}, max ${formatDuration(timing.maxS)}`,
    heightPx: 140,
    option: baseOption({
      legend: { show: false },
      grid: TIGHT_GRID,
      xAxis: durationAxis(`Duration${waitS > 0 ? ' with waiting' : ''} (log scale)`, edgesS),
      yAxis: titled('Calls', { ...linearAxis('count'), minInterval: 1, splitNumber: 2 }),
      series: [histogramSeries('calls', histogram)],
    }),
    table: {
      columns: ['from', 'to', 'calls'],
      rows: histogram.map(({ fromS, toS, count }) => [
        formatDuration(fromS),
        formatDuration(toS),
        formatCount(count),
      ]),
    },
  }
}
