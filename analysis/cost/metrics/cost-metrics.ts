/** Each measure of each phase as a metric, such as `cost.turnover.instructions`, for `bisect`, `history` and CSV. */
import {
  COST_MEASURES,
  COST_PHASES,
  type CostMeasure,
  type CostPhaseName,
} from '../../records/cost.ts'
import type { Quantity } from '../../records/quantity.ts'
import { isJudged, MEASURES, PHASES } from './measures.ts'

export type CostTarget = {
  readonly phase: CostPhaseName
  readonly measure: CostMeasure
  /** Set for the second profile. */
  readonly hasFeatures?: true | undefined
}
export type CostMetric = Quantity & CostTarget

export const COST_METRICS: readonly CostMetric[] = COST_PHASES.flatMap((phase) =>
  COST_MEASURES.filter((measure) => isJudged(phase, measure)).map((measure) => {
    const { heading, unit } = MEASURES[measure]
    const { per } = PHASES[phase]
    return {
      id: costMetricId({ phase, measure }),
      title: `${phase}: ${heading}${per === undefined ? '' : ` per ${per}`}`,
      unit,
      better: 'lower' as const,
      marginAbsolute: null,
      scalesWithBareRtt: false,
      phase,
      measure,
    }
  }),
)

export function costMetricId({ phase, measure, hasFeatures }: CostTarget): string {
  return `cost.${hasFeatures ? 'features.' : ''}${phase}.${measure}`
}

export function costMetricNamed(id: string | undefined): CostMetric | undefined {
  const plain = COST_METRICS.find((metric) => metric.id === id)
  const metric = COST_METRICS.find((one) => costMetricId({ ...one, hasFeatures: true }) === id)
  if (id === undefined || metric === undefined) return plain
  return { ...metric, id, title: `${metric.title}, with optional features`, hasFeatures: true }
}
