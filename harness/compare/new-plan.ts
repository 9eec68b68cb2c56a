/** Plans a new comparison. Its question is checked before the first build, so that no finished measurement is refused. */
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { usualMetrics } from '../../analysis/metrics/catalogue.ts'
import { samplesFor } from '../../analysis/metrics/undecidable.ts'
import { refuseCost } from '../cost/cost-setup.ts'
import { readMachine } from '../machine/environment.ts'
import { requireWritableFolder } from '../machine/files/writable.ts'
import {
  ableToMeasure,
  decisiveOptions,
  refuseParallel,
  storedOptions,
} from '../measurements/block-run-options.ts'
import { resolveSide } from '../measurements/sides/side.ts'
import { refuseSetup } from '../run/scenarios/planned-scenario.ts'
import { newId } from '../store/run-id.ts'
import { digestOf } from '../subjects/fingerprint.ts'
import { implementationNamed } from '../subjects/registry.ts'
import { refuseInvalidPrimary, refuseUnmeasurable } from './blocks/refuse-metrics.ts'
import { designOptions } from './blocks/stopping.ts'
import { refuseSameCommit } from './named-side.ts'
import { noiseFloorOfRequest, noiseOf, refuseBelowNoise } from './noise-floor.ts'
import { type Criteria, criteriaFrom, type Plan, type Request } from './plan.ts'

export async function newPlan(request: Request): Promise<Plan> {
  const { base, candidate, question, limit } = request
  const criteria = criteriaFrom(request.criteria)
  const runOptions = ableToMeasure(request.runOptions, criteria.primary)
  const noiseKey = noiseKeyOf(request, criteria)
  const task = { ...request, runOptions, criteria, noiseKey }
  await refuseTask(task, runOptions.resultsDir)
  if (question.kind !== 'cost') await refuseUnanswerable(task)
  const revisions = await revisionsOf(request)
  // The same name twice asks for an A/A test. Two names for one commit are a mistake.
  if (base !== candidate) refuseSameCommit(revisions.base, revisions.candidate)
  const id = newId(question.kind === 'cost' ? 'cost' : 'compare')
  return {
    ...task,
    id,
    folder: join(runOptions.resultsDir, id),
    seed: request.seed ?? randomInt(2 ** 32),
    revisions,
    measuresIdentical: base === candidate || limit.kind === 'blocks',
  }
}

export async function revisionsOf(request: Request): Promise<Plan['revisions']> {
  return {
    base: await resolveSide(request.repositoryFolder, request.base),
    candidate: await resolveSide(request.repositoryFolder, request.candidate),
  }
}

type Task = Request & Pick<Plan, 'criteria' | 'noiseKey'>

/** Refuses what no plan can do. The results go into `folder`. */
export async function refuseTask(task: Task, folder: string): Promise<void> {
  const { question, criteria, runOptions, observer } = task
  const { resultsDir, tracesDir } = runOptions
  if (question.kind === 'cost')
    return await refuseCost({ size: question.size, resultsDir, tracesDir })
  await refuseParallel(runOptions, {
    metrics: criteria.primary,
    isNormalized: criteria.normalizeBy !== 'none',
    hasLivePage: observer.spectator !== undefined,
  })
  await requireWritableFolder(folder)
  await requireWritableFolder(tracesDir)
  if (criteria.primary !== undefined) refuseInvalidPrimary(criteria.primary)
  // Every comparison reads this file at its end, so damage must be found now, also where no floor applies.
  await noiseFloorOfRequest(resultsDir, task.noiseKey)
}

async function refuseUnanswerable(task: Task): Promise<void> {
  const { base, candidate, criteria, runOptions, sizing, observer } = task
  const { margin, primary, normalizeBy } = criteria
  await refuseSetup(runOptions)
  refuseUnmeasurable(primary ?? [], runOptions, (text) => observer.note(text))
  if (normalizeBy === 'bare-rtt') refuseUnmeasurable(['bareRtt.p50'], runOptions)
  const noise = await noiseFloorOfRequest(runOptions.resultsDir, task.noiseKey)
  // An A/A test measures the noise floor, so the stored one does not limit its margin.
  if (noise === undefined || base === candidate) return
  const { updates } = runOptions
  const metrics = primary ?? usualMetrics('detection.first' in noise.floors, updates !== undefined)
  const { bounded = [] } = designOptions(
    { options: { isSized: sizing !== undefined, updates } },
    primary,
  )
  const unbounded = metrics.filter((id) => !bounded.includes(id))
  refuseBelowNoise(margin, noiseOf(noise, unbounded))
}

/** Equal for requests that lead to the same kind of run on the same machine, whichever commits they compare. */
export function noiseKeyOf(request: Request, { primary = [] }: Criteria): string {
  const { base, runOptions, sizing, settings } = request
  const { host, cpuModel, cores } = readMachine()
  const subject = (base && implementationNamed(base)?.name) ?? process.cwd()
  // Naming a high percentile makes the runs longer.
  const highPercentiles = primary.filter(
    (id) => sizing?.includes('durationMs') && samplesFor(id) >= samplesFor('rtt.p99'),
  )
  const options = decisiveOptions(storedOptions(ableToMeasure(runOptions, primary)))
  return digestOf([host, cpuModel, cores, subject, options, sizing, settings, highPercentiles])
}
