/**
 * The build and the counted stage of `--cost`. Its counts give the verdict, so they are stored at the top of the comparison's
 * folder, and whatever prevents counting is an error.
 */

import type { CostMeasurement } from '../../analysis/records/cost.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeRevision } from '../building/checkout/revision.ts'
import { describeCluster, type OpenedCost } from '../cost/cost-setup.ts'
import { CostFile } from '../cost/cost-store.ts'
import { fitCopies } from '../cost/fit-copies.ts'
import { COST_BUDGET_MS } from '../cost/measure-cost.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { Deadline } from '../measurements/experiment/deadline.ts'
import { roughly } from '../measurements/experiment/progress.ts'
import { pinConditions } from '../measurements/experiment/storage.ts'
import { openCounts } from './cost-stage.ts'
import { countSides } from './count-sides.ts'
import type { Plan, QuestionOf } from './plan.ts'

export type BuiltForCost = Pick<OpenedCost, 'builds'> & {
  readonly setup: OpenedCost
  readonly bisectFlags: readonly string[]
}

/** The deadline leaves this much beyond the budget of the rounds, for the last round, the soaks and the explanation. */
const AFTER_ROUNDS_MS = 180_000

/** The cluster is chosen while building, because the settings of the builds depend on it. */
export async function buildForCost(
  plan: Plan,
  question: QuestionOf<'cost'>,
): Promise<BuiltForCost> {
  const setup = await openCounts(plan, '.', question.size)
  return { builds: setup.builds, setup, bisectFlags: question.bisectFlags }
}

/** `picture` is the flame graph of a change. */
export async function countForVerdict(
  plan: Plan,
  opened: OpenedCost,
): Promise<{ readonly file: CostFile; readonly picture: ProfileDiff | undefined }> {
  const { id, folder, limit, observer, explains } = plan
  const setup = await fitCopies(opened)
  const { project } = plan.runOptions
  const { builds, members, conditions, seed } = setup
  const { base, candidate } = builds
  const rounds = {
    criteria: { margin: plan.criteria.margin },
    runs: limit.kind === 'blocks' ? limit.count : undefined,
    budgetMs: (limit.kind === 'time' ? limit.ms : undefined) ?? COST_BUDGET_MS,
  }
  const programs = { base: base.fingerprint, candidate: candidate.fingerprint }
  const sides = { base: base.revision.checkout, candidate: candidate.revision.checkout }
  const settings = { ...sides, ...conditions, ...rounds, members, seed }
  await pinConditions(folder, { programs, settings }, plan)
  const labels = [base.revision, candidate.revision].map(describeRevision)
  const deadline =
    limit.kind === 'time' ? new Deadline(rounds.budgetMs + AFTER_ROUNDS_MS) : undefined
  const time = deadline ? `, at most ${roughly(deadline.totalMs)}` : ''
  observer.note(
    `${labels.join(' against ')}: ${describeCluster(setup)}${time}; seed ${seed}; ${id}`,
  )
  const file = await CostFile.open(folder, setup)
  const explanation = explains ? 'full' : 'none'
  const picture = await countSides(setup, { ...rounds, id, deadline, explanation, project }, file)
  announceEarlyEnd(file.measurement, plan)
  return { file, picture }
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
