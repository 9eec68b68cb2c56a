/** A survey of real clusters: implementations, commits and settings. */
import { join } from 'node:path'
import { implementationNamed } from '../../cluster/implementations/registry.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { freeName } from '../../records/store/run-id.ts'
import type { StoredSurvey } from '../../records/store/survey-store.ts'
import type { Jobs } from '../../run/pool/run-pool.ts'
import type { RunObserver } from '../../run/run-options.ts'
import type { BlockRunOptions } from '../blocks/block-run-options.ts'
import { Runner } from '../blocks/runner.ts'
import type { Build } from '../building/build-revision.ts'
import type { BuildObserver } from '../building/build-steps.ts'
import { buildSide, resolveSide, type SettingsFor } from '../building/side.ts'
import { type PerformRun, performSurvey, type SurveyObserver } from './perform-survey.ts'

/** How a point of the plan is measured. */
export type PointOptions = {
  readonly side: string
  readonly runOptions: BlockRunOptions
  readonly settingsFor: SettingsFor
}

type Built =
  | { readonly build: Build; readonly unavailable?: undefined }
  /** The reason why its implementation cannot be installed or built. */
  | { readonly build?: undefined; readonly unavailable: string }

export type BuiltPoint = PointOptions & Built

/** Builds every side before there is a plan. An unavailable implementation is an error only if no side is left. */
export async function buildPoints<Point extends PointOptions>(
  points: readonly Point[],
  signal: AbortSignal,
  observer: BuildObserver,
): Promise<(Point & BuiltPoint)[]> {
  const built: (Point & BuiltPoint)[] = []
  const failures = new Map<string, UserError>()
  for (const point of points) {
    const result = failures.get(point.side) ?? (await buildPoint(point, signal, observer))
    if (!(result instanceof UserError)) {
      built.push({ ...point, build: result })
      continue
    }
    const unavailable = maskCommand([result.message, result.suggestion ?? []].flat().join('. '))
    if (!failures.has(point.side))
      observer.note(`Skipping ${maskCommand(point.side)}: ${unavailable}`)
    failures.set(point.side, result)
    built.push({ ...point, unavailable })
  }
  const [failure] = failures.values()
  if (failure !== undefined && built.every(({ build }) => build === undefined)) throw failure
  return built
}

/** Returns the error if an implementation is unavailable. Interruptions and broken commits are thrown. */
async function buildPoint(
  { side, runOptions, settingsFor }: PointOptions,
  signal: AbortSignal,
  observer: BuildObserver,
): Promise<Build | UserError> {
  try {
    const revision = await resolveSide(process.cwd(), side)
    const building = { signal, observer, project: runOptions.project }
    return await buildSide(process.cwd(), revision, building, settingsFor)
  } catch (error) {
    const hasFailed = error instanceof UserError && !signal.aborted
    if (hasFailed && implementationNamed(side) !== undefined) return error
    throw error
  }
}

/** Returns why runs came to nothing. */
export async function measureSurvey(
  survey: StoredSurvey,
  points: readonly BuiltPoint[],
  signal: AbortSignal,
  observer: SurveyObserver & RunObserver & BuildObserver,
  jobs?: Jobs,
): Promise<string[]> {
  const { folder, plan } = survey
  await using runner = new Runner(jobs, observer)
  const perform: PerformRun = async ({ point, name, seed }) => {
    const { runOptions, build, unavailable } = points[point] as BuiltPoint
    if (build === undefined) return unavailable
    const { program, settings } = build
    const tracesDir = join(runOptions.tracesDir, plan.id)
    const told = await runner.attempt({
      ...{ ...runOptions, ...settings, program, seed, signal, report: false },
      name: freeName(name, [folder, tracesDir]),
      // What others need, ours are not to do without.
      network: 'virtual',
      resultsDir: folder,
      tracesDir,
    })
    return typeof told === 'string' && signal.aborted ? undefined : told
  }
  const lanes = Array.from({ length: runner.width }, () => perform)
  return await performSurvey(survey, lanes, signal, observer)
}
