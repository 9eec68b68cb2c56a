/**
 * Judges the metrics of one stage by t tests on their blocks.
 *
 * - regression, improvement: the estimate reaches the margin, and the change is shown to exceed half of it. All metrics
 *   and looks share one error rate.
 * - improvement, for a required metric: the estimate reaches the margin, and the change is shown to be below zero, as in
 *   a plain comparison. An improvement fails no gate, so it has an error rate of its own.
 * - regression, for a required metric: its whole interval lies beyond the margin, and the change is shown to be above zero.
 * - equivalent: a one-sided 95 % bound rules out a change for the worse of the size of the margin. A section needs that
 *   of all its required metrics at once, so this level needs no adjustment.
 */

import { formatBytes, formatDuration } from '../../formatting/format.ts'
import { SECTION_MARGINS } from '../../judgement/margins.ts'
import { verdictOf } from '../../judgement/rule.ts'
import { courseOfGrowth } from '../../metrics/resource-growth.ts'
import { onScaleOf } from '../../metrics/scale.ts'
import type {
  Change,
  MetricComparison,
  RunValues,
  Side,
  Verdict,
} from '../../records/comparison.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { counterChanges } from '../changes/counter-changes.ts'
import { runValues } from '../judgement/run-values.ts'
import { meanOfBlocks } from '../metrics/block-weights.ts'
import { compareSides } from '../metrics/compare-sides.ts'
import { BLOCKS_MIN } from '../metrics/judge.ts'
import { beyondMargin, isOnlyNotWorse, leaningOf } from '../metrics/leaning.ts'
import { type CheckedMetric, METRIC_CHECKS, type MetricCheck, type StageName } from './checks.ts'

type Sides<T> = Readonly<Record<'base' | 'candidate', T>>

/** The runs at the same index form a block. */
export type Blocks = Sides<readonly RunRecord[]>

/** A stage whose blocks have shown a leak also has one much longer run of each side. */
export type LongRuns = { readonly long?: Sides<RunRecord> }

/** The block counts at which a stage may stop. */
export const STAGE_LOOKS: Readonly<Record<StageName, readonly number[]>> = {
  steady: [BLOCKS_MIN, 9, 14, 40],
  crash: [12, 24],
  updates: [BLOCKS_MIN, 9, 14, 40],
}

/** The chance that any metric is a false regression. */
const ERROR_RATE = 0.02
const BOUND_COVERAGE = 0.9
/** One-sided, for each of the 14 looks at required metrics. A false improvement then has a chance of at most 5 %. */
const IMPROVEMENT_ALPHA = 0.0035
/** The same for a regression. It matters only if the noise is far larger than the margin, and then adds at most 3 %. */
const BEYOND_ALPHA = 0.002
/** A long run includes the filling of a cache, so less than this share of the short runs' pace counts as no growth. */
const PACE_SHARE_MIN = 0.25
const PAIRED = { normalizeBy: 'none', design: 'interleaved', seed: 0 } as const

export function judgeMetrics(
  stage: StageName,
  blocks: Blocks & LongRuns,
  margin: number,
): CheckedMetric[] {
  const checks = METRIC_CHECKS.filter((check) => check.stage === stage)
  const primary = checks.map(({ metric }) => metric)
  const options = { ...PAIRED, margin, primary }
  const { metrics } = compareSides(...pairedSides(blocks, primary), options)
  return checks.flatMap((check) =>
    metrics
      .filter(({ metric, change }) => metric === check.metric && change !== null)
      .map((metric) => unlessLevelledOff({ ...check, result: judged(metric, check) }, blocks.long)),
  )
}

/** Growth that the long runs do not keep up is a size, and no leak. */
function unlessLevelledOff(checked: CheckedMetric, long: LongRuns['long']): CheckedMetric {
  const { resource, metric, result } = checked
  if (resource === undefined || result.verdict !== 'regression' || long === undefined)
    return checked
  const [base = null, candidate = null] = [long.base, long.candidate].map(
    (run) => runValues(run).values[metric],
  )
  const { change, margin, unit } = result
  const size = peakOf(long.candidate, metric) - peakOf(long.base, metric)
  const paceMax = Math.min(PACE_SHARE_MIN * (change ?? 0), margin)
  // Without a size of a second's growth, the long runs have not met the cause at all.
  const hasSize = size >= (change ?? 0)
  if (base === null || candidate === null || !hasSize) return checked
  if (courseOfGrowth(change ?? 0, candidate - base, paceMax) !== 'levelled-off') return checked
  const amount = unit === 'bytes' ? formatBytes(size) : Math.round(size)
  const fine = `${resource} levelled off at ${amount} more within ${formatDuration(long.candidate.durationS)}`
  return { ...checked, fine, result: { ...result, verdict: 'equivalent', reason: fine } }
}

