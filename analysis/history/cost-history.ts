/** Cost measurements as the runs and metrics of a history. */

import { judgedRuns } from '../cost/judgement/required-evidence.ts'
import { COST_METRICS, type CostMetric } from '../cost/metrics/cost-metrics.ts'
import type { CostMeasurement } from '../records/cost.ts'
import type { HistoryRun } from './history.ts'

/** A history keeps the runs of different methods apart. */
const WORKLOADS = { 1: ', work of 0.7.0', 2: '', 3: ', work of 0.11.0' } as const

/**
 * The runs of a measurement as runs of a history. A measure that runs under Valgrind have is taken from those alone,
 * as in the comparison itself.
 */
export function costHistoryRuns(measurement: CostMeasurement, id: string): HistoryRun[] {
  const { startedAt, members, among, conditions, uncountedBecause } = measurement
  const runs = judgedRuns(measurement)
  const counted = runs.filter(({ isCounted }) => isCounted)
  return runs
    .filter(({ phases, reusedFrom }) => Object.keys(phases).length > 0 && !reusedFrom)
    .map(({ side, name, phases, isCounted }) => {
      const values = COST_METRICS.flatMap(({ id: metric, phase, measure }) => {
        const value = phases[phase]?.[measure]
        const isOutranked = !isCounted && counted.some((run) => run.phases[phase]?.[measure])
        return value === undefined || isOutranked ? [] : [[metric, value]]
      })
      const { subject, commit } = measurement[side]
      const instrument = uncountedBecause === undefined ? 'Valgrind' : 'CPU time'
      const method = instrument + WORKLOADS[measurement.workload ?? 1]
      return {
        id: `${id}/${name}`,
        values: Object.fromEntries(values),
        startedAt,
        bareRttP50S: null,
        commit,
        circumstances: { implementation: subject, [among]: members, method, ...conditions },
        versions: {},
      }
    })
}

/** The instructions of each phase, or its CPU time if no run has those, and the memory that is retained. */
export function usualCostMetrics(runs: readonly HistoryRun[]): CostMetric[] {
  const measured = COST_METRICS.filter(({ id }) => runs.some(({ values }) => id in values))
  const main = measured.some(({ measure }) => measure === 'instructions') ? 'instructions' : 'cpuS'
  return measured.filter(({ phase, measure }) => measure === main || phase === 'retained')
}
