/** The RTT distributions of both sides, as cumulative curves and as tails. Each side's runs are merged. */

import type { Histogram } from 'hdr-histogram-js'
import { log, round, stepsUpTo } from '../../charts/axes.ts'
import type { Chart } from '../../charts/chart.ts'
import { cumulativeOption, tailOption } from '../../charts/layouts.ts'
import { boundSeries, lineSeries } from '../../charts/series.ts'
import { formatDuration, plural } from '../../formatting/format.ts'
import { mergeHistograms } from '../../metrics/latency/rtt-histogram.ts'
import type { Tail } from '../../records/tail.ts'
import type { RunHistogram } from '../metrics/shift-function.ts'

/** RTT histograms of each side's runs. */
export type RttHistograms = {
  readonly base: readonly RunHistogram[]
  readonly candidate: readonly RunHistogram[]
}

const NANOSECOND = 1e-9
const POINTS = 200
const NINES_MAX = 6
const TABLE_QUANTILES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999]

type Curve = { readonly name: string; readonly hue: 'first' | 'second'; readonly of: Histogram }

/** Returns no charts if a side has no RTTs. */
export function distributionCharts({ base, candidate }: RttHistograms, tail?: Tail): Chart[] {
  const curves: readonly [Curve, Curve] = [
    { name: 'base', hue: 'first', of: mergedHistogram(base) },
    { name: 'candidate', hue: 'second', of: mergedHistogram(candidate) },
  ]
  if (curves.some(({ of }) => of.totalCount === 0)) return []
  return [tailChart(curves, tail), cumulativeChart(curves)]
}

function mergedHistogram(runs: readonly RunHistogram[]): Histogram {
  return mergeHistograms(runs.map(({ encoded }) => encoded))
}

function cumulativeChart(curves: readonly [Curve, Curve]): Chart {
  // The top 1 % is left to the tail chart, because it would stretch this axis until the curves are unreadable.
  const shares = stepsUpTo(0.99, POINTS)
  const series = curves.map(({ name, hue, of }) => {
    const data = shares.map((share) => [log(valueAt(of, share)), round(share)])
    return lineSeries(name, hue, 'percent', { data })
  })
  const endsS = curves.flatMap(({ of }) => [valueAt(of, 0), valueAt(of, 0.99)])
  const [base, candidate] = curves
  return {
    id: 'comparison-cumulative',
    title: 'RTT distribution up to p99',
    summary:
      `${plural(base.of.totalCount, 'round trip')} of the base and ${plural(candidate.of.totalCount, 'round trip')} of the candidate, all runs together. ` +
      'The curve further left is faster, provided that machine load was the same.',
    heightPx: 280,
    option: { ...cumulativeOption(series, endsS), tooltip: { trigger: 'item', confine: true } },
    table: quantileTable(curves),
  }
}

function tailChart(curves: readonly [Curve, Curve], tail: Tail | undefined): Chart {
  const smallestCount = Math.min(...curves.map(({ of }) => of.totalCount))
  // The axis ends at the highest percentile that both sides have enough samples to resolve.
  const nines = Math.min(NINES_MAX, Math.max(1, Math.log10(smallestCount)))
  const series = curves.map(({ name, hue, of }) => {
    const data = stepsUpTo(nines, POINTS).map((at) => [round(at), log(valueAt(of, 1 - 10 ** -at))])
    return lineSeries(name, hue, 'log-duration', { data })
  })
  const endsS = curves.flatMap(({ of }) => [valueAt(of, 0), valueAt(of, 1 - 10 ** -nines)])
  if (tail) {
    const limit = [0, round(nines)].map((at) => [at, log(tail.limitS)])
    series.push(boundSeries('limit for slow probes', 'log-duration', limit))
    endsS.push(tail.limitS)
  }
  return {
    id: 'comparison-tail',
    title: 'Tail latency by percentile',
    summary:
      'Each step to the right is ten times rarer. The right end rests on a few samples and varies even between identical builds.',
    heightPx: 280,
    option: tailOption(series, nines, endsS),
    table: quantileTable(curves),
  }
}

function quantileTable(curves: readonly [Curve, Curve]): Chart['table'] {
  return {
    columns: ['percentile', ...curves.map(({ name }) => name)],
    rows: TABLE_QUANTILES.map((q) => [
      `p${round(q * 100)}`,
      ...curves.map(({ of }) => formatDuration(valueAt(of, q))),
    ]),
  }
}

function valueAt(histogram: Histogram, share: number): number {
  return histogram.getValueAtPercentile(100 * share) * NANOSECOND
}
