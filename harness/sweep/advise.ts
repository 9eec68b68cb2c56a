/** Performs the search of `simulate SUBJECT --advise` as a sweep that grows, so that it is stored and resumed as one. */

import { plural } from '../../analysis/formatting/format.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { DEFAULTS_LABEL } from '../../analysis/sweep/advising/library-advice.ts'
import { type Batch, searchSettings } from '../../analysis/sweep/advising/library-search.ts'
import {
  type AdvisedLibrary,
  type Candidate,
  type ClusterShape,
  isAdvisable,
  runDurationMs,
} from '../../analysis/sweep/advising/library-settings.ts'
import type { Wish } from '../../analysis/sweep/advising/wish.ts'
import { SEARCH_METHOD } from '../../analysis/sweep/report/advice-library.ts'
import { refuse } from '../machine/option.ts'
import { simulationExecutor } from '../measurements/experiment/executors.ts'
import type { RunOptions } from '../run/run-options.ts'
import { SCENARIOS } from '../run/scenarios/registry.ts'
import { pinnedSpec } from '../subjects/pinned-spec.ts'
import { conditionsOf, refuseOtherSearch, requireCrashes } from './simulate-sweep.ts'
import { type SurveyPlan, surveyedPoints, writeSurveyPlan } from './survey-store.ts'
import { type MeasuredSweep, openSweep, runSweep, type SweepRequest } from './sweep.ts'

export type AdviceRequest = {
  readonly wish: Wish
  /** The subject, as typed. */
  readonly spec: string
  /** With the library's default settings. */
  readonly options: RunOptions
  /** Undefined unless the user gave it. */
  readonly durationMs: number | undefined
  /** The number of runs that confirm a candidate. Default: the stored number when resuming, or as many as needed. */
  readonly runs: number | undefined
  /** Returns `options` with these settings applied. The settings use the library's own names. */
  optionsFor(settings: Readonly<Record<string, string>>): Promise<RunOptions>
}

type Point = SurveyPlan['points'][number]
type Search = AdviceRequest & { readonly library: AdvisedLibrary; readonly cluster: ClusterShape }

/** The distance between the seeds of the search and of each confirmation. */
const SEEDS_PER_STAGE = 1_000_000
/** The most members that one machine can run as real processes. */
const REAL_MEMBERS_MAX = 32
/** The other flags describe the faults, and mean the same to `run`. */
const SEARCH_FLAGS = /^--(?:advise|false-deaths|runs|seed|out|nodes|duration|scenario|crashes)$/

/** Ends the search when its runs are interrupted or fail. */
class SearchStopped extends Error {}

export async function adviseSubject(
  adviceRequest: AdviceRequest,
  request: SweepRequest,
): Promise<MeasuredSweep> {
  const search = await searchOf(adviceRequest)
  const { wish, options } = search
  const pointOf = (batch: Batch): Point => plannedPoint(batch, search, request.args)
  const firstPoint = pointOf({ candidate: undefined, stage: 'search', runs: 1 })
  const searchPlan = {
    command: 'simulate' as const,
    wish,
    points: request.resumed?.plan.points ?? [firstPoint],
  }
  const state = { isOver: false, runs: adviceRequest.runs ?? request.resumed?.plan.search?.runs }
  const survey = await openSweep(
    { ...searchPlan, search: state },
    request,
    await conditionsOf([options]),
  )
  request.observer.note(`${SEARCH_METHOD}.`)
  await using executor = request.executor ?? (await simulationExecutor())
  const { points } = survey.plan
  let problems: readonly string[] = []

  const measure = async (batches: readonly Batch[]): Promise<readonly RunRecord[]> => {
    const indexes = batches.map((batch) => addPoint(pointOf(batch), points))
    await writeSurveyPlan(survey)
    const runs: (RunOptions | undefined)[] = points.map(() => undefined)
    for (const [position, batch] of batches.entries())
      runs[indexes[position] ?? 0] ??= await runOf(batch, search)
    const stored = async (): Promise<readonly RunRecord[][]> => {
      const allPoints = (await surveyedPoints(survey)).points
      return indexes.map((index) => [...(allPoints[index]?.records ?? [])])
    }
    const before = await stored()
    if (batches.some((batch, position) => (before[position]?.length ?? 0) < batch.runs)) {
      request.observer.note(progressText(batches, search))
      problems = await runSweep(survey, runs, { ...request, executor }, ({ isStored }) =>
        isStored ? undefined : {},
      )
    }
    if (problems.length > 0 || request.signal.aborted) throw new SearchStopped()
    return (await stored())[0]?.slice(0, batches[0]?.runs) ?? []
  }

  try {
    const advised = await searchSettings({ ...search, runs: state.runs, measure })
    survey.plan.search = { ...state, isOver: true, advised: advised && labelOf(advised, search) }
    await writeSurveyPlan(survey)
  } catch (error) {
    if (!(error instanceof SearchStopped)) throw error
  }
  return { survey, problems }
}

