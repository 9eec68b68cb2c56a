/** Which reports of membership a run cannot do without. */
import type { MembershipReport } from '../../../analysis/records/run-record.ts'
import { ALL_REPORTS } from '../../subjects/membership-reports.ts'
import type { RunOptions } from '../run-options.ts'
import { crash } from './crash.ts'
import { crashAndStarve } from './crash-and-starve.ts'
import { loss } from './network-faults.ts'
import type { Scenario } from './scenario.ts'
import { starve } from './starve.ts'
import { steady } from './steady.ts'

/** `purpose` names the part of the request that has the need. */
export type ReportNeed = { readonly purpose: string; readonly reports: readonly MembershipReport[] }

/** These measure detection or false positives. Any other scenario with faults may wait for the views to converge. */
const NEED_ONLY_DEATHS: readonly Scenario[] = [crash, crashAndStarve, loss, starve]

export function neededReports(
  name: string,
  scenario: Scenario,
  { peers, updates, thresholds = [] }: Pick<RunOptions, 'peers' | 'updates' | 'thresholds'>,
): ReportNeed[] {
  const needs: ReportNeed[] = [
    { purpose: '--peers', reports: peers === undefined ? [] : ALL_REPORTS },
    { purpose: '--updates', reports: updates === undefined ? [] : ALL_REPORTS },
    { purpose: `scenario ${name}`, reports: reportsForScenario(scenario) },
    ...thresholds.map(({ metric }) => ({ purpose: metric, reports: reportsForMetric(metric) })),
  ]
  return needs.filter(({ reports }) => reports.length > 0)
}

function reportsForScenario(scenario: Scenario): readonly MembershipReport[] {
  if (scenario === steady) return []
  return NEED_ONLY_DEATHS.includes(scenario) ? ['deaths'] : ALL_REPORTS
}

export function reportsForMetric(id: string): readonly MembershipReport[] {
  if (id.endsWith('convergence')) return ['joins']
  return /^(?:detection|falsePositives)\./.test(id) ? ['deaths'] : []
}