/** NaN if the run did not measure it. */
function peakOf({ resources, counters }: RunRecord, metric: string): number {
  const name = metric.replace('growth.', '')
  if (name === 'goroutines') return counters?.gauges.find((one) => one.name === name)?.max ?? NaN
  return (
    resources?.[name === 'memory' ? 'rssBytes' : (name as 'threads' | 'descriptors')].max ?? NaN
  )
}

/** The members' counters and gauges that changed in the runs with updates. */
export function countersUnderLoad(blocks: Blocks, margin: number): Change[] {
  const options = { ...PAIRED, margin, primary: [] }
  const changes = counterChanges(...pairedSides(blocks, []), options)
  return changes.map((change) => ({ ...change, stage: 'updates' }))
}

function pairedSides(blocks: Blocks, metrics: readonly string[]): [base: Side, candidate: Side] {
  const valuesOf = (record: RunRecord, at: number): RunValues => {
    const run = runValues(record, { block: at + 1, order: 'first' })
    return { ...run, values: Object.fromEntries(metrics.map((id) => [id, run.values[id] ?? null])) }
  }
  const sideOf = (label: keyof Blocks): Side => ({ label, runs: blocks[label].map(valuesOf) })
  return [sideOf('base'), sideOf('candidate')]
}

function judged(metric: MetricComparison, check: MetricCheck): MetricComparison {
  const { scale, blocks, baseLevel } = metric
  const onScale = onScaleOf(scale)
  // A heap that is still filling grows on both sides, so a leak must at least double the base's growth.
  const leakMargin = Math.max(check.leakPerS ?? metric.margin, baseLevel ?? 0)
  const otherMargin = Math.max(
    metric.margin,
    scale === 'ratio' ? (SECTION_MARGINS[check.metric] ?? 0) : 0,
  )
  const margin = check.leak === undefined ? otherMargin : leakMargin
  const { mean, error, degrees } = meanOfBlocks(metric)
  const alpha = ERROR_RATE / METRIC_CHECKS.length / STAGE_LOOKS[check.stage].length
  const reach = (coverage: number): number => studentTQuantile(coverage, degrees) * error
  const limit = onScale(margin)
  const verdictOfBlocks = (): Verdict => {
    if (blocks.length < BLOCKS_MIN) return 'inconclusive'
    const isShown = Math.abs(mean) - reach(1 - 2 * alpha) > limit / 2
    const isBetter = mean + reach(1 - 2 * IMPROVEMENT_ALPHA) < 0
    const isWorse =
      beyondMargin({ ...metric, margin }) === 'regression' && mean > reach(1 - 2 * BEYOND_ALPHA)
    return verdictOf({
      change: mean,
      // Only a change for the worse has to be ruled out.
      interval: [0, Math.max(0, mean + reach(BOUND_COVERAGE))],
      margin: limit,
      isEstablished: isShown || (check.isRequired === true && (isBetter || isWorse)),
    })
  }
  const verdict = verdictOfBlocks()
  const reason =
    verdict === 'inconclusive' ? 'a change beyond the margin is neither shown nor ruled out' : null
  return {
    ...metric,
    title: check.title ?? metric.title,
    margin,
    verdict,
    reason,
    blocksToDecide: null,
    pAdjusted: null,
  }
}

/** Whether further blocks would probably turn an equivalent section into an improvement. */
export function seemsImproved({ isRequired, result }: CheckedMetric): boolean {
  return isRequired === true && isOnlyNotWorse(result) && leaningOf(result) === 'better'
}

/** Whether a metric keeps its section from being equivalent. One that is not required must at least seem worse. */
export function isOpen({ isRequired, result }: CheckedMetric): boolean {
  const { verdict, change, interval, margin } = result
  const seemsWorse = (change ?? 0) >= margin && (interval?.[0] ?? 0) > 0
  return verdict === 'inconclusive' && (isRequired === true || seemsWorse)
}

/** Whether further blocks would probably turn an open section into a regression. */
export function seemsRegressed(checked: CheckedMetric): boolean {
  return isOpen(checked) && leaningOf(checked.result) === 'worse'
}
