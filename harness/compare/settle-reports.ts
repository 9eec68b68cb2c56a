/** Finds out what the sides of a comparison report about membership, and refuses a question that the base cannot answer. */

import { proveWithBase } from '../measurements/sides/base-recipe.ts'
import { findScenario, scenarioName } from '../run/scenarios/find-scenario.ts'
import { neededReports, reportsForMetric } from '../run/scenarios/needed-reports.ts'
import { ALL_REPORTS, requireReports } from '../subjects/membership-reports.ts'
import type { Stage } from './stage.ts'

export const settleReports: Stage = {
  async measure(plan) {
    const { runOptions, criteria } = plan
    const { base, candidate } = plan.built.builds
    const { scenario } = runOptions
    const needs = [
      { purpose: '--all', reports: plan.question.kind === 'all' ? ALL_REPORTS : [] },
      ...neededReports(scenarioName(scenario), await findScenario(scenario), runOptions),
      ...(criteria.primary ?? []).map((id) => ({ purpose: id, reports: reportsForMetric(id) })),
    ]
    await proveWithBase([base, candidate], plan, {
      prefersHosts: plan.question.kind === 'all',
      needsEvents: needs.some(({ reports }) => reports.length > 0),
    })
    // A candidate that lacks what its base reports is not refused, but fails in its runs.
    for (const { purpose, reports } of needs) requireReports(base.program, reports, purpose)
    return undefined
  },
}
