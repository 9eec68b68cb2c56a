/** How far updates had spread after a given time, and their latency over the run. */
import { formatDuration, formatPercent } from '../formatting/format.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { Updates } from '../records/updates.ts'
import {
  axisEnd,
  durationAxis,
  log,
  logDurationAxis,
  logRange,
  round,
  shareAxis,
  titled,
} from './axes.ts'
import { baseOption, type Chart, type ChartOption, color, type Json, legend } from './chart.ts'
import { faultMarks, faultSummary } from './fault-marks.ts'
import { timeOption } from './layouts.ts'
import { type ColorName, hueAt } from './palette.ts'
import type { FunctionName } from './revive.ts'
import { lineSeries } from './series.ts'
import { shortNames } from './short-names.ts'

/** One line per run. Undefined if nothing was delivered. */
export function reachChart(
  runs: readonly { readonly name: string; readonly updates: Updates }[],
): Chart | undefined {
  const curves = runs.map(({ name, updates }) => ({ name, points: updates.reach.slice(1) }))
  const rows = curves.flatMap(({ name, points }) => points.map((point) => ({ name, ...point })))
  if (rows.length === 0) return undefined
  const range = logRange(rows.map(({ afterS }) => afterS))
  const series = curves.map(({ name, points }, index) => {
    const data = points.map(({ afterS, share }) => [log(afterS), round(share)])
    const ends =
      data.length === 0 ? [] : [[data[0]?.[0] ?? 0, 0], ...data, [range.max, data.at(-1)?.[1] ?? 0]]
    return line(name, hueAt(index), ends, 'percent')
  })
  return {
    id: 'update-reach',
    title: 'Share of members reached',
    summary: `Averaged over the updates of ${runs.length > 1 ? 'the first run of each configuration' : 'one run'}. A line that ends below 100 % shows missed deliveries.`,
    heightPx: 280,
    option: baseOption({
      legend: legend(series),
      xAxis: titled('Time since publication', logDurationAxis(range)),
      yAxis: shareAxis('Members reached'),
      series,
    }),
    table: {
      columns: ['', 'after', 'reached'],
      rows: rows.map(({ name, afterS, share }) => [
        name,
        formatDuration(afterS),
        formatPercent(share),
      ]),
    },
  }
}

/** Latency by time of publication and, if there were any, the misses. */
export function updatesOverTime({
  updates,
  durationS,
  faults,
  perAgent,
}: Pick<RunRecord, 'updates' | 'durationS' | 'faults'> & {
  readonly perAgent: readonly { readonly agent: string }[]
}): Chart[] {
  const slices = updates?.overTime ?? []
  const range = { fromS: 0, toS: durationS }
  const marks = faultMarks(faults, shortNames(perAgent.map(({ agent }) => agent)), range)
  const chart = (id: string, title: string, yAxis: ChartOption, series: ChartOption[]): Chart => ({
    id,
    title,
    summary: `By time of publication.${faultSummary(faults)}`,
    heightPx: 260,
    option: timeOption(range, yAxis, series, marks),
    table: {
      columns: ['time', 'mean', 'slowest', 'missed'],
      rows: slices.map(({ atS, meanS, maxS, missed }) => [
        atS.toFixed(2),
        formatDuration(meanS),
        formatDuration(maxS),
        formatPercent(missed),
      ]),
    },
  })
  const latencies = (key: 'meanS' | 'maxS') =>
    slices.map(({ atS, [key]: seconds }) => [round(atS), seconds === null ? null : log(seconds)])
  const timesS = slices.flatMap(({ meanS, maxS }) =>
    meanS === null || maxS === null ? [] : [meanS, maxS],
  )
  const missedShares = slices.map(({ atS, missed }) => [round(atS), round(missed)])
  const mostMissed = Math.max(0, ...slices.map(({ missed }) => missed))
  const latencyAxis = durationAxis('Latency', timesS)
  const latency = chart('update-latency', 'Update latency over the run', latencyAxis, [
    line('slowest', 'second', latencies('maxS'), 'log-duration'),
    line('mean', 'first', latencies('meanS'), 'log-duration'),
  ])
  const missedAxis = { ...shareAxis('Missed'), max: round(axisEnd(mostMissed)) }
  const misses = chart('update-misses', 'Missed deliveries over the run', missedAxis, [
    line('missed', 'dead', missedShares, 'percent'),
  ])
  return [...(timesS.length > 0 ? [latency] : []), ...(mostMissed > 0 ? [misses] : [])]
}

function line(name: string, hue: ColorName, data: Json, format: FunctionName): ChartOption {
  return lineSeries(name, hue, format, { data, lineStyle: { color: color(hue), width: 1.5 } })
}
