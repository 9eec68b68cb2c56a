/**
 * The stages that count a member's cost. Those of `--cost` give the verdict, so they are stored at the top of the comparison's
 * folder, and whatever prevents counting is an error. Beside timings they have a subfolder, and such an obstacle is their result.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { missesChangedCode } from '../../analysis/metrics/program-relation.ts'
import type { CostMeasurement } from '../../analysis/records/cost.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeRevision } from '../building/checkout/revision.ts'
import { chooseCommonNetwork } from '../cluster/recipe/choose-network.ts'
import { costCluster } from '../cost/cost-cluster.ts'
import { describeCluster } from '../cost/cost-setup.ts'
import { storedCost } from '../cost/cost-store.ts'
import { fitCopies } from '../cost/fit-copies.ts'
import { COST_BUDGET_MS } from '../cost/measure-cost.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import { requireLinux } from '../machine/platform.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import { type BlockRunOptions, storedOptions } from '../measurements/block-run-options.ts'
import { withinDeadline } from '../measurements/experiment/deadline.ts'
import { roughly } from '../measurements/experiment/progress.ts'
import { pinConditions } from '../measurements/experiment/storage.ts'
import { SIDES } from '../measurements/side-names.ts'
import { COST_FOLDER } from '../store/recorded-folders.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'
import { pinSides } from './blocks/measure-blocks.ts'
import { openCounts } from './build-sides.ts'
import { costRows } from './cost-rows.ts'
import { type Counting, countSides } from './count-sides.ts'
import type { Plan, PlanWithDeadline } from './plan.ts'
import type { ComparedSides } from './sides.ts'
import type { Stage, StagePlan } from './stage.ts'
import { FAILURE_FILE, projectFlags, whySkipped } from './workload-stage.ts'

const BESIDE_TIMINGS = { budgetMs: 90_000, isBrief: true }
/** It also covers the last round, the soaks, the optional features and the explanation. */
const FIRST_LIMIT_MS = 300_000
/** The deadline of `--cost` leaves this much beyond the budget of the rounds, for the same. */
const AFTER_ROUNDS_MS = 180_000

/** The first stage of a plain comparison. */
export const countIfQuick: Stage = {
  async measure(plan) {
    const { folder, built, criteria, runOptions, signal } = plan
    let picture: ProfileDiff | undefined
    if (!signal.aborted && (await canCountQuickly(plan)) && (await checkValgrind(plan))) {
      await pinSides(plan, built)
      picture = await countInto(plan, {
        ...BESIDE_TIMINGS,
        criteria: { margin: criteria.margin },
        limitMs: FIRST_LIMIT_MS,
        soaksOnSuspicion: true,
      })
    }
    return { ...(await readCounts({ folder, options: storedOptions(runOptions) })), picture }
  },
  read: readCounts,
}

/** The cost section of `--all`. */
export const countForGate: Stage = {
  async measure(plan, { steady }) {
    const folder = join(plan.folder, COST_FOLDER)
    const stored = await storedCost(folder)
    // Another executor makes only timed runs, so such a comparison has no cost section.
    if (!steady || plan.executor !== undefined || (stored && !stored.isUnfinished)) return undefined
    const criteria = { margin: plan.criteria.margin, isGate: true }
    await withinDeadline(plan, async (limited) => {
      const obstacle = limited.signal.aborted ? whyStopped(plan) : whySkipped('cost', steady)
      if (obstacle === undefined) await countInto(limited, { ...BESIDE_TIMINGS, criteria })
      else await writeWhole(folder, FAILURE_FILE, obstacle)
    })
    return undefined
  },
  read: readCounts,
}

/** The only stage of `--cost`. */
export const countAlone: Stage = {
  async measure(plan) {
    const { id, folder, question, limit, built, criteria, observer } = plan
    if (question.kind !== 'cost' || built.costSetup === undefined) return undefined
    const setup = await fitCopies(built.costSetup)
    const { builds, members, conditions, seed } = setup
    const { base, candidate } = builds
    const { margin } = criteria
    const rounds = {
      criteria: { margin },
      runs: limit.kind === 'blocks' ? limit.count : undefined,
      budgetMs: (limit.kind === 'time' ? limit.ms : undefined) ?? COST_BUDGET_MS,
    }
    const programs = { base: base.fingerprint, candidate: candidate.fingerprint }
    const sides = { base: base.revision.checkout, candidate: candidate.revision.checkout }
    const settings = { ...sides, ...conditions, ...rounds, members, seed }
    await pinConditions(folder, { programs, settings }, plan)
    const labels = [base.revision, candidate.revision].map(describeRevision)
    const limitMs = limit.kind === 'time' ? rounds.budgetMs + AFTER_ROUNDS_MS : undefined
    const time = limitMs ? `, at most ${roughly(limitMs)}` : ''
    observer.note(
      `${labels.join(' against ')}: ${describeCluster(setup)}${time}; seed ${seed}; ${id}`,
    )
    const counting = { ...rounds, limitMs, isBrief: false }
    const { file, picture } = await countSides(plan, setup, folder, counting)
    announceEarlyEnd(file.measurement, plan)
    const reporting = { id, margin, bisectFlags: question.bisectFlags }
    return { ...costRows(file.measurement, setup, reporting), picture, costFile: file }
  },
}

/** Counting is quick and precise for our agent, and for a built-in library among scripted peers. */
async function canCountQuickly({
  built: { builds },
  executor,
  runOptions,
}: StagePlan): Promise<boolean> {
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

/** Stores the runs, or what prevented them, in the subfolder. Returns the flame graph of a change. */
async function countInto(
  plan: PlanWithDeadline,
  counting: Counting,
): Promise<ProfileDiff | undefined> {
  const { signal, observer } = plan
  const folder = join(plan.folder, COST_FOLDER)
  await removeLeftovers([join(folder, FAILURE_FILE)])
  try {
    requireLinux('--cost')
    const setup = await fitCopies(await openCounts(plan, COST_FOLDER, {}))
    const limit = counting.limitMs ? `, for at most ${roughly(counting.limitMs)}` : ''
    observer.note(`Counting the cost of ${describeCluster(setup)}${limit}.`)
    const { file, picture } = await countSides(plan, setup, folder, counting)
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

function whyStopped({ deadline }: PlanWithDeadline): string {
  return deadline?.hasPassed ? 'the time was up' : 'the comparison was interrupted'
}

async function readCounts(
  comparison: Pick<MeasuredBlocks, 'folder' | 'options'>,
): Promise<Pick<ComparedSides, 'counted'>> {
  const folder = join(comparison.folder, COST_FOLDER)
  const failure = join(folder, FAILURE_FILE)
  if (existsSync(failure)) return { counted: await readText(failure) }
  const stored = await storedCost(folder)
  const { project } = (comparison.options ?? {}) as BlockRunOptions
  return { counted: stored && { ...stored, flags: projectFlags(project) } }
}

/** Throws if no run has finished. */
function announceEarlyEnd(
  { runs, isUnfinished }: CostMeasurement,
  { id, signal, observer }: Plan,
): void {
  const resume = `swimbench compare --resume ${id}`
  if (signal.aborted) {
    observer.note(`Interrupted; to continue: ${resume}`)
    if (runs.length === 0)
      throw interrupted('interrupted before a run was finished: there is nothing to compare yet')
  } else if (isUnfinished) {
    if (runs.length === 0)
      throw new UserError('the time was up before a run had finished', {
        suggestion: 'Try a larger --budget, fewer --peers, or a less busy machine.',
      })
    observer.note(`The time is up; to continue: ${resume}`)
  }
}
