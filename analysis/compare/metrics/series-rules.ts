/** What differs when the metrics are series from another tool's files. */

import { plural } from '../../formatting/format.ts'
import { MARGIN_FACTORS, MARGINS } from '../../judgement/margins.ts'
import { isChange } from '../../judgement/rule.ts'
import type { Comparison, MetricComparison, Verdict } from '../../records/comparison.ts'
import type { Quantity } from '../../records/quantity.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'
import { mayBeMerit } from '../samples/units.ts'
import { BLOCKS_MIN, type MetricEstimate } from './judge.ts'
import { beyondMargin } from './leaning.ts'

/**
 * Five runs a side are usual for Go and JMH, and enough for an unpaired test: two such groups fail to overlap by chance
 * in 0.8 % of cases. Bare numbers need six, so that they keep the verdicts of earlier releases.
 */
const NAMED_RUNS_MIN = 5

/** The significance level of a suite's primary metrics. Its other measures can raise alarms too, and all must stay below 5 %. */
export const SUITE_ALPHA = 0.025

/** A table may have ten columns, and each is a further chance of a false change. */
const COLUMN_CONFIDENCE = 0.998
const TAIL_RISE_MAX = 1 + MARGINS.timingBound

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

/**
 * A percentile of a recording is rarely known to within the margin. It need not be, unless it seems clearly worse. The median
 * must be if the recording's mean, which is more precise, is not compared.
 */
export function boundedPercentiles(
  metrics: readonly Quantity[],
  primary: readonly string[],
): string[] {
  const means = metrics.filter(({ id, recorded }) => !recorded && primary.includes(id))
  return metrics.flatMap(({ id, series, recorded }) => {
    if (!recorded || recorded.candidate.value > TAIL_RISE_MAX * recorded.base.value) return []
    const hasMean = means.some((one) => one.series?.name === series?.name)
    return series?.percentile !== 50 || hasMean ? id : []
  })
}

export function isCompared({ base, candidate }: MetricComparison): boolean {
  return base.runs > 0 && candidate.runs > 0
}

export function fewerRuns({ base, candidate }: MetricEstimate): number {
  return Math.min(base.runs, candidate.runs)
}

export function hasFewRuns(metric: MetricEstimate): boolean {
  return fewerRuns(metric) < runsNeeded(metric)
}

/**
 * In a table of several benchmarks, the runs of a whole column count towards the minimum. A benchmark with few runs has then regressed
 * if its own interval lies beyond the margin, or if it and its column have moved further than the machine's drift explains.
 */
export function regressionsDespiteFewRuns(metrics: readonly MetricEstimate[]): Set<string> {
  const ids = new Set<string>()
  const inTables = metrics.filter(
    ({ role, scale, series }) =>
      role === 'primary' && scale === 'ratio' && series?.column && !series.percentile,
  )
  for (const column of Map.groupBy(inTables, ({ series }) => series?.column).values()) {
    const logRatios = column.flatMap(({ base, candidate }) =>
      base.values
        .slice(0, candidate.runs)
        .map((one, at) => Math.log((candidate.values[at] ?? one) / one)),
    )
    if (logRatios.length < NAMED_RUNS_MIN) continue
    const { mean, error, degrees } = weightedMean(logRatios)
    const reach = studentTQuantile(COLUMN_CONFIDENCE, degrees) * error
    const [low, high] = [Math.expm1(mean - reach), Math.expm1(mean + reach)]
    for (const row of column.filter(hasFewRuns)) {
      const isTested = fewerRuns(row) > 2 && (row.pAdjusted ?? 1) <= SUITE_ALPHA
      const interval = [Math.min(low, row.change ?? 0), Math.max(high, row.change ?? 0)] as const
      const withColumn = { ...row, interval, margin: MARGIN_FACTORS.drift * row.margin }
      const verdict = (isTested && beyondMargin(row)) || beyondMargin(withColumn)
      if (verdict === 'regression') ids.add(row.metric)
    }
  }
  return ids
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
export function directionObjection(metric: MetricEstimate, claim: Verdict): string | undefined {
  const { series, role, unit } = metric
  if (!series?.isDirectionUnknown || !isChange(claim)) return undefined
  const mayBeLoss = unit === 'per-second' || mayBeMerit(series.column ?? series.name)
  const stands = role === 'primary' && (claim === 'regression' || !mayBeLoss)
  return stands ? undefined : 'it is unknown whether higher or lower is better'
}

/** A run that failed may have done none of its work. So a side whose runs failed can lose, as by a timeout, but cannot win. */
export function failureObjection({ series }: MetricEstimate, claim: Verdict): string | undefined {
  const side = series?.failedSide
  const loss = side === 'base' ? 'improvement' : 'regression'
  return side && claim !== loss ? `most runs of the ${side} failed` : undefined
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

/** Whether the main result is a change of which nobody has said whether it is for the better. */
export function isOnlyMoved({ metrics = [] }: Comparison): boolean {
  return (
    metrics.some(({ role, series }) => role === 'primary' && series?.hasMoved) &&
    metrics.every(({ verdict, series }) => verdict !== 'regression' || series?.hasMoved)
  )
}
