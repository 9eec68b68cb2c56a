/**
 * RTT over time. A small run shows every sample. A larger one shows the median, p99 and maximum per time bucket, and
 * the highest samples individually.
 */

import { durationAxis, log, logDurationAxis, round, timeAxis, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  type Json,
  legend,
} from '../../charts/chart.ts'
import { faultMarks, faultSummary } from '../../charts/fault-marks.ts'
import { timeOption } from '../../charts/layouts.ts'
import { lineSeries } from '../../charts/series.ts'
import { shortNames } from '../../charts/short-names.ts'
import {
  formatCount,
  formatDuration,
  formatDurationShort,
  plural,
} from '../../formatting/format.ts'
import { rollingJitter } from '../../metrics/latency/rolling-jitter.ts'
import {
  type TimedNouns,
  timedNouns,
  type WithAssumptions,
} from '../../metrics/latency/rtt-assumptions.ts'
import {
  highestRtts,
  type Points,
  type RttBucket,
  rangeOf,
  rttBuckets,
  sampleWithOutcome,
} from '../../metrics/latency/time-buckets.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import type { RunRecord, SlowCycle } from '../../records/run-record.ts'
import { DOT_STYLE, dotsOf, ringsOf } from './probe-dots.ts'
import { timeoutMark } from './timeout-mark.ts'

const POINTS_MAX = 2000
const OUTLIERS_MAX = 600
/** The most marks drawn for each outcome that has no RTT. */
const MARKS_MAX = 400
const BUCKETS_MAX = 240
/** With fewer samples, a bucket's median is almost as noisy as a single sample. */
const SAMPLES_PER_BUCKET = 8

export type TimeChartInput = WithAssumptions & {
  readonly probes: ProbeTable
  readonly durationS: number
  readonly probeTimeoutS: number | undefined
  readonly faults: RunRecord['faults']
  /** The slow cycles that the page describes in detail. */
  readonly slowest?: readonly SlowCycle[]
}

export function rttOverTime(input: TimeChartInput): Chart {
  const { probes, durationS, probeTimeoutS, faults, slowest = [] } = input
  const range = rangeOf(probes, durationS)
  const bucketCount = Math.max(6, Math.floor(probes.length / SAMPLES_PER_BUCKET))
  const buckets = rttBuckets(probes, range, Math.min(BUCKETS_MAX, bucketCount))
  const showsAllSamples = probes.length <= POINTS_MAX
  const plottedSamples = highestRtts(probes, showsAllSamples ? POINTS_MAX : OUTLIERS_MAX)
  const relayed = sampleWithOutcome(probes, 'acked-indirect', MARKS_MAX)
  const timedOutProbes = sampleWithOutcome(probes, 'timed-out', MARKS_MAX)
  const samplesS = [
    ...buckets.flatMap((bucket) => [bucket.p50S, bucket.maxS]),
    ...[...plottedSamples.rows, ...relayed.rows].map((row) => probes.answerS[row] as number),
  ]
  const { range: rttRange, ...mark } = timeoutMark(samplesS, probeTimeoutS, 'yAxis')

  const nouns = timedNouns(input)
  const dotOf = dotsOf(probes, rttRange.max)
  const curves: ChartOption[] = [
    {
      name: showsAllSamples ? `one ${nouns.probe}` : 'highest samples',
      ...DOT_STYLE,
      data: plottedSamples.rows.map(dotOf),
      symbolSize: showsAllSamples && plottedSamples.rows.length < 400 ? 5 : 4,
      itemStyle: { color: color('faint') },
      ...mark,
    },
    curve('p50', 'first', 2, buckets, (bucket) => bucket.p50S),
  ]
  if (!showsAllSamples) {
    curves.push(
      curve('p99', 'third', 1.5, buckets, (bucket) => bucket.p99S ?? Number.NaN),
      curve('max', 'muted', 1, buckets, (bucket) => bucket.maxS),
    )
  }
  curves.push(
    {
      name: 'indirect ack',
      ...DOT_STYLE,
      symbol: 'diamond',
      symbolSize: 7,
      data: relayed.rows.map(dotOf),
      itemStyle: { color: color('third') },
    },
    {
      name: 'timed out',
      ...DOT_STYLE,
      symbol: 'triangle',
      symbolRotate: 180,
      symbolSize: 9,
      data: timedOutProbes.rows.map(dotOf),
      itemStyle: { color: color('second') },
    },
    ringsOf(probes, slowest, dotOf, nouns),
  )
  const nonEmptySeries = curves.filter((series) => (series['data'] as readonly Json[]).length > 0)
  return {
    id: 'rtt-over-time',
    title: 'RTT over time',
    summary:
      summarize(buckets, showsAllSamples, plottedSamples, nouns) +
      withoutRttText(relayed, timedOutProbes, nouns) +
      faultSummary(faults),
    heightPx: 340,
    option: baseOption({
      legend: legend(nonEmptySeries),
      xAxis: titled('Time', timeAxis(range.fromS, range.toS)),
      yAxis: titled('RTT (log scale)', logDurationAxis(rttRange)),
      series: [
        ...(showsAllSamples ? [] : bandOf(buckets)),
        ...nonEmptySeries,
        ...faultMarks(faults, shortNames(probes.addresses), range),
      ],
    }),
    table: bucketTable(buckets),
  }
}

