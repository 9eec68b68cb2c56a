/** A whole cost measurement of two builds: the rounds, the stored result, and then the explanation. */
import { judgeCost, leadingCell } from '../../../analysis/judgement/cost/judge-cost.ts'
import type { ProfileDiff } from '../../../analysis/metrics/profiles/diff-profiles.ts'
import type { CostMeasurement } from '../../../analysis/records/cost.ts'
import { storable } from '../../experiment/storage.ts'
import { interrupted } from '../../machine/errors.ts'
import { writeStored } from '../../records/store/json-files.ts'
import { COST_FILE } from '../../records/store/recorded-folders.ts'
import { describeSetup, type OpenedCost } from './cost-setup.ts'
import { explainCost, functionsBehind } from './explain-cost.ts'
import { type CostPlan, measureCost } from './measure-cost.ts'

export type MeasuredCost = {
  readonly measurement: CostMeasurement
  readonly profiles: ProfileDiff | undefined
}

/** Stores the runs in `folder` as soon as they have a verdict, so that an interrupted explanation does not cost it. */
export async function measureAndExplain(
  setup: OpenedCost,
  plan: CostPlan,
  folder: string,
  explains: boolean,
): Promise<MeasuredCost> {
  const startedAt = new Date()
  const { measured, performed, warnings } = await measureCost(setup, plan)
  if (setup.signal.aborted && performed.length === 0)
    throw interrupted('interrupted before a round was finished: there is nothing to compare yet')
  const { cost, verdict, evidence } = judgeCost(measured, plan.criteria)
  const hasChanged = verdict === 'regression' || verdict === 'improvement'
  const leading = hasChanged ? leadingCell(cost, verdict) : undefined
  const measurement: CostMeasurement = storable({
    ...describeSetup(setup, startedAt),
    ...measured,
    functions: functionsBehind(cost, leading, performed),
    warnings,
  })
  await writeStored(folder, COST_FILE, measurement)
  const hasFailed = (evidence.failures?.candidate.failed ?? 0) > 0
  if (!explains || leading === undefined || hasFailed || setup.signal.aborted)
    return { measurement, profiles: undefined }

  plan.observer.note('Explaining the change: a smaller cluster, and a profile of each side.')
  const isCounted = measured.uncountedBecause === undefined
  const { work = 1 } =
    performed
      .filter(({ run }) => run.isCounted === isCounted)
      .flatMap(({ phases }) => phases)
      .find(({ name }) => name === leading.phase) ?? {}
  const explanation = await explainCost(setup, leading, { isCounted, work }).catch((error) => {
    if (!setup.signal.aborted) throw error
  })
  if (!explanation) return { measurement, profiles: undefined }
  const { growth, functions, profiles } = explanation
  const explained: CostMeasurement = storable({
    ...measurement,
    ...(growth && { growth }),
    functions: measurement.functions.length > 0 ? measurement.functions : functions,
    warnings: [...warnings, ...explanation.warnings],
  })
  await writeStored(folder, COST_FILE, explained)
  return { measurement: explained, profiles }
}
