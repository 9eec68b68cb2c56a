/** The last stage of `compare --all`: the runs of `--cost`, in a subfolder of the comparison. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { leadingCell } from '../../../analysis/judgement/cost/cost-cells.ts'
import { judgeCost } from '../../../analysis/judgement/cost/judge-cost.ts'
import type { CostStage } from '../../../analysis/judgement/sections/cost-section.ts'
import { DEFAULT_MARGIN } from '../../../analysis/metrics/comparison/judge.ts'
import { UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../../machine/files/write.ts'
import { requireLinux } from '../../machine/platform.ts'
import type { BlockRunOptions } from '../blocks/block-run-options.ts'
import type { MeasuredBlocks } from '../blocks/block-set.ts'
import type { MeasureRequest } from '../blocks/measure-blocks.ts'
import { openCost } from '../cost/cost-setup.ts'
import { CostFile, storedCost } from '../cost/cost-store.ts'
import { explainCost } from '../cost/explain-cost.ts'
import { measureCost } from '../cost/measure-cost.ts'
import { FAILURE_FILE, projectFlags, whySkipped } from './stages.ts'

const FOLDER = 'cost'
/** The margins of a gate are wide, so one round nearly always decides. Another starts only if the first was this short. */
const BUDGET_MS = 30_000

export async function measureCostStage(
  steady: MeasuredBlocks,
  request: MeasureRequest,
): Promise<void> {
  const { signal, observer, runOptions, criteria } = request
  const folder = join(steady.folder, FOLDER)
  const stored = await storedCost(folder)
  // Another executor makes only timed runs, so such a comparison has no cost section.
  if (request.executor !== undefined || (stored !== undefined && !stored.isUnfinished)) return
  const whyStopped = (): string =>
    request.deadline?.hasPassed ? 'the time was up' : 'the comparison was interrupted'
  const obstacle = signal.aborted ? whyStopped() : whySkipped('cost', steady)
  if (obstacle !== undefined) return await writeWhole(folder, FAILURE_FILE, obstacle)
  await removeLeftovers([join(folder, FAILURE_FILE)])
  observer.note('Counting what a member spends.')
  try {
    requireLinux('--cost')
    const subjects = {
      ...request,
      size: {},
      project: runOptions.project,
      network: runOptions.network,
      settings: request.settings,
      seed: steady.seed,
    }
    const setup = await openCost(
      steady,
      subjects,
      join(runOptions.tracesDir, steady.id, FOLDER),
      stored,
    )
    const margin = criteria?.margin ?? DEFAULT_MARGIN
    const plan = { criteria: { margin, isGate: true }, budgetMs: BUDGET_MS }
    const file = await CostFile.open(folder, setup)
    await measureCost(setup, plan, file)
    // Only a profile can name the functions of our agent, or those of a leak.
    const worst = leadingCell(judgeCost(file.measurement, plan.criteria).cost, 'regression')
    if (setup.builds.base.program.isOurs || worst?.measure === 'leakedBytes')
      await explainCost(setup, plan.criteria, file)
    if (file.failure !== undefined) throw file.failure
  } catch (error) {
    if (!(error instanceof UserError) && !signal.aborted) throw error
    const reason = signal.aborted ? whyStopped() : (error as UserError).message
    await writeWhole(folder, FAILURE_FILE, reason)
  }
}

/** Undefined for a comparison of a release that had no such stage. */
export async function readCostStage(steady: MeasuredBlocks): Promise<CostStage | undefined> {
  const folder = join(steady.folder, FOLDER)
  if (existsSync(join(folder, FAILURE_FILE))) return await readText(join(folder, FAILURE_FILE))
  const stored = await storedCost(folder)
  const { project } = (steady.options ?? {}) as BlockRunOptions
  return stored && { ...stored, flags: projectFlags(project) }
}
