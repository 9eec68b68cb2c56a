/** The runs of `--cost` in a subfolder of a timed comparison: the first stage of a plain one, and the last of `--all`. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { CostStage } from '../../analysis/compare/sections/cost-section.ts'
import { missesChangedCode } from '../../analysis/metrics/program-relation.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { chooseCommonNetwork } from '../cluster/recipe/choose-network.ts'
import { type CostSize, costCluster } from '../cost/cost-cluster.ts'
import type { CostPlan } from '../cost/cost-rounds.ts'
import { describeCluster, openCost } from '../cost/cost-setup.ts'
import { CostFile, storedCost } from '../cost/cost-store.ts'
import { fitCopies } from '../cost/fit-copies.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import { requireLinux } from '../machine/platform.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import type { BlockRunOptions } from '../measurements/block-run-options.ts'
import { Deadline } from '../measurements/experiment/deadline.ts'
import { roughly } from '../measurements/experiment/progress.ts'
import { SIDES } from '../measurements/side-names.ts'
import { COST_FOLDER } from '../store/recorded-folders.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'
import { pinSides } from './blocks/measure-blocks.ts'
import type { BuiltSides } from './build-sides.ts'
import { countSides } from './count-sides.ts'
import type { Plan, PlanWithDeadline } from './plan.ts'
import { FAILURE_FILE, projectFlags, whySkipped } from './stages.ts'

/** The limit also covers the last round, the soaks, the optional features and the explanation. */
const FIRST = { budgetMs: 90_000, limitMs: 300_000 }

/** Counting is quick and precise for our agent, and for a built-in library among scripted peers. */
async function canCountQuickly({ builds }: BuiltSides, plan: Plan): Promise<boolean> {
  const { executor, runOptions } = plan
  const programs = SIDES.map((side) => builds[side].program)
  const areCommits = SIDES.every((side) => builds[side].revision.commit !== null)
  const areKnown = programs.every(
    ({ isOurs, isBuiltIn, isServer }) => isOurs || (isBuiltIn && !isServer),
  )
  if (executor !== undefined || !areCommits || !areKnown) return false
  if (costCluster(programs, {}).format === undefined) return false
  if (missesChangedCode(builds.base.executed, builds.candidate.executed)) return false
  const libraries = programs.filter(({ isOurs }) => !isOurs)
  const { loopback } = await chooseCommonNetwork(libraries, runOptions.network)
  return libraries.length === 0 || loopback === undefined
}

/** If Valgrind is missing, says what it would add. */
async function checkValgrind({ observer }: Plan): Promise<boolean> {
  const valgrind = await callgrindAvailability(thisMachine())
  if (!valgrind.ok) {
    observer.note(
      `${valgrind.reason}. With it, compare first counts what a member spends in a large cluster, and names the function behind a change. ${valgrind.advice}`,
    )
  }
  return valgrind.ok
}

export type FirstCounts =
  | { readonly state: 'skipped' }
  /** `picture` is the flame graph of a change. */
  | { readonly state: 'counted'; readonly picture: ProfileDiff | undefined }

export async function countFirst(plan: Plan, built: BuiltSides): Promise<FirstCounts> {
  const isWanted = plan.question.kind === 'plain' && !plan.signal.aborted
  if (!isWanted || !(await canCountQuickly(built, plan))) return { state: 'skipped' }
  if (!(await checkValgrind(plan))) return { state: 'skipped' }
  await pinSides(plan, built)
  const counting = { ...FIRST, criteria: { margin: plan.criteria.margin }, soaksOnSuspicion: true }
  return { state: 'counted', picture: await countInto({ ...plan, deadline: undefined }, counting) }
}

export async function countForGate(steady: MeasuredBlocks, plan: PlanWithDeadline): Promise<void> {
  const folder = join(steady.folder, COST_FOLDER)
  const stored = await storedCost(folder)
  // Another executor makes only timed runs, so such a comparison has no cost section.
  if (plan.executor !== undefined || (stored !== undefined && !stored.isUnfinished)) return
  const obstacle = plan.signal.aborted ? whyStopped(plan) : whySkipped('cost', steady)
  if (obstacle !== undefined) return await writeWhole(folder, FAILURE_FILE, obstacle)
  const criteria = { margin: plan.criteria.margin, isGate: true }
  await countInto(plan, { criteria, budgetMs: FIRST.budgetMs })
}

/** Builds the sides for the counted runs in this subfolder of the comparison. */
export async function openCounts(plan: Plan, subfolder: string, size: CostSize) {
  const { project, network, tracesDir } = plan.runOptions
  const stored = await storedCost(join(plan.folder, subfolder))
  const subjects = { ...plan, size, project, network, seed: stored?.seed ?? plan.seed }
  return await openCost(plan.revisions, subjects, join(tracesDir, plan.id, subfolder), stored)
}

function whyStopped({ deadline }: PlanWithDeadline): string {
  return deadline?.hasPassed ? 'the time was up' : 'the comparison was interrupted'
}

/** What prevents counting is stored as the stage's result, and does not end the comparison. */
async function countInto(
  plan: PlanWithDeadline,
  { limitMs, ...counting }: CostPlan & { readonly limitMs?: number },
): Promise<ProfileDiff | undefined> {
  const { id, signal, observer } = plan
  const folder = join(plan.folder, COST_FOLDER)
  await removeLeftovers([join(folder, FAILURE_FILE)])
  try {
    requireLinux('--cost')
    const setup = await fitCopies(await openCounts(plan, COST_FOLDER, {}))
    const deadline = limitMs === undefined ? undefined : new Deadline(limitMs)
    const limit = deadline ? `, for at most ${roughly(deadline.totalMs)}` : ''
    observer.note(`Counting the cost of ${describeCluster(setup)}${limit}.`)
    const file = await CostFile.open(folder, setup)
    const explanation = plan.explains ? 'brief' : 'none'
    const { project } = plan.runOptions
    const picture = await countSides(
      setup,
      { ...counting, id, deadline, explanation, project },
      file,
    )
    if (file.failure !== undefined) throw file.failure
    return picture
  } catch (error) {
    if (!(error instanceof UserError) && !signal.aborted) throw error
    const hasRuns = (await storedCost(folder))?.runs.length
    const reason = signal.aborted ? whyStopped(plan) : (error as UserError).message
    // Finished runs may have shown a regression, and are judged as an unfinished measurement.
    if (hasRuns) observer.note(`Counting stopped: ${reason}.`)
    else await writeWhole(folder, FAILURE_FILE, reason)
    return undefined
  }
}

/** Undefined for a comparison that had no such stage. */
export async function readCostStage(
  comparisonFolder: string,
  project: BlockRunOptions['project'],
): Promise<CostStage | undefined> {
  const folder = join(comparisonFolder, COST_FOLDER)
  if (existsSync(join(folder, FAILURE_FILE))) return await readText(join(folder, FAILURE_FILE))
  const stored = await storedCost(folder)
  return stored && { ...stored, flags: projectFlags(project) }
}
