/**
 * Compares the runs of two builds metric by metric and gives a verdict. The method:
 *
 * - The run is the unit. Samples within a run are correlated, so tests on pooled samples find a difference between
 *   identical builds nearly half the time.
 * - Runs of the same block are compared with each other, so anything that slows a whole block cancels out. Runs that
 *   were not measured in blocks are compared as two groups, with a warning that the machine may have changed in between.
 * - The confidence interval is compared with the margin, which is the smallest change that matters. "No change" is
 *   therefore a positive result, and not merely the absence of one.
 * - One to three primary metrics determine the verdict and the exit code. Their p-values are Holm-adjusted, which keeps
 *   the chance of any false claim below 5 %. All other metrics are exploratory and get q-values. In a suite of
 *   another tool's benchmarks, each benchmark's time is primary.
 *
 * test/simulation/comparison.test.ts checks these error rates.
 */

import { worstOf } from '../../judgement/rule.ts'
import { METRICS, titleFor } from '../../metrics/catalogue.ts'
import { assumptionsIn, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type {
  CompareOptions,
  Comparison,
  MetricComparison,
  Side,
} from '../../records/comparison.ts'
import { plainQuantity, type Quantity } from '../../records/quantity.ts'
import { benjaminiHochberg, holm } from '../../statistics/multiplicity.ts'
import { boundOf } from './bound.ts'
import { ALPHA, effectOf, type MetricEffect } from './compare-metric.ts'
import { comparisonWarnings } from './comparison-warnings.ts'
import { judge, type MetricEstimate, type TestedMetric } from './judge.ts'
import { judgeEstimates, type OtherEvidence } from './judge-metric.ts'
import { leaningOf } from './leaning.ts'
import { isLargeChange } from './sequential.ts'
import { isSuite, runsNeeded, SUITE_ALPHA } from './series-rules.ts'

export function compareSides(
  base: Side,
  candidate: Side,
  options: CompareOptions,
  evidence?: OtherEvidence,
): Comparison {
  const nouns = timedNouns({ rttAssumptions: assumptionsIn([...base.runs, ...candidate.runs]) })
  const effects = quantitiesOf(base, candidate, options).map((quantity) =>
    effectOf({ ...quantity, title: titleFor(quantity, nouns) }, base, candidate, options),
  )
  const byId = Map.groupBy(effects, ({ quantity }) => quantity.id)
  const primary = options.primary.flatMap((id) => byId.get(id) ?? [])
  const primaryIds = new Set(options.primary)
  const exploratory = effects.filter(({ quantity }) => !primaryIds.has(quantity.id))
  const tested = [
    ...testEffects(primary, 'primary', options),
    ...testEffects(exploratory, 'exploratory', options),
  ]
  const metrics = judgeEstimates(tested, options, evidence)
  const verdicts = metrics.filter((one) => countsForVerdict(one, options)).map((one) => one.verdict)
  const { metrics: _, ...storedOptions } = options
  return {
    base: base.label,
    candidate: candidate.label,
    options: storedOptions,
    verdict: worstOf(verdicts) ?? 'inconclusive',
    metrics,
    warnings: comparisonWarnings({ base, candidate, metrics, options }),
  }
}

/**
 * Whether a metric affects the overall verdict. An inconclusive metric listed in `bounded` is ignored, unless its
 * interval shows that it got worse and the estimate reaches the margin. With few blocks, the adjusted p-value cannot
 * confirm even the largest regression, so in that case the overall verdict must stay inconclusive.
 */
export function countsForVerdict(metric: MetricComparison, { bounded }: CompareOptions): boolean {
  if (metric.role !== 'primary') return false
  if (metric.verdict !== 'inconclusive' || !bounded?.includes(metric.metric)) return true
  return leaningOf(metric) === 'worse' && Math.abs(metric.change ?? 0) >= metric.margin
}

export function hasLargeChange(
  metric: Pick<MetricComparison, 'role' | 'scale' | 'blocks'>,
): boolean {
  return metric.role === 'primary' && changedByMuch(metric)
}

export function changedByMuch({
  scale,
  blocks,
}: Pick<MetricComparison, 'scale' | 'blocks'>): boolean {
  return scale === 'ratio' && isLargeChange(blocks.map(({ change }) => Math.log1p(change)))
}

/**
 * Every metric that at least one run has. Metrics without a definition come last. A primary median update latency is
 * always included, so that CPU time alone cannot show equivalence.
 */
function quantitiesOf(
  base: Side,
  candidate: Side,
  { metrics: definitions = METRICS, primary }: CompareOptions,
): Quantity[] {
  const measured = new Set(
    [...base.runs, ...candidate.runs].flatMap(({ values }) =>
      Object.keys(values).filter((id) => (values[id] ?? null) !== null),
    ),
  )
  if (primary.includes('updates.latency.p50')) measured.add('updates.latency.p50')
  const definedIds = new Set(definitions.map(({ id }) => id))
  const undefinedIds = [...measured].filter((id) => !definedIds.has(id))
  return [...definitions.filter(({ id }) => measured.has(id)), ...undefinedIds.map(plainQuantity)]
}

function testEffects(
  effects: readonly MetricEffect[],
  role: MetricComparison['role'],
  options: CompareOptions,
): TestedMetric[] {
  const tested = effects.filter(({ effect }) => (effect?.p ?? null) !== null)
  const ps = tested.map(({ effect }) => effect?.p ?? 1)
  const adjusted = role === 'primary' ? holm(ps) : benjaminiHochberg(ps)
  return effects.map((each) => {
    const p = adjusted[tested.indexOf(each)] ?? null
    const tests = role === 'primary' ? tested.length : 1
    return testEffect(each, role, p, tests, options)
  })
}

function testEffect(
  { quantity, unit, transform, base, candidate, levels, effect, conflict, blocks }: MetricEffect,
  role: MetricComparison['role'],
  p: number | null,
  tests: number,
  options: CompareOptions,
): TestedMetric {
  const { better } = quantity
  const { alpha = isSuite(options.metrics) ? SUITE_ALPHA : ALPHA } = options
  const interval = effect?.interval ?? null
  const judgement =
    effect === undefined
      ? ({
          verdict: 'inconclusive',
          reason: conflict ?? missingValuesReason(base.runs, candidate.runs),
          blocksToDecide: null,
        } as const)
      : judge(effect, p, {
          better,
          margin: transform.marginOnScale,
          alpha,
          tests,
          countMin: runsNeeded(quantity),
          isPrimary: role === 'primary',
          isLarge: !!options.sequential && hasLargeChange({ role, scale: transform.scale, blocks }),
        })
  const estimate: MetricEstimate = {
    metric: quantity.id,
    title: quantity.title,
    unit,
    better,
    ...(quantity.series && { series: quantity.series }),
    role,
    scale: transform.scale,
    margin: transform.margin,
    base,
    candidate,
    baseLevel: levels.base,
    candidateLevel: levels.candidate,
    change: effect === undefined ? null : transform.toChange(effect.estimate),
    interval: interval && [transform.toChange(interval[0]), transform.toChange(interval[1])],
    p: effect?.p ?? null,
    test: effect?.test ?? (options.design === 'interleaved' ? 'sign-flip' : 'welch'),
    pAdjusted: role === 'primary' ? p : null,
    q: role === 'exploratory' ? p : null,
    blocks,
  }
  const bound = boundOf(estimate, options)
  return { estimate: { ...estimate, ...(bound && { bound }) }, judgement }
}

function missingValuesReason(baseRuns: number, candidateRuns: number): string {
  if (baseRuns === 0) return 'it was not measured in any base run'
  if (candidateRuns === 0) return 'it was not measured in any candidate run'
  return 'no block measured it on both sides'
}
