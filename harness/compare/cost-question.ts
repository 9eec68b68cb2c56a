/**
 * The build and the counted stage of `--cost`. Its counts give the verdict, so they are stored at the top of the comparison's
 * folder, and whatever prevents counting is an error.
 */

import { basename, join, resolve } from 'node:path'
import type { CostMeasurement } from '../../analysis/records/cost.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import type { CostSize } from '../cost/cost-cluster.ts'
import type { OpenedCost } from '../cost/cost-setup.ts'
import { describeCluster, openCost, refuseCost } from '../cost/cost-setup.ts'
import { CostFile, readCost } from '../cost/cost-store.ts'
import { COST_BUDGET_MS } from '../cost/measure-cost.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { describeRevision, type Revision } from '../measurements/building/revision.ts'
import { resolveSide } from '../measurements/building/side.ts'
import { Deadline } from '../measurements/experiment/deadline.ts'
import { roughly } from '../measurements/experiment/progress.ts'
import { pinConditions } from '../measurements/experiment/storage.ts'
import type { SideName } from '../measurements/side-names.ts'
import { newId } from '../store/run-id.ts'
import type { MeasureRequest } from './blocks/measure-blocks.ts'
import { marginOf, subjectsOf } from './cost-stage.ts'
import { countSides } from './count-sides.ts'
import { refuseSameCommit } from './named-side.ts'

/** What `--cost` adds to the request of a comparison. */
export type CostQuestion = {
  readonly size: CostSize
  readonly seed: number
  readonly bisectFlags: readonly string[]
}

export type BuiltForCost = Pick<CostQuestion, 'bisectFlags'> & {
  readonly id: string
  readonly folder: string
  readonly setup: OpenedCost
}

export type CountedSides = BuiltForCost & {
  readonly file: CostFile
  /** The flame graph of a change. */
  readonly picture: ProfileDiff | undefined
}

/** The deadline leaves this much beyond the budget of the rounds, for the last round, the soaks and the explanation. */
const AFTER_ROUNDS_MS = 180_000

/** `resumed` is the folder of the measurement to continue. */
export async function buildForCost(
  request: MeasureRequest,
  { size, seed, bisectFlags }: CostQuestion,
  resumed: string | undefined,
): Promise<BuiltForCost> {
  const { resultsDir, tracesDir } = request.runOptions
  await refuseCost({ size, resultsDir, tracesDir })
  const stored = resumed === undefined ? undefined : await readCost(resumed)
  const revisions = await revisionsOf(request, stored)
  const id = resumed === undefined ? newId('cost') : basename(resolve(resumed))
  const subjects = subjectsOf(request, seed, size)
  const setup = await openCost(revisions, subjects, join(tracesDir, id), stored)
  return { id, folder: resumed ?? join(resultsDir, id), setup, bisectFlags }
}

/** Without sides, a resumed measurement keeps its commits. Installed subjects are looked up again. */
async function revisionsOf(
  { base, candidate, repositoryFolder = process.cwd() }: MeasureRequest,
  stored: CostMeasurement | undefined,
): Promise<Record<SideName, Revision>> {
  const resolved = async (side: SideName, name: string | undefined): Promise<Revision> => {
    const earlier = base === undefined ? stored?.[side].revision : undefined
    return earlier?.commit ? earlier : await resolveSide(repositoryFolder, earlier?.name ?? name)
  }
  const revisions = {
    base: await resolved('base', base),
    candidate: await resolved('candidate', candidate),
  }
  // The same name twice asks for an A/A test. Two names for one commit are a mistake.
  if (base !== candidate) refuseSameCommit(revisions.base, revisions.candidate)
  return revisions
}

export async function countForVerdict(
  built: BuiltForCost,
  request: MeasureRequest,
  explains: boolean,
): Promise<CountedSides> {
  const { id, folder, setup } = built
  const {
    builds: { base, candidate },
    members,
    conditions,
    seed,
  } = setup
  const { budget, blocks, observer } = request
  const plan = {
    criteria: { margin: marginOf(request) },
    runs: budget ? undefined : blocks,
    budgetMs: budget?.ms ?? COST_BUDGET_MS,
  }
  const programs = { base: base.fingerprint, candidate: candidate.fingerprint }
  const sides = { base: base.revision.checkout, candidate: candidate.revision.checkout }
  const settings = { ...sides, ...conditions, ...plan, members, seed }
  await pinConditions(folder, { programs, settings }, request)
  const labels = [base.revision, candidate.revision].map(describeRevision)
  const deadline = budget && new Deadline(plan.budgetMs + AFTER_ROUNDS_MS)
  const limit = deadline ? `, at most ${roughly(deadline.totalMs)}` : ''
  observer.note(
    `${labels.join(' against ')}: ${describeCluster(setup)}${limit}; seed ${seed}; ${id}`,
  )
  const file = await CostFile.open(folder, setup)
  const explanation = explains ? 'full' : 'none'
  const picture = await countSides(setup, { ...plan, id, deadline, explanation }, file)
  announceEarlyEnd(file.measurement, id, request)
  return { ...built, file, picture }
}

/** Throws if no run has finished. */
function announceEarlyEnd(
  { runs, isUnfinished }: CostMeasurement,
  id: string,
  { signal, observer }: MeasureRequest,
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
