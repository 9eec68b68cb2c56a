/** The last stage of `compare --all`: the runs of `--cost`, in a subfolder of the comparison. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { CostStage } from '../../../analysis/judgement/sections/cost-section.ts'
import { DEFAULT_MARGIN } from '../../../analysis/metrics/comparison/judge.ts'
import { UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../../machine/files/write.ts'
import { requireLinux } from '../../machine/platform.ts'
import { COST_FILE, holding } from '../../records/store/recorded-folders.ts'
import type { BlockRunOptions } from '../blocks/block-run-options.ts'
import type { MeasuredBlocks } from '../blocks/block-set.ts'
import type { MeasureRequest } from '../blocks/measure-blocks.ts'
import { openCost } from '../cost/cost-setup.ts'
import { readCost } from '../cost/cost-store.ts'
import { measureAndExplain } from '../cost/cost-with-cause.ts'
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
  if (holding(COST_FILE)(folder)) return
  const obstacle = signal.aborted ? 'the comparison was interrupted' : whyNoCost(steady, request)
  if (obstacle !== undefined) return await writeWhole(folder, FAILURE_FILE, obstacle)
  await removeLeftovers([join(folder, FAILURE_FILE)])
  observer.note('Counting what a member spends.')
  try {
    requireLinux('--cost')
    const subjects = {
      ...request,
      size: {},
      project: runOptions.project,
      settings: request.settings,
      seed: steady.seed,
    }
    const setup = await openCost(steady, subjects, join(runOptions.tracesDir, steady.id, FOLDER))
    const margin = criteria?.margin ?? DEFAULT_MARGIN
    const plan = { criteria: { margin, isGate: true }, budgetMs: BUDGET_MS, observer }
    // Only a profile can name the functions of our agent.
    await measureAndExplain(setup, plan, folder, setup.builds.base.program.isOurs)
  } catch (error) {
    if (!(error instanceof UserError) && !signal.aborted) throw error
    const reason = signal.aborted ? 'the comparison was interrupted' : (error as UserError).message
    await writeWhole(folder, FAILURE_FILE, reason)
  }
}

function whyNoCost(steady: MeasuredBlocks, { executor }: MeasureRequest): string | undefined {
  if (executor !== undefined) return 'not tried, because the runs are made by another executor'
  return whySkipped('cost', steady)
}

/** Undefined for a comparison of a release that had no such stage. */
export async function readCostStage(steady: MeasuredBlocks): Promise<CostStage | undefined> {
  const folder = join(steady.folder, FOLDER)
  if (existsSync(join(folder, FAILURE_FILE))) return await readText(join(folder, FAILURE_FILE))
  if (!holding(COST_FILE)(folder)) return undefined
  const { project } = (steady.options ?? {}) as BlockRunOptions
  return { ...(await readCost(folder)), flags: projectFlags(project) }
}
