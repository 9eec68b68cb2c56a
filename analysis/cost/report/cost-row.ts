/** One measure of one phase as a row of a comparison. */
import { asSentence } from '../../documents/document.ts'
import type { Row } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import type { CostCell } from '../judgement/cost-cells.ts'
import { costMetricId } from '../metrics/cost-metrics.ts'
import { isUsuallyZero, MEASURES, mainMeasure, PHASES } from '../metrics/measures.ts'
import { cellClause, stepAfter } from './cost-text.ts'

export function costRow(cost: Cost, cell: CostCell): Row {
  const { phase, measure, hasFeatures, base, candidate, change, margin, verdict } = cell
  const { unit, heading } = MEASURES[measure]
  const interval =
    verdict === 'equivalent' ? (cell.equivalenceInterval ?? cell.interval) : cell.interval
  return {
    id: costMetricId(cell),
    name: asSentence(PHASES[phase].each),
    note: hasFeatures ? `${heading}, with features` : heading,
    unit,
    better: 'lower',
    base,
    candidate,
    ...(isUsuallyZero(measure)
      ? { scale: 'difference', change: candidate - base, interval: null, margin: margin * base }
      : { scale: 'ratio', change, interval, margin }),
    verdict,
    clause: cellClause(cost, cell),
    ...(verdict === 'regression' && { nextStep: stepAfter(cost, cell) }),
    isMinor: measure !== mainMeasure(cost) || hasFeatures === true,
  }
}
