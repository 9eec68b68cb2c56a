/** The first answer of a comparison, from its counts. It has no mark, which the later stages may still change. */
import { leadingCell } from '../../cost/judgement/cost-cells.ts'
import { cellClause, sameCostClause, stepAfter } from '../../cost/report/cost-text.ts'
import type { CountedStage } from '../judgement/counted-stage.ts'

export function countsText({ cost, verdict, changes, findings: [finding] }: CountedStage): string {
  const leading = leadingCell(cost, verdict)
  if (verdict === 'regression') {
    const isNamed = cost.functions.length > 0 && changes.every(({ kind }) => kind !== 'failure')
    return `Regression: ${finding?.message}${leading && isNamed ? `; ${stepAfter(cost, leading)}` : ''}.`
  }
  const clause =
    leading && verdict === 'improvement' ? cellClause(cost, leading) : sameCostClause(cost)
  return `So far, ${finding?.message ?? clause}.`
}
