/**
 * Gives each metric its verdict. A test makes a *claim*, and that stands unless other evidence objects. The sections of `--all`
 * judge their metrics by rules of their own (`sections/judge-metrics.ts`).
 *
 * The primary metrics have their own error rate. The chance of any other false change is at most 1.7 %: 0.5 % for the secondary
 * metrics, 0.2 % for the members' counters, and 1 % for the untimed trials. `--all` adds 0.2 % for the counters under updates.
 */
import { MARGIN_FACTORS } from '../../judgement/margins.ts'
import { isChange, verdictOf } from '../../judgement/rule.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { onScaleOf } from '../../metrics/scale.ts'
import type { CompareOptions, MetricComparison, Spread, Verdict } from '../../records/comparison.ts'
import { studentTWithin } from '../../statistics/student-t.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'
import { meanOfBlocks } from './block-weights.ts'
import { roundsObjection } from './confirmation.ts'
import type { MetricEstimate, TestedMetric } from './judge.ts'
import { directionObjection, failureObjection, regressionsDespiteFewRuns } from './series-rules.ts'

/** What the rest of a comparison knows about its secondary metrics, by their ids. */
export type OtherEvidence = {
  /** The sections of `--all` have their own error rate for these. */
  readonly judgedElsewhere?: readonly string[]
  /** Longer runs did not have their growth. */
  readonly levelledOff?: readonly string[]
  /** The ratio by which a shorter RTT has made the members probe more often. */
  readonly pace?: number
}

const SECONDARY_ALPHA = 0.005
/** Fewer runs than this give too poor an estimate of the spread between runs. */
const RUNS_MIN = 4
/** These metrics do not depend on the machine's speed, which drifts between runs that were not interleaved. */
const UNTIMED = ['memory', 'messages', 'traffic'] as const
export const MACHINE_CHANGED = 'it measures the machine, not the subject'
const NOT_SIGNIFICANT =
  'the change is not significant with this many metrics; name it with --primary to test it'

/** Without `evidence`, secondary metrics need only their q-value, as in the library's `compareSides`. */
export function judgeEstimates(
  tested: readonly TestedMetric[],
  options: CompareOptions,
  evidence: OtherEvidence | undefined,
): MetricComparison[] {
  const { judgedElsewhere = [] } = evidence ?? {}
  const estimates = tested.map(({ estimate }) => estimate)
  const secondary = estimates.filter(
    (one) => isSecondary(one) && !judgedElsewhere.includes(one.metric),
  )
  const regressed = regressionsDespiteFewRuns(estimates)
  return tested.map(({ estimate, judgement }) => {
    const { metric, role, series } = estimate
    const isStrict = evidence && role !== 'primary' && !series?.isDirectionUnknown
    const ofFewRuns = regressed.has(metric) ? 'regression' : undefined
    const shown = isStrict
      ? strictChange(estimate, SECONDARY_ALPHA / secondary.length, options)
      : ofFewRuns
    const claim = shown ?? judgement.verdict
    const ofFailure = failureObjection(estimate, claim)
    const objection =
      ofFailure ??
      roundsObjection(estimate, claim, options) ??
      directionObjection(estimate, claim) ??
      (isStrict ? secondaryObjection(estimate, claim, shown, evidence) : undefined)
    const hasMoved = series?.isDirectionUnknown && isChange(claim) && !ofFailure
    return {
      ...estimate,
      ...(hasMoved && { series: { ...series, hasMoved } }),
      verdict: objection ? 'inconclusive' : claim,
      reason: objection ?? (shown ? null : judgement.reason),
      blocksToDecide: shown ? null : judgement.blocksToDecide,
    }
  })
}

function secondaryObjection(
  estimate: MetricEstimate,
  claim: Verdict,
  shown: Verdict | undefined,
  { levelledOff = [], pace = 1 }: OtherEvidence,
): string | undefined {
  if (isChange(claim) && !shown) return isSecondary(estimate) ? NOT_SIGNIFICANT : MACHINE_CHANGED
  if (claim !== 'regression') return undefined
  const { metric, change, margin, scale } = estimate
  if (levelledOff.includes(metric)) return 'longer runs show no leak'
  const isRate = scale === 'ratio' && isFrom(metric, 'cpu', 'messages', 'traffic')
  const isOfPace = isRate && pace > 1 && 1 + (change ?? 0) < pace * (1 + margin)
  return isOfPace
    ? 'the members probe more often, because their round trips are shorter'
    : undefined
}

/** Excludes the baseline RTT, because it measures the machine and not the implementation under test. */
function isSecondary({ role, metric, change }: MetricEstimate): boolean {
  return role === 'exploratory' && change !== null && !isFrom(metric, 'bareRtt')
}

/** A secondary change is established if a t test shows that it exceeds half the margin. */
function strictChange(
  metric: MetricEstimate,
  alpha: number,
  { design }: CompareOptions,
): Verdict | undefined {
  const { base, candidate, blocks, scale, better } = metric
  const onScale = onScaleOf(scale)
  const isPaired = design === 'interleaved'
  const count = isPaired ? blocks.length : Math.min(base.values.length, candidate.values.length)
  if (count < RUNS_MIN || !isSecondary(metric)) return undefined
  const isAllocation = !!metric.series?.measure && ['bytes', 'count'].includes(metric.unit)
  const margins =
    isPaired || isAllocation || isFrom(metric.metric, ...UNTIMED) ? 1 : MARGIN_FACTORS.drift
  const margin = margins * onScale(metric.margin)
  const change = onScale(metric.change ?? 0)
  const meanOf = ({ values }: Spread) =>
    weightedMean(scale === 'ratio' ? values.map(Math.log) : values)
  const means = isPaired ? [meanOfBlocks(metric)] : [meanOf(base), meanOf(candidate)]
  const error = Math.hypot(...means.map(({ error }) => error))
  const degrees = Math.min(...means.map(({ degrees }) => degrees))
  const excess = Math.abs(change) - margin / 2
  const isEstablished = excess > 0 && 1 - studentTWithin(excess / error, degrees) <= alpha
  const verdict = verdictOf({ change, interval: null, margin, isEstablished, better })
  return isChange(verdict) ? verdict : undefined
}
