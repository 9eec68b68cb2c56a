/**
 * The estimator's part in the verdict on a metric. A change is established if its interval excludes zero, and its p-value is
 * significant after adjustment for the other primary metrics, so that adding metrics does not add false claims.
 */

import { formatPercent } from '../../formatting/format.ts'
import { MARGINS } from '../../judgement/margins.ts'
import { verdictOf } from '../../judgement/rule.ts'
import { METRICS } from '../../metrics/catalogue.ts'
import type {
  CompareOptions,
  Comparison,
  MetricComparison,
  Verdict,
} from '../../records/comparison.ts'
import type { Effect } from '../../statistics/effect.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import { leastSignFlipP } from '../../statistics/sign-flip.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'

/** Minimum number of blocks for a verdict. With fewer, the sign-flip test cannot reach p < 0.05. */
export const BLOCKS_MIN = 6

/** The smallest relative change that matters, unless `--margin` sets another. */
export const DEFAULT_MARGIN = MARGINS.usual
const BLOCKS_MAX = 1000

export type Criteria = {
  readonly better: 'lower' | 'higher'
  /** The smallest change that matters, on the scale that the metric is compared on. */
  readonly margin: number
  readonly alpha: number
  /** The number of metrics that share the significance level. */
  readonly tests: number
  /** The runs that each side needs, unless that is `BLOCKS_MIN`. */
  readonly countMin?: number
  /** Among the many other metrics, an interval alone would too often lie beyond the margin by chance. */
  readonly isPrimary?: boolean
  /** A sequential comparison has seen a change that needs no more blocks. */
  readonly isLarge?: boolean
}

export type Judgement = {
  readonly verdict: Verdict
  readonly reason: string | null
  readonly blocksToDecide: number | null
}

export type MetricEstimate = Omit<MetricComparison, keyof Judgement>
export type TestedMetric = { readonly estimate: MetricEstimate; readonly judgement: Judgement }

/** `p` is already adjusted for the other metrics. */
export function judge(effect: Effect, p: number | null, criteria: Criteria): Judgement {
  const { count, estimate, interval } = effect
  const { margin, alpha, better, isLarge = false, countMin = BLOCKS_MIN } = criteria
  const undecided = (reason: string): Judgement => ({
    verdict: 'inconclusive',
    reason,
    blocksToDecide: blocksToDecide(effect, criteria),
  })
  if (count < countMin && !isLarge)
    return undecided(`only ${count} of the ${countMin} runs needed per side`)
  if (interval === null || p === null)
    return undecided('the number of probes behind these rates is unknown')
  const [low, high] = interval
  const excludesZero = low > 0 || high < 0
  const reachesMargin = Math.abs(estimate) >= margin
  const isEstablished = excludesZero && (p <= alpha || isLarge || isClearBySize(effect, criteria))
  const verdict = verdictOf({ change: estimate, interval, margin, isEstablished, better })
  if (verdict !== 'inconclusive') return { verdict, reason: null, blocksToDecide: null }
  if (!excludesZero)
    return undecided('the interval includes both zero and changes beyond the margin')
  if (!reachesMargin) return undecided('there is a change, but it may be smaller than the margin')
  return undecided('the change is not significant with this many metrics and blocks')
}

/**
 * The sign-flip test ignores the size of a change, so with few blocks no change can pass it. An interval that lies beyond the
 * margin stands in for it, if it still excludes zero when the metrics share half its significance level (Bonferroni).
 * The half allows for this being a second chance.
 */
function isClearBySize(
  { test, count, estimate, interval }: Effect,
  { margin, alpha, tests, isPrimary }: Criteria,
): boolean {
  if (!isPrimary || !test.startsWith('sign-flip') || interval === null) return false
  const [low, high] = interval
  const widening =
    studentTQuantile(1 - alpha / (2 * tests), count - 1) / studentTQuantile(1 - alpha, count - 1)
  return (low > margin || high < -margin) && Math.abs(estimate) > (widening * (high - low)) / 2
}

/**
 * Estimates the fewest blocks that would reach a verdict with 80 % probability, if the estimate and spread stay as they
 * are. Null if there are too few blocks to know the spread, or if more than a thousand blocks would be needed. In that case the change is so
 * close to the margin that no practical number of blocks could show on which side of it the change lies.
 */
function blocksToDecide(
  effect: Effect,
  { margin, alpha, tests, countMin = BLOCKS_MIN }: Criteria,
): number | null {
  if (effect.count < Math.max(2, countMin)) return null
  const reachesMargin = Math.abs(effect.estimate) >= margin
  const allowedError = reachesMargin
    ? Math.abs(effect.estimate)
    : margin - Math.abs(effect.estimate)
  const suffices = (blocks: number) => {
    if (reachesMargin && effect.test !== 'welch' && leastSignFlipP(blocks) * tests > alpha)
      return false
    return effect.reachOf(blocks) <= allowedError
  }
  if (!suffices(BLOCKS_MAX)) return null
  return Math.max(firstWhere(countMin, BLOCKS_MAX, suffices), effect.count + 1)
}

const PRIMARY_MAX = 3

/**
 * Each metric's noise floor from an A/A comparison: the smallest relative margin at which the identical builds
 * count as equivalent. Covers only ratio metrics with enough blocks for a verdict.
 */
export function noiseFloors(aa: Comparison): ReadonlyMap<string, number> {
  return new Map(
    aa.metrics.flatMap(({ metric, test, scale, interval, base, candidate, blocks }) => {
      const count = test === 'welch' ? Math.min(base.runs, candidate.runs) : blocks.length
      if (scale !== 'ratio' || interval === null || count < BLOCKS_MIN) return []
      const largestLogChange = Math.max(...interval.map((end) => Math.abs(Math.log1p(end))))
      return [[metric, Math.expm1(largestLogChange)] as const]
    }),
  )
}

/** An error message if the options are invalid, otherwise undefined. */
export function optionsProblem(
  options: Pick<CompareOptions, 'margin' | 'primary' | 'noiseFloor' | 'metrics'>,
): string | undefined {
  const { margin, primary, noiseFloor, metrics = METRICS } = options
  if (!(margin > 0 && Number.isFinite(margin))) return 'the margin must be more than 0 %'
  if (primary.length === 0 || primary.length > PRIMARY_MAX) {
    return `expected 1 to ${PRIMARY_MAX} primary metrics, got ${primary.length}`
  }
  const unknown = primary.find((id) => !metrics.some((metric) => metric.id === id))
  if (unknown !== undefined) return `unknown metric ${unknown}`
  if (new Set(primary).size < primary.length) return 'a primary metric is named twice'
  return marginProblem(margin, noiseFloor)
}

/** An error message if the margin is below the noise floor, otherwise undefined. */
export function marginProblem(margin: number, noiseFloor: number | undefined): string | undefined {
  if (noiseFloor !== undefined && margin < noiseFloor) {
    return `a margin of ${formatPercent(margin)} is below this machine's noise floor: identical builds differed by up to ${formatPercent(noiseFloor)}`
  }
  return undefined
}
