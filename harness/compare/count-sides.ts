/** The counted stage of every comparison: counts both sides, announces the answer, and explains a change. */

import { countedStage } from '../../analysis/compare/judgement/counted-stage.ts'
import { countsText } from '../../analysis/compare/report/counted-statement.ts'
import { leadingCell } from '../../analysis/cost/judgement/cost-cells.ts'
import { isUnreached } from '../../analysis/cost/judgement/describe-coverage.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { isLeakMeasure } from '../../analysis/cost/metrics/measures.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import type { CostMeasurement } from '../../analysis/records/cost.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import type { CostPlan } from '../cost/cost-rounds.ts'
import type { CostFile } from '../cost/cost-store.ts'
import type { CostSetup } from '../cost/cost-trials.ts'
import { countedChange, explainCost } from '../cost/explain-cost.ts'
import { measureCost } from '../cost/measure-cost.ts'
import { maskCommand } from '../machine/credentials.ts'
import type { BlockRunOptions } from '../measurements/block-run-options.ts'
import { type Deadline, withinDeadline } from '../measurements/experiment/deadline.ts'
import { levelCaches } from './blocks/level-caches.ts'
import { projectFlags } from './stages.ts'

type Counting = CostPlan & {
  /** The measurement, for `--resume`. */
  readonly id: string
  readonly deadline: Deadline | undefined
  readonly project: BlockRunOptions['project']
  /** `brief` names the functions of a regression, and `full` also measures it in a smaller cluster. */
  readonly explanation: 'none' | 'brief' | 'full'
}

/** Leaves the runs in `file`, and returns the flame graph of a change. */
export async function countSides(
  setup: CostSetup,
  counting: Counting,
  file: CostFile,
): Promise<ProfileDiff | undefined> {
  const { criteria, deadline, explanation, id } = counting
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
    await measureCost(limited, { ...counting, soaksEarly: true, onCounted: announce }, file)
    if (explanation === 'none') return undefined
    return await explainCost(limited, criteria, file, { isBrief: explanation === 'brief' })
  })
  if (file.measurement.changed?.some(isUnreached))
    await file.save({ timingCommand: timingCommand(setup, counting) })
  const judgement = judgeCost(file.measurement, criteria)
  const saving = judgement.verdict === 'improvement' && leadingCell(judgement.cost, 'improvement')
  // A leak was measured in a small cluster already.
  const isUnconfirmed =
    saving && !isLeakMeasure(saving.measure) && file.measurement.growth === undefined
  if (explanation !== 'none' && isUnconfirmed && deadline?.hasPassed) {
    const message = 'the time was up before a smaller cluster had confirmed the improvement'
    const advice = `Continue with swimbench compare --resume ${id}.`
    await file.save({
      warnings: [...file.measurement.warnings, { code: 'out-of-time', message, advice }],
    })
  }
  if (announced === undefined || judgement.verdict === 'regression') announce(file.measurement)
  return profiled ?? countedChange(judgement, file)
}

/** A working tree with changes is the default candidate. */
function timingCommand({ builds }: CostSetup, { project }: Counting): string {
  const commits = [builds.base, builds.candidate].flatMap(({ revision: { commit } }) =>
    commit === null || commit.dirty ? [] : commit.sha.slice(0, 8),
  )
  const flags = projectFlags(project).map(maskCommand).map(shellWord)
  return ['swimbench compare', ...commits, ...flags].join(' ')
}
