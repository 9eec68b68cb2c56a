/** The result for two commits that build the same program. Nothing is measured, so its metrics have no values. */

import { spreadOf } from '../../analysis/compare/metrics/compare-metric.ts'
import { METRICS, usualMetrics } from '../../analysis/metrics/catalogue.ts'
import { findingsOfIgnored } from '../../analysis/metrics/commit-settings.ts'
import {
  type Comparison,
  type MetricComparison,
  SECTION_NAMES,
} from '../../analysis/records/comparison.ts'
import { evidenceFor } from '../../analysis/records/evidence.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import { describeRevision } from '../building/checkout/revision.ts'
import { amongOf } from '../cost/cost-cluster.ts'
import { changedPaths } from '../measurements/sides/identical-builds.ts'
import { findScenario } from '../run/scenarios/find-scenario.ts'
import type { BuiltSides } from './build-sides.ts'
import type { Plan } from './plan.ts'
import type { Rows } from './sides.ts'

const SAME_PROGRAM = 'both commits build the same program'

/** The result has the fields that a measurement of the same question would have. */
export async function identicalRows(plan: Plan, { builds, costSetup }: BuiltSides): Promise<Rows> {
  const { seed, criteria, runOptions, question } = plan
  const { margin } = criteria
  const { crashMs } = await findScenario(runOptions.scenario)
  const usual = usualMetrics(crashMs !== undefined, !!runOptions.updates)
  const primary = question.kind === 'cost' ? [] : (criteria.primary ?? usual)
  const hasSections = question.kind === 'all'
  const cluster = costSetup && { members: costSetup.members, among: amongOf(costSetup) }
  const sections = [...SECTION_NAMES, 'cost' as const].map((name) => ({
    name,
    verdict: 'equivalent' as const,
    summary: SAME_PROGRAM,
  }))
  const primaryMetrics = primary.flatMap((id) => METRICS.filter((one) => one.id === id))
  // `--cost` has no primary metric, and no others either.
  const otherMetrics = primary.length > 0 ? METRICS.filter(({ id }) => !primary.includes(id)) : []
  const isIdle =
    primary.length > 0 &&
    !primary.some((id) => id.startsWith('updates.')) &&
    Object.values(builds).every(({ program }) => program.updates !== undefined)
  const values: Comparison = {
    schemaVersion: 1,
    base: describeRevision(builds.base.revision),
    candidate: describeRevision(builds.candidate.revision),
    options: { margin, primary, normalizeBy: 'none', design: 'interleaved', seed },
    verdict: 'equivalent',
    isIdentical: true,
    ...(hasSections && { sections }),
    ...(isIdle && !hasSections && { isIdle }),
    ...(!hasSections && { unjudged: [] }),
    ...(cluster && { cost: { ...cluster, phases: [], functions: [] } }),
    disregarded: changedPaths(builds),
    metrics: [
      ...primaryMetrics.map((one) => unmeasured(one, 'primary', margin)),
      ...otherMetrics.map((one) => unmeasured(one, 'exploratory', margin)),
    ],
    changes: [],
    invalidRuns: { cpuShortage: 0, notConverged: 0 },
    warnings: findingsOfIgnored(Object.values(builds).flatMap(({ ignored = [] }) => ignored)),
  }
  return { values, stages: [{ required: [evidenceFor('the same program on both sides', true)] }] }
}

/** Programs that read the JSON find the metric where it would be after a measurement. */
function unmeasured(
  { id, title, unit, better }: Quantity,
  role: MetricComparison['role'],
  margin: number,
): MetricComparison {
  return {
    metric: id,
    title,
    unit,
    better,
    role,
    scale: 'ratio',
    margin,
    base: spreadOf([]),
    candidate: spreadOf([]),
    baseLevel: null,
    candidateLevel: null,
    change: null,
    interval: null,
    p: null,
    test: 'sign-flip',
    pAdjusted: null,
    q: null,
    verdict: 'equivalent',
    reason: SAME_PROGRAM,
    blocksToDecide: null,
    blocks: [],
  }
}
