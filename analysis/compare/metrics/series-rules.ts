/** What differs when the metrics are series from another tool's files. */

import { plural } from '../../formatting/format.ts'
import type { CompareOptions, MetricComparison } from '../../records/comparison.ts'
import type { Quantity } from '../../records/quantity.ts'
import { mayBeMerit } from '../samples/units.ts'
import { BLOCKS_MIN } from './judge.ts'

/**
 * Five runs a side are usual for Go and JMH, and enough for an unpaired test: two such groups fail to overlap by chance
 * in 0.8 % of cases. Bare numbers need six, so that they keep the verdicts of earlier releases.
 */
const NAMED_RUNS_MIN = 5

/** The significance level of a suite's primary metrics. Its other measures can raise alarms too, and all must stay below 5 %. */
export const SUITE_ALPHA = 0.025

const TAIL_RISE_MAX = 1.15

export function runsNeeded({ series }: Pick<Quantity, 'series'> = {}): number {
  if (series?.percentile) return 1
  return series === undefined || series.kind === 'list' ? BLOCKS_MIN : NAMED_RUNS_MIN
}

/** A suite has several benchmarks, commands or columns, which were matched by name. */
export function isSuite(metrics: readonly Pick<Quantity, 'series'>[] = []): boolean {
  return metrics.some(({ series }) => series?.name !== metrics[0]?.series?.name)
}

/** Whether the files were compared as distributions. */
export function hasPercentiles(metrics: readonly Pick<Quantity, 'series'>[]): boolean {
  return metrics.some(({ series }) => series?.percentile)
}

/** The tail of a recording is rarely known to within the margin. It need not be, unless it seems clearly worse. */
export function boundedTails(metrics: readonly Quantity[] = []): Pick<CompareOptions, 'bounded'> {
  const tails = metrics.filter(
    ({ series, recorded }) =>
      recorded &&
      series?.percentile !== 50 &&
      recorded.candidate.value <= TAIL_RISE_MAX * recorded.base.value,
  )
  return tails.length > 0 ? { bounded: tails.map(({ id }) => id) } : {}
}

export function isCompared({ base, candidate }: MetricComparison): boolean {
  return base.runs > 0 && candidate.runs > 0
}

export function fewerRuns({ base, candidate }: MetricComparison): number {
  return Math.min(base.runs, candidate.runs)
}

export function hasFewRuns(metric: MetricComparison): boolean {
  return fewerRuns(metric) < runsNeeded(metric)
}

/** `3 benchmarks`. */
export function seriesCount(metrics: readonly MetricComparison[]): string {
  const names = new Set(metrics.map(({ series }) => series?.name))
  const { kind = 'metric', column } = metrics[0]?.series ?? {}
  return column === undefined ? plural(names.size, kind) : `${names.size} series`
}

/**
 * A change in an unknown direction gets no ✓. Most series are costs, so for the gates a rise of a primary metric stays a
 * regression, and a fall an improvement. The fall of a rate or a score is left open.
 */
export function withoutAssumedDirection(metric: MetricComparison): MetricComparison {
  const { series, verdict, role } = metric
  if (!series?.isDirectionUnknown || verdict === 'equivalent' || verdict === 'inconclusive')
    return metric
  const marked = { ...metric, series: { ...series, hasMoved: true } } as const
  const mayBeLoss = metric.unit === 'per-second' || mayBeMerit(series.column ?? series.name)
  if (role === 'primary' && (verdict === 'regression' || !mayBeLoss)) return marked
  return {
    ...marked,
    verdict: 'inconclusive',
    reason: 'it is unknown whether higher or lower is better',
  }
}

/** A run that failed may have done none of its work. So a side whose runs failed can lose, as by a timeout, but cannot win. */
export function withoutGainByFailure(metric: MetricComparison): MetricComparison {
  const side = metric.series?.failedSide
  const loss = side === 'base' ? 'improvement' : 'regression'
  if (side === undefined || metric.verdict === loss) return metric
  return { ...metric, verdict: 'inconclusive', reason: `most runs of the ${side} failed` }
}

export function isOpenByFailure({ series, verdict }: MetricComparison): boolean {
  return series?.failedSide !== undefined && verdict === 'inconclusive'
}

/** Regressions, then what is undecided and may be one, improvements, the rest, and last what only one side has. */
export function worstFirst(metrics: readonly MetricComparison[]): MetricComparison[] {
  return metrics.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || largestFirst(a, b) || (a.metric < b.metric ? -1 : 1),
  )
}

/** Whether the estimate is worse by more than the margin, however uncertain it is. */
export function seemsWorse({ better, change, margin }: MetricComparison): boolean {
  return (better === 'lower' ? 1 : -1) * (change ?? 0) > margin
}

function rankOf(metric: MetricComparison): number {
  const { verdict, series } = metric
  if (!isCompared(metric)) return 5
  const ofUndecided = seemsWorse(metric) || series?.hasMoved ? 1 : 3
  return { regression: 0, inconclusive: ofUndecided, improvement: 2, equivalent: 4 }[verdict]
}

/** A change says less if its direction is unknown, or if it is unconfirmed and starts from zero, which may be one tick of a clock. */
function vaguenessOf({ series, verdict, baseLevel, change }: MetricComparison): number {
  if (!change) return 4
  const isFromZero = verdict === 'inconclusive' && baseLevel === 0
  return (series?.isDirectionUnknown ? 2 : 0) + Number(isFromZero)
}

/** The largest change first, whatever its verdict. */
export function largestFirst(a: MetricComparison, b: MetricComparison): number {
  return vaguenessOf(a) - vaguenessOf(b) || sizeOf(b) - sizeOf(a)
}

/** From 0 for no change to 1 for a change from or to zero, so that it ranks ratios and differences alike. */
function sizeOf({ baseLevel, candidateLevel }: MetricComparison): number {
  const [before, after] = [baseLevel ?? 0, candidateLevel ?? 0]
  return before === after ? 0 : Math.abs(after - before) / (Math.abs(before) + Math.abs(after))
}
