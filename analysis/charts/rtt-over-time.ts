/**
 * RTT over time. A small run shows every sample. A larger one shows the median, p99 and maximum per time bucket, and
 * the highest samples individually.
 */

import { formatCount, formatDuration, formatDurationShort, plural } from '../formatting/format.ts'
import {
  highestRtts,
  type Points,
  type RttBucket,
  rangeOf,
  rttBuckets,
  sampleWithOutcome,
} from '../metrics/latency/time-buckets.ts'
import type { ProbeTable } from '../records/probe-table.ts'
import type { RunRecord, SlowCycle } from '../records/run-record.ts'
import { log, logDurationAxis, round, timeAxis } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, type ChartOption, color, fn, type Json, legend } from './chart.ts'
import { faultMarks, faultSummary } from './fault-marks.ts'
import { DOT_LOOK, dotsOf, ringsOf } from './probe-dots.ts'
import { shortNames } from './short-names.ts'
import { timeoutMark } from './timeout-mark.ts'

const POINTS_MAX = 2000
const OUTLIERS_MAX = 600
/** The most marks drawn for each outcome that has no RTT. */
const MARKS_MAX = 400
const BUCKETS_MAX = 240
/** With fewer samples, a bucket's median is almost as noisy as a single sample. */
const SAMPLES_PER_BUCKET = 8

export type TimeChartInput = {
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
  const bucketCount = Math.min(
    BUCKETS_MAX,
    Math.max(6, Math.floor(probes.length / SAMPLES_PER_BUCKET)),
  )
  const buckets = rttBuckets(probes, range, bucketCount)
  const all = probes.length <= POINTS_MAX
  const single = highestRtts(probes, all ? POINTS_MAX : OUTLIERS_MAX)
  const relayed = sampleWithOutcome(probes, 'acked-indirect', MARKS_MAX)
  const lost = sampleWithOutcome(probes, 'timed-out', MARKS_MAX)
  const samplesS = [
    ...buckets.flatMap((bucket) => [bucket.p50S, bucket.maxS]),
    ...[...single.rows, ...relayed.rows].map((row) => probes.answerS[row] as number),
  ]
  const timeout = timeoutMark(samplesS, probeTimeoutS, {
    axis: 'yAxis',
    text: `probe timeout ${formatDurationShort(probeTimeoutS)}`,
  })

  const dotOf = dotsOf(probes, timeout.range.max)
  const curves: ChartOption[] = [
    {
      name: all ? 'one probe' : 'highest samples',
      ...DOT_LOOK,
      data: single.rows.map(dotOf),
      symbolSize: all && single.rows.length < 400 ? 5 : 4,
      itemStyle: { color: color('faint') },
      ...(timeout.markLine === undefined ? {} : { markLine: timeout.markLine }),
    },
    curve('p50', 'first', 2, buckets, (bucket) => bucket.p50S),
  ]
  if (!all) {
    curves.push(
      curve('p99', 'third', 1.5, buckets, (bucket) => bucket.p99S ?? Number.NaN),
      curve('max', 'muted', 1, buckets, (bucket) => bucket.maxS),
    )
  }
  curves.push(
    {
      name: 'indirect ack',
      ...DOT_LOOK,
      symbol: 'diamond',
      symbolSize: 7,
      data: relayed.rows.map(dotOf),
      itemStyle: { color: color('third') },
    },
    {
      name: 'timed out',
      ...DOT_LOOK,
      symbol: 'triangle',
      symbolRotate: 180,
      symbolSize: 9,
      data: lost.rows.map(dotOf),
      itemStyle: { color: color('second') },
    },
    ringsOf(probes, slowest, dotOf),
  )
  const drawn = curves.filter((series) => (series['data'] as readonly Json[]).length > 0)
  return {
    id: 'rtt-over-time',
    title: 'RTT over time',
    summary: summarize(buckets, all, single) + withoutRttText(relayed, lost) + faultSummary(faults),
    heightPx: 340,
    option: titledOption(
      { x: 'Time', y: 'RTT (log scale)' },
      {
        legend: legend(drawn),
        xAxis: timeAxis(range.fromS, range.toS),
        yAxis: logDurationAxis(timeout.range),
        series: [
          ...(all ? [] : bandOf(buckets)),
          ...drawn,
          ...faultMarks(faults, shortNames(probes.addresses), range),
        ],
      },
    ),
    table: bucketTable(buckets),
  }
}

/** A shaded band from the median to p99, or to the maximum if a bucket has no p99. */
function bandOf(buckets: readonly RttBucket[]): ChartOption[] {
  const known = buckets.filter(({ p50S }) => Number.isFinite(p50S))
  const edge = (of: (bucket: RttBucket) => number, opacity: number): ChartOption => ({
    type: 'line',
    data: known.map((bucket): Json => [round((bucket.fromS + bucket.toS) / 2), round(of(bucket))]),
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
  return {
    name,
    type: 'line',
    data,
    symbol: data.length === 1 ? 'circle' : 'none',
    lineStyle: { width },
    itemStyle: { color: color(hue) },
    // Let pointer events reach the dots under the line.
    silent: true,
    tooltip: { valueFormatter: fn('log-duration') },
  }
}

function summarize(buckets: readonly RttBucket[], all: boolean, single: Points): string {
  const [first] = buckets
  if (first === undefined) return 'No probe cycle was recorded.'
  const slice = formatDurationShort(first.toS - first.fromS)
  const shown = single.rows.length
  if (all) {
    return `Each dot is one of ${plural(shown, 'answered probe')}; the line is the median per ${slice}.`
  }
  return (
    `Median, p99 and maximum of ${plural(shown + single.left, 'answered probe')} per ${slice}; ` +
    `the ${formatCount(shown)} highest are drawn as dots.`
  )
}

function withoutRttText(relayed: Points, lost: Points): string {
  const countOf = ({ rows, left }: Points) => rows.length + left
  const through = countOf(relayed)
  const timedOut = countOf(lost)
  return (
    (through === 0
      ? ''
      : ` ${plural(through, 'probe')} received only an indirect ack (diamonds).`) +
    (timedOut === 0
      ? ' No probe timed out.'
      : ` ${plural(timedOut, 'probe')} timed out (triangles on the upper edge).`)
  )
}

/** Adjacent buckets are merged to give at most 30 rows. */
function bucketTable(buckets: readonly RttBucket[]): Chart['table'] {
  const group = Math.ceil(buckets.length / 30)
  const rows: string[][] = []
  for (let index = 0; index < buckets.length; index += group) {
    const some = buckets.slice(index, index + group)
    const [first, last] = [some[0] as RttBucket, some.at(-1) as RttBucket]
    const medians = some.map((bucket) => bucket.p50S).filter(Number.isFinite)
    const maxima = some.map((bucket) => bucket.maxS).filter(Number.isFinite)
    rows.push([
      `${formatDurationShort(first.fromS)} – ${formatDurationShort(last.toS)}`,
      formatCount(some.reduce((sum, bucket) => sum + bucket.count + bucket.relayed, 0)),
      formatCount(some.reduce((sum, bucket) => sum + bucket.timedOut, 0)),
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
