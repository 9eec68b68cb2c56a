/** Counts both sides for any stage of `cost-stage.ts`, announces the answer, and explains a change. */

import { countedStage } from '../../analysis/compare/judgement/counted-stage.ts'
import { countsText } from '../../analysis/compare/report/comparison-verdict.ts'
import { leadingCell } from '../../analysis/cost/judgement/cost-cells.ts'
import { isUnreached } from '../../analysis/cost/judgement/describe-coverage.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { isLeakMeasure } from '../../analysis/cost/metrics/measures.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import type { CostMeasurement } from '../../analysis/records/cost.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import type { CostPlan } from '../cost/cost-rounds.ts'
import type { OpenedCost } from '../cost/cost-setup.ts'
import { CostFile } from '../cost/cost-store.ts'
import { countedChange, explainCost } from '../cost/explain-cost.ts'
import { measureCost } from '../cost/measure-cost.ts'
import { maskCommand } from '../machine/credentials.ts'
import { Deadline, withinDeadline } from '../measurements/experiment/deadline.ts'
import { levelCaches } from './blocks/level-caches.ts'
import type { Plan } from './plan.ts'
import { projectFlags } from './workload-stage.ts'

export type Counting = CostPlan & {
  readonly limitMs?: number | undefined
  /** Only the functions of a regression are named. Otherwise it is also measured in a smaller cluster. */
  readonly isBrief: boolean
}

/** Continues the runs that `folder` has. `picture` is the flame graph of a change. */
export async function countSides(
  plan: Plan,
  setup: OpenedCost,
  folder: string,
  { limitMs, isBrief, ...rounds }: Counting,
): Promise<{ readonly file: CostFile; readonly picture: ProfileDiff | undefined }> {
  const { id, explains } = plan
  const { criteria } = rounds
  const deadline = limitMs === undefined ? undefined : new Deadline(limitMs)
  const file = await CostFile.open(folder, setup)
  let announced: string | undefined
  const announce = (measurement: CostMeasurement): void => {
    // The section of a gate has wider margins, and its table follows at once.
    if (criteria.isGate || measurement.isUnfinished) return
    const text = countsText(countedStage(measurement, criteria.margin))
    if (text !== announced) setup.observer.note(text)
    announced = text
  }
  await levelCaches(setup.builds.base, setup.builds.candidate)
  const profiled = await withinDeadline({ ...setup, deadline }, async (limited) => {
    await measureCost(limited, { ...rounds, deadline, soaksEarly: true, onCounted: announce }, file)
    return explains ? await explainCost(limited, criteria, file, { isBrief }) : undefined
  })
  if (file.measurement.changed?.some(isUnreached))
    await file.save({ timingCommand: timingCommand(plan) })
  const judgement = judgeCost(file.measurement, criteria)
  const saving = judgement.verdict === 'improvement' && leadingCell(judgement.cost, 'improvement')
  // A leak was measured in a small cluster already.
  const isUnconfirmed =
    saving && !isLeakMeasure(saving.measure) && file.measurement.growth === undefined
  if (explains && isUnconfirmed && deadline?.hasPassed) {
    const message = 'the time was up before a smaller cluster had confirmed the improvement'
    const advice = `Continue with swimbench compare --resume ${id}.`
    await file.save({
      warnings: [...file.measurement.warnings, { code: 'out-of-time', message, advice }],
    })
  }
  if (announced === undefined || judgement.verdict === 'regression') announce(file.measurement)
  return { file, picture: profiled ?? countedChange(judgement, file) }
}

/** A working tree with changes is the default candidate. */
function timingCommand({ revisions: { base, candidate }, runOptions }: Plan): string {
  const commits = [base, candidate].flatMap(({ commit }) =>
    commit === null || commit.dirty ? [] : commit.sha.slice(0, 8),
  )
  const flags = projectFlags(runOptions.project).map(maskCommand).map(shellWord)
  return ['swimbench compare', ...commits, ...flags].join(' ')
}
