/**
 * The plan of a bisection: written down before its first run, and compared with what is asked for when it is
 * resumed.
 */
import { join } from 'node:path'
import { conclude } from '../../../analysis/figures/bisection/conclude.ts'
import { type Bisection, parseBisection } from '../../../analysis/records/bisection.ts'
import { UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { BISECTION_FILE, findMeasurement } from '../../records/store/recorded-folders.ts'
import { newId } from '../../records/store/run-id.ts'
import { differencesBetween, renamedOptions, storedOptions } from '../blocks/block-run-options.ts'
import type { Revision } from '../building/revision.ts'
import type { BisectRequest } from './bisect-request.ts'

type Line = Pick<Bisection, 'commits' | 'looks'> & {
  readonly good: Revision
  readonly bad: Revision
}

export type BisectionPlan = { readonly plan: Bisection; readonly folder: string }

export async function planBisection(
  { metric, margin, seed, runOptions, resumeFrom }: BisectRequest,
  { good, bad, commits, looks }: Line,
): Promise<BisectionPlan> {
  const startedAt = new Date()
  const id = newId('bisect', startedAt, Math.random)
  const steps: Bisection['steps'] = []
  const plan: Bisection = {
    schemaVersion: 1,
    id,
    startedAt: startedAt.toISOString(),
    good: { name: good.name, sha: good.checkout, subject: good.subject },
    bad: { name: bad.name, sha: bad.checkout, subject: bad.subject },
    commits,
    metric: metric.id,
    margin,
    looks,
    seed,
    options: storedOptions(runOptions),
    steps,
    ...conclude({ commits, steps }),
  }
  if (resumeFrom === undefined) {
    const folder = join(runOptions.resultsDir, id)
    await writeBisection(folder, plan)
    return { plan, folder }
  }
  const folder = await findMeasurement(resumeFrom, runOptions.resultsDir, BISECTION_FILE)
  const stored = await readBisection(folder)
  refuseOther(stored, plan)
  return { plan: stored, folder }
}

export async function writeBisection(folder: string, bisection: Bisection): Promise<void> {
  await writeWhole(folder, BISECTION_FILE, `${JSON.stringify(bisection, null, 2)}\n`)
}

export async function readBisection(folder: string): Promise<Bisection> {
  const path = join(folder, BISECTION_FILE)
  const parsed = parseBisection(await readText(path))
  if (parsed.ok) {
    const { bisection } = parsed
    return { ...bisection, options: renamedOptions(bisection.options) }
  }
  throw new UserError(`${path} is not a valid bisection: ${parsed.problem}`, {
    suggestion: 'Start again without --resume.',
  })
}

/** Everything that decides the verdicts must be the same when a bisection is resumed. */
function refuseOther(stored: Bisection, wanted: Bisection): void {
  const decisive = ({ good, bad, metric, margin, looks, options }: Bisection) => ({
    ...{ good: good.sha, bad: bad.sha, metric, margin, blocks: looks.at(-1) },
    ...options,
  })
  const differences = differencesBetween(decisive(stored), decisive(wanted))
  if (differences.length === 0) return
  throw new UserError(
    `${stored.id} was started with different arguments: ${differences.join('; ')}`,
    {
      suggestion: 'Use the same commits and flags, or start again without --resume.',
      exitCode: 2,
    },
  )
}
