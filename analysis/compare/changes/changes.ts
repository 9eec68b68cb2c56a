/**
 * Lists the statistically significant changes in a comparison. The primary metrics have their own error rate. The
 * probability that any other listed change is a false positive is at most 1.7 % per comparison: 0.5 % for the secondary
 * metrics, 0.2 % for the members' counters, and 1 % for the untimed trials. `--all` adds 0.2 % for the counters of its
 * runs with updates.
 */

import { isChange, verdictOf } from '../../judgement/rule.ts'
import { isFrom } from '../../metrics/catalogue.ts'
import { onScaleOf } from '../../metrics/scale.ts'
import type {
  Change,
  CompareOptions,
  Comparison,
  MetricComparison,
  Verdict,
} from '../../records/comparison.ts'
import type { Explanation } from '../../records/explanation.ts'
import { studentTWithin } from '../../statistics/student-t.ts'
import { weightedMean } from '../../statistics/weighted-mean.ts'
import { unlessRefuted } from '../metrics/confirmation.ts'
import { isSuite, worstFirst } from '../metrics/series-rules.ts'
import { trialChanges } from './trial-changes.ts'

const SECONDARY_ALPHA = 0.005
/** Fewer runs than this give too poor an estimate of the spread between runs. */
const RUNS_MIN = 4
/** These metrics do not depend on the machine's speed, which drifts between runs that were not interleaved. */
const UNTIMED = ['memory', 'messages', 'traffic'] as const
/** For timing metrics of runs that were not interleaved, the margin is multiplied by this to allow for drift. */
const DRIFT_MARGINS = 4

/** Adds `changes`, most important first. A secondary metric is a regression or an improvement only if it is listed. */
export function withChanges(
  comparison: Comparison,
  explanation?: Explanation,
  ofCounters: readonly Change[] = [],
): Comparison {
  const tests = comparison.metrics.filter(isSecondary).length
  const metrics = comparison.metrics.map((metric) =>
    metric.role === 'primary'
      ? metric
      : withSecondaryVerdict(metric, SECONDARY_ALPHA / tests, comparison.options),
  )
  const ranked = isSuite(metrics) ? worstFirst(metrics) : metrics
  const ofRole = (role: MetricComparison['role']): Change[] =>
    ranked.filter((metric) => metric.role === role).flatMap(changeOf)
  const secondaryChanges = [
    ...(explanation ? trialChanges(explanation) : []),
    ...ofCounters,
    ...ofRole('exploratory'),
  ]
  const changes = [
    ...ofRole('primary'),
    ...(comparison.changes ?? []),
    ...secondaryChanges.filter(({ verdict }) => verdict === 'regression'),
    ...secondaryChanges.filter(({ verdict }) => verdict === 'improvement'),
  ]
  return { ...comparison, metrics, changes }
}

/** Excludes the baseline RTT, because it measures the machine and not the implementation under test. */
function isSecondary({ role, metric, change }: MetricComparison): boolean {
  return role === 'exploratory' && change !== null && !isFrom(metric, 'bareRtt')
}

function changeOf(metric: MetricComparison): Change[] {
  const { verdict, baseLevel: base, candidateLevel: candidate, unit } = metric
  if (verdict !== 'regression' && verdict !== 'improvement') return []
  if (base === null || candidate === null) return []
  return [{ kind: 'metric', name: metric.metric, base, candidate, unit, verdict }]
}

function withSecondaryVerdict(
  metric: MetricComparison,
  alpha: number,
  options: CompareOptions,
): MetricComparison {
  if (metric.series?.isDirectionUnknown) return metric
  const verdict = isSecondary(metric) ? strictVerdict(metric, alpha, options) : 'inconclusive'
  if (isChange(verdict))
    return unlessRefuted({ ...metric, verdict, reason: null, blocksToDecide: null }, options)
  if (metric.verdict === 'equivalent' || metric.verdict === 'inconclusive') return metric
  const reason = isSecondary(metric)
    ? 'the change is not significant with this many metrics; name it with --primary to test it'
    : 'it measures the machine, not the subject'
  return { ...metric, verdict: 'inconclusive', reason }
}

/** A secondary change is established if a t test shows that it exceeds half the margin. */
function strictVerdict(
  metric: MetricComparison,
  alpha: number,
  { design }: CompareOptions,
): Verdict {
  const isRatio = metric.scale === 'ratio'
  const onScale = onScaleOf(metric.scale)
  const isPaired = design === 'interleaved'
  const groups = isPaired
    ? [metric.blocks.map(({ change }) => onScale(change))]
    : [metric.base, metric.candidate].map(({ values }) =>
        values.map((value) => (isRatio ? Math.log(value) : value)),
      )
  const count = Math.min(...groups.map(({ length }) => length))
  if (count < RUNS_MIN) return 'inconclusive'
  const isAllocation = !!metric.series?.measure && ['bytes', 'count'].includes(metric.unit)
  const margins = isPaired || isAllocation || isFrom(metric.metric, ...UNTIMED) ? 1 : DRIFT_MARGINS
  const margin = margins * onScale(metric.margin)
  const change = onScale(metric.change ?? 0)
  const weights = metric.blocks.map(({ weight = 1 }) => weight)
  const means = groups.map((values) => weightedMean(values, weights))
  const error = Math.hypot(...means.map(({ error }) => error))
  const degrees = Math.min(...means.map(({ degrees }) => degrees))
  const excess = Math.abs(change) - margin / 2
  const isEstablished = excess > 0 && 1 - studentTWithin(excess / error, degrees) <= alpha
  return verdictOf({ change, interval: null, margin, isEstablished, better: metric.better })
}