/** A shaded band from the median to p99, or to the maximum if a bucket has no p99. */
function bandOf(buckets: readonly RttBucket[]): ChartOption[] {
  const bucketsWithMedian = buckets.filter(({ p50S }) => Number.isFinite(p50S))
  const edge = (heightOf: (bucket: RttBucket) => number, opacity: number): ChartOption => ({
    type: 'line',
    data: bucketsWithMedian.map(
      (bucket): Json => [round((bucket.fromS + bucket.toS) / 2), round(heightOf(bucket))],
    ),
    stack: 'band',
    stackStrategy: 'all',
    symbol: 'none',
    silent: true,
    lineStyle: { width: 0 },
    areaStyle: { color: color('first'), opacity },
    tooltip: { show: false },
  })
  return [
    edge(({ p50S }) => log(p50S), 0),
    edge(({ p50S, p99S, maxS }) => log(p99S ?? maxS) - log(p50S), 0.15),
  ]
}

function curve(
  name: string,
  hue: 'first' | 'third' | 'muted',
  width: number,
  buckets: readonly RttBucket[],
  value: (bucket: RttBucket) => number,
): ChartOption {
  const data = buckets
    .filter((bucket) => Number.isFinite(value(bucket)))
    .map((bucket): Json => [round((bucket.fromS + bucket.toS) / 2), log(value(bucket))])
  return lineSeries(name, hue, 'log-duration', {
    data,
    symbol: data.length === 1 ? 'circle' : 'none',
    lineStyle: { width },
    // Let pointer events reach the dots under the line.
    silent: true,
  })
}

function summarize(
  buckets: readonly RttBucket[],
  showsAllSamples: boolean,
  plottedSamples: Points,
  { probe, cycle }: TimedNouns,
): string {
  const [first] = buckets
  if (first === undefined) return `No ${cycle} was recorded.`
  const bucketLength = formatDurationShort(first.toS - first.fromS)
  const dotCount = plottedSamples.rows.length
  if (showsAllSamples) {
    return `Each dot is one of ${plural(dotCount, `answered ${probe}`)}; the line is the median per ${bucketLength}.`
  }
  return (
    `Median, p99 and maximum of ${plural(dotCount + plottedSamples.left, `answered ${probe}`)} per ${bucketLength}; ` +
    `the ${formatCount(dotCount)} highest are drawn as dots.`
  )
}

function withoutRttText(relayed: Points, timedOutProbes: Points, { probe }: TimedNouns): string {
  const countOf = ({ rows, left }: Points) => rows.length + left
  const indirectCount = countOf(relayed)
  const timedOut = countOf(timedOutProbes)
  return (
    (indirectCount === 0
      ? ''
      : ` ${plural(indirectCount, probe)} received only an indirect ack (diamonds).`) +
    (timedOut === 0 ? '' : ` ${plural(timedOut, probe)} timed out (triangles on the upper edge).`)
  )
}

/** Adjacent buckets are merged to give at most 30 rows. */
function bucketTable(buckets: readonly RttBucket[]): Chart['table'] {
  const bucketsPerRow = Math.ceil(buckets.length / 30)
  const rows: string[][] = []
  for (let index = 0; index < buckets.length; index += bucketsPerRow) {
    const rowBuckets = buckets.slice(index, index + bucketsPerRow)
    const [first, last] = [rowBuckets[0] as RttBucket, rowBuckets.at(-1) as RttBucket]
    const medians = rowBuckets.map((bucket) => bucket.p50S).filter(Number.isFinite)
    const maxima = rowBuckets.map((bucket) => bucket.maxS).filter(Number.isFinite)
    rows.push([
      `${formatDurationShort(first.fromS)} – ${formatDurationShort(last.toS)}`,
      formatCount(rowBuckets.reduce((sum, bucket) => sum + bucket.count + bucket.relayed, 0)),
      formatCount(rowBuckets.reduce((sum, bucket) => sum + bucket.timedOut, 0)),
      formatDuration(medians.length === 0 ? undefined : Math.min(...medians)),
      formatDuration(medians.length === 0 ? undefined : Math.max(...medians)),
      formatDuration(maxima.length === 0 ? undefined : Math.max(...maxima)),
    ])
  }
  return {
    columns: ['time', 'answered', 'timed out', 'lowest median', 'highest median', 'max'],
    rows,
  }
}

const STEPS = 200
const STEPS_PER_WINDOW = 20
const SAMPLES_PER_WINDOW_MIN = 5

/** RTT jitter over time: the standard deviation in a sliding window. */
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
  const marks = faultMarks(faults, shortNames(probes.addresses), range)
  return {
    id: 'rolling-jitter',
    title: 'Rolling jitter',
    summary: `Standard deviation of RTT over a sliding window of ${window}. ${extent}${faultSummary(faults)}`,
    heightPx: 280,
    option: {
      ...timeOption(range, durationAxis('Jitter (log scale)', values), [series], marks),
      legend: { show: false },
      grid: { left: 4, right: 18, top: 24, bottom: 8, outerBoundsMode: 'same' },
    },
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
