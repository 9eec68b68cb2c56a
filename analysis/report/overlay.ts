/** Overlays several measurements on one scale: their RTT distributions, and their medians over time. */

import { durationAxis, log, round, stepsUpTo } from '../charts/axes.ts'
import { type Chart, type ChartOption, type Json, legend } from '../charts/chart.ts'
import { cumulativeOption, timeOption } from '../charts/layouts.ts'
import { HUES, hueAt } from '../charts/palette.ts'
import type { FunctionName } from '../charts/revive.ts'
import { lineSeries } from '../charts/series.ts'
import { formatCount, formatDuration, plural } from '../formatting/format.ts'
import { roughPercentiles } from '../metrics/latency/missing-percentile.ts'
import { type Ranked, rank } from '../metrics/latency/ranked.ts'
import type { Samples } from '../metrics/latency/samples.ts'
import { summarizeSamples } from '../metrics/latency/summarize-latency.ts'
import { rangeOf, rttBuckets, rttsOf } from '../metrics/latency/time-buckets.ts'
import type { ProbeTable } from '../records/probe-table.ts'

export type Measured = {
  readonly name: string
  readonly probes: ProbeTable
  readonly durationS: number
}

/** Line styles distinguish measurements once the colours repeat. */
const DASHES = ['solid', 'dashed', 'dotted'] as const
const CURVE_POINTS = 200
const BUCKETS = 60
/** A legend with more names than this is paginated. */
const NAMES_MAX = 8

/** Overlays several measurements, omitting those without RTTs. Empty for a single measurement. */
export function chartsTogether(inputs: readonly Measured[]): Chart[] {
  const measurements = inputs
    .map((one) => ({ ...one, samples: rttsOf(one.probes) }))
    .filter(({ samples }) => samples.count > 0)
    .map((one) => ({ ...one, rtts: rank([one.samples]) }))
  if (measurements.length < 2) return []
  return [cumulativeOverlay(measurements), medianOverlay(measurements)]
}

type RankedMeasurement = Measured & { readonly samples: Samples; readonly rtts: Ranked }

function cumulativeOverlay(measurements: readonly RankedMeasurement[]): Chart {
  const series = measurements.map(({ name, rtts }, index) => {
    const data = stepsUpTo(1, CURVE_POINTS).map((share) => [
      log(rtts.quantile(share)),
      round(share),
    ])
    return curve(name, index, 'percent', data)
  })
  const ends = measurements.flatMap(({ samples }) => [samples.minS, samples.maxS])
  return {
    ...heightAndTable(measurements),
    id: 'cumulative-together',
    title: 'RTT distribution by input',
    summary: `Cumulative share of round trips at or below each RTT. ${fastestText(measurements)}`,
    option: { ...cumulativeOption(series, ends), legend: legendOf(series) },
  }
}

function medianOverlay(measurements: readonly RankedMeasurement[]): Chart {
  const ranges = measurements.map(({ probes, durationS }) => rangeOf(probes, durationS))
  const toS = Math.max(...ranges.map((range) => range.toS))
  const fromS = Math.min(...ranges.map((range) => range.fromS))
  const buckets = measurements.map(({ probes }) =>
    rttBuckets(probes, { fromS, toS }, BUCKETS).filter(({ p50S }) => Number.isFinite(p50S)),
  )
  const series = measurements.map(({ name }, index) => {
    const data = (buckets[index] ?? []).map((one) => [
      round((one.fromS + one.toS) / 2),
      log(one.p50S),
    ])
    return curve(name, index, 'log-duration', data)
  })
  const mediansS = buckets.flat().map(({ p50S }) => p50S)
  const yAxis = durationAxis('Median RTT (log scale)', mediansS)
  return {
    ...heightAndTable(measurements),
    id: 'medians-together',
    title: 'Median RTT over time by input',
    summary: `The median RTT per ${formatDuration((toS - fromS) / BUCKETS)}. Time is relative to the start of each measurement.`,
    option: { ...timeOption({ fromS, toS }, yAxis, series), legend: legendOf(series) },
  }
}

function curve(name: string, index: number, format: FunctionName, data: Json): ChartOption {
  const type = DASHES[Math.floor(index / HUES.length) % DASHES.length] ?? 'solid'
  return lineSeries(name, hueAt(index), format, { data, lineStyle: { width: 2, type } })
}

function legendOf(series: readonly ChartOption[]): ChartOption {
  return { ...legend(series), ...(series.length > NAMES_MAX && { type: 'scroll' }) }
}

/** The height allows a legend line for each name. */
function heightAndTable(
  measurements: readonly RankedMeasurement[],
): Pick<Chart, 'heightPx' | 'table'> {
  const rows = measurements.map(({ name, samples, rtts }) => {
    const rtt = summarizeSamples([samples])
    const rough = roughPercentiles(rtt, rtts)
    const percentiles = (['p50', 'p90', 'p99'] as const).map((key) =>
      rtt[key] === null ? `~${formatDuration(rough[key])}` : formatDuration(rtt[key]),
    )
    return [
      name,
      formatCount(rtt.count),
      ...percentiles,
      ...[rtt.max, rtt.jitter].map(formatDuration),
    ]
  })
  return {
    heightPx: 300 + 14 * Math.min(measurements.length, NAMES_MAX),
    table: { columns: ['', 'RTTs', 'p50', 'p90', 'p99', 'max', 'jitter'], rows },
  }
}

function fastestText(measurements: readonly RankedMeasurement[]): string {
  const [fastest, ...others] = measurements
    .map(({ name, rtts }) => ({ name, p50S: rtts.quantile(0.5) }))
    .sort((a, b) => a.p50S - b.p50S)
  const slowest = others.at(-1)
  if (fastest === undefined || slowest === undefined) return ''
  return `Of ${plural(measurements.length, 'measurement')} the lowest median is ${formatDuration(fastest.p50S)} (${fastest.name}), the highest ${formatDuration(slowest.p50S)} (${slowest.name}).`
}
