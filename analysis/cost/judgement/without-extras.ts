/** Ends a measurement whose time was up after its rounds, during the soaks or the runs with optional features. */
import type { CostMeasurement } from '../../records/cost.ts'
import { type CostCriteria, cellsOf } from './cost-cells.ts'
import { undecidedRuns } from './cost-failures.ts'
import { concludeCost } from './judge-cost.ts'
import { finishedSoaks } from './leaks.ts'

/** The finished measurement, without the runs that lack a partner. Undefined if the unfinished work was following a suspicion. */
export function withoutExtras(
  measurement: CostMeasurement,
  criteria: CostCriteria,
): CostMeasurement | undefined {
  const { soakRuns = [], secondProfile: second } = measurement
  const extras = [...soakRuns, ...(second?.runs ?? []), ...(second?.soakRuns ?? [])]
  if (extras.some(({ failure }) => failure) || undecidedRuns(extras).length > 0) return undefined
  const withSecond = {
    ...measurement,
    soakRuns: finishedSoaks(soakRuns),
    secondProfile: second && { ...second, soakRuns: finishedSoaks(second.soakRuns ?? []) },
  }
  const looksWorseWithFeatures = cellsOf(concludeCost(withSecond, criteria).cost).some(
    ({ hasFeatures, verdict, change, margin }) =>
      hasFeatures && verdict !== 'equivalent' && change > margin,
  )
  const withoutSecond = looksWorseWithFeatures ? [] : [{ ...withSecond, secondProfile: undefined }]
  const decided = [withSecond, ...withoutSecond].find(
    (one) => concludeCost(one, criteria).verdict !== 'inconclusive',
  )
  return decided && { ...decided, isUnfinished: undefined }
}