async function searchOf(adviceRequest: AdviceRequest): Promise<Search> {
  const { program, nodes, weather = {} } = adviceRequest.options
  const library = program.name
  if (!isAdvisable(library)) {
    refuse(`--advise does not know the settings of ${library}`, 'Compare settings with --sweep.')
  }
  if (adviceRequest.wish.withinS === 0)
    refuse('--advise must be above zero', 'Example: --advise 15s')
  await requireCrashes(adviceRequest.options)
  const { loss = 0, delayMs = 0, jitterMs = 0 } = weather
  if (loss === 1) refuse('no settings can work at --loss 100%', 'Lower --loss.')
  return {
    ...adviceRequest,
    library,
    cluster: { members: nodes, loss, delayMs: delayMs + jitterMs },
  }
}

/** Adds the point to the plan or, if it is already there, raises its number of runs. Returns its index. */
function addPoint(point: Point, points: Point[]): number {
  const index = points.findIndex(
    ({ role }) => role?.label === point.role?.label && role?.stage === point.role?.stage,
  )
  const existingPoint = points[index]
  if (existingPoint === undefined) {
    const seedOffset = point.role?.stage === 'confirmation' ? points.length * SEEDS_PER_STAGE : 0
    return points.push({ ...point, seedOffset }) - 1
  }
  if (JSON.stringify(existingPoint.settings) !== JSON.stringify(point.settings)) {
    refuseOtherSearch()
  }
  existingPoint.rounds = Math.max(existingPoint.rounds ?? 0, point.rounds ?? 0)
  return index
}

function plannedPoint(
  { candidate, stage, runs }: Batch,
  search: Search,
  args: readonly string[],
): Point {
  const label = labelOf(candidate, search)
  const suspicionS = candidate ? candidate.suspicionMs / 1000 : null
  const settings = label === DEFAULTS_LABEL ? {} : (candidate?.settings ?? {})
  const point = { side: search.library, settings, rounds: runs, role: { stage, label, suspicionS } }
  if (candidate === undefined || stage !== 'confirmation') return point
  const swimbench = [realCommand(settings, search, args)]
  const lines = Object.entries({ ...candidate.configurations, swimbench })
  return {
    ...point,
    inOtherWords: Object.fromEntries(lines.map(([key, texts]) => [key, [...texts]])),
  }
}

/** A checkout may have other defaults than the releases. */
function labelOf(candidate: Candidate | undefined, { options }: Search): string {
  const isRelease = options.program.checkout === undefined
  return candidate === undefined || (candidate.isDefault && isRelease)
    ? DEFAULTS_LABEL
    : candidate.label
}

async function runOf({ candidate, stage }: Batch, search: Search): Promise<RunOptions> {
  const isDefault = labelOf(candidate, search) === DEFAULTS_LABEL
  const options = isDefault ? search.options : await search.optionsFor(candidate?.settings ?? {})
  return {
    ...options,
    durationMs: search.durationMs ?? runDurationMs(search.library, search.cluster, candidate),
    ...(stage === 'idle' && { scenario: 'steady', scenarioOptions: {} }),
  }
}

function realCommand(
  settings: Point['settings'],
  { spec, cluster, options }: Search,
  args: readonly string[],
): string {
  const { scenario, program } = options
  const flags = args.filter((word) => word !== spec)
  const words = [
    ...['swimbench', 'run', pinnedSpec(spec, program), '--scenario', scenario],
    ...(Object.hasOwn(SCENARIOS, scenario) ? ['--crashes', '10'] : ['--duration', '2m']),
    ...['--nodes', String(Math.min(cluster.members, REAL_MEMBERS_MAX))],
    ...flags.filter(
      (word, position) => ![word, flags[position - 1] ?? ''].some((one) => SEARCH_FLAGS.test(one)),
    ),
    ...Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]),
  ]
  return words.map(shellWord).join(' ')
}

function progressText(batches: readonly Batch[], search: Search): string {
  const labels = [...new Set(batches.map(({ candidate }) => labelOf(candidate, search)))].join('; ')
  const { stage, runs = 0 } = batches[0] ?? {}
  if (stage === 'idle') return 'Measuring traffic without crashes'
  return stage === 'search'
    ? `Screening: ${labels}`
    : `Confirming in ${plural(runs, 'run')} with fresh seeds: ${labels}`
}
