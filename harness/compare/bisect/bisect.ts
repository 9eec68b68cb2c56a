/**
 * Finds the commit that changed a metric. BAD is measured against GOOD first, then the commit in the middle
 * between them, and so on, each time halving the distance. Commits are measured in interleaved blocks, few at
 * first and more if those decide nothing. Every verdict is on disk before the next commit is built; an
 * interruption costs only the current block.
 */

import { lookSchedule } from '../../../analysis/figures/bisection/decide.ts'
import { BLOCKS_MIN } from '../../../analysis/figures/comparison/judge.ts'
import { plural } from '../../../analysis/figures/format.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { checkContract } from '../building/check-contract.ts'
import { repositoryAt } from '../building/git.ts'
import { resolveRevision } from '../building/revision.ts'
import { buildSide } from '../building/side.ts'
import type { BisectRequest } from './bisect-request.ts'
import { Bisecting } from './bisecting.ts'
import { commitsBetween } from './commits.ts'
import { planBisection } from './plan-bisection.ts'

/** Ctrl-C keeps what was measured: the outcome then is `interrupted`. */
export async function bisect(request: BisectRequest): Promise<Bisection> {
  const { repositoryFolder = process.cwd(), runOptions, signal, observer } = request
  const repository = await repositoryAt(repositoryFolder)
  const good = await resolveRevision(repository, request.good)
  const bad = await resolveRevision(repository, request.bad)
  const commits = await commitsBetween(repository, good, bad)
  const looks = lookSchedule(BLOCKS_MIN, request.blocks)
  const { plan, folder } = await planBisection(request, { good, bad, commits, looks })
  for (const step of plan.steps) observer.step(step, plan)
  const most = 1 + Math.ceil(Math.log2(commits.length))
  observer.note(
    `Bisecting ${plural(commits.length, 'commit')} in about ${plural(most, 'step')} of ${looks[0]} to ${looks.at(-1)} blocks; seed ${plan.seed}; ${plan.id}`,
  )
  const work = new Bisecting(repository, folder, plan, request)
  try {
    const building = { signal, observer, project: runOptions.project }
    const base = await buildSide(repository, good, building, request.settingsFor)
    await checkContract(base, runOptions, signal)
    await work.goOn(base, bad)
  } catch (error) {
    if (!signal.aborted) throw error
  }
  if (work.bisection.outcome === 'interrupted') {
    observer.note(`Interrupted. To continue, repeat the command with --resume ${plan.id}`)
  }
  return work.bisection
}
