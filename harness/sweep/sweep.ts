/** A sweep measures several points (implementations, commits or settings) in shuffled rounds, with one seed per round. */

import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { formatDuration } from '../../analysis/formatting/format.ts'
import { isFailedRun } from '../../analysis/judgement/findings/invalid-runs.ts'
import { healthyDeaths } from '../../analysis/metrics/detection/healthy-members.ts'
import { costClauses } from '../../analysis/peers/cost-numbers.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { isolatedNetwork, networkOfSides } from '../cluster/recipe/choose-network.ts'
import { maskCommand } from '../machine/credentials.ts'
import { UserError } from '../machine/errors.ts'
import {
  type BlockRunOptions,
  decisiveOptions,
  storedOptions,
  withWarmup,
} from '../measurements/block-run-options.ts'
import { type Context, runPlan } from '../measurements/experiment/engine.ts'
import { clusterExecutor, type Executor } from '../measurements/experiment/executors.ts'
import { formingInTurn } from '../measurements/experiment/forming.ts'
import { type Position, type StepView, timeLeft } from '../measurements/experiment/progress.ts'
import {
  type Conditions,
  differences,
  pinConditions,
  refuseChanges,
  storable,
} from '../measurements/experiment/storage.ts'
import {
  seedOf,
  shuffledRounds,
  type Trial,
  type TrialOptions,
  type TrialResult,
} from '../measurements/experiment/trial.ts'
import { announceNetwork, requireNetworkOfRuns } from '../measurements/sides/network-needs.ts'
import {
  type Build,
  buildSide,
  refuseOverwritten,
  resolveSide,
} from '../measurements/sides/side.ts'
import { protocolOfBuild } from '../measurements/sides/side-settings.ts'
import { findScenario } from '../run/scenarios/find-scenario.ts'
import { hasConditions } from '../run/scenarios/planned-scenario.ts'
import { newId } from '../store/run-id.ts'
import { withCommonRttSource } from '../subjects/common-rtt-source.ts'
import { implementationNamed } from '../subjects/registry.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import { atPace, commonPace } from './common-pace.ts'
import { fitSideBySide, roundsSideBySide } from './side-by-side.ts'
import {
  roundsOf,
  type StoredSurvey,
  type SurveyPlan,
  surveyRunName,
  writeSurveyPlan,
} from './survey-store.ts'

export type SweepPoint = {
  readonly side: string
  /** The swept flags with their values, as typed. */
  readonly settings: Readonly<Record<string, string>>
  readonly runOptions: BlockRunOptions
  /** For a side that is not a build of our agent. */
  readonly request: SettingsRequest
}

export type SweepRequest = Context &
  Pick<SurveyPlan, 'args'> & {
    /** Default: the stored seed, or a random one. */
    readonly seed: number | undefined
    readonly rounds: number
    /** No two runs may share the machine. */
    readonly isSerial?: boolean | undefined
    readonly resumed: StoredSurvey | undefined
    readonly resultsDir: string
    readonly tracesDir: string
  }

/** `problems` says why trials failed. Invalid runs are only counted. */
export type MeasuredSweep = { readonly survey: StoredSurvey; readonly problems: readonly string[] }

export type SweepTrial = Trial & { readonly point: number; readonly round: number }

/** Builds every side first. An implementation that is unavailable is skipped, unless no side is left. */
export async function measureSweep(
  points: readonly SweepPoint[],
  request: SweepRequest,
): Promise<MeasuredSweep> {
  const { observer, resumed } = request
  const builds = await buildPoints(points, request)
  const subjects = points.flatMap(({ side }, index) => [
    implementationNamed(side),
    builds[index]?.build?.program,
  ])
  const warnings = new Set<string>()
  const options = points.map(({ runOptions }) =>
    withWarmup(runOptions, subjects, (text) => warnings.add(text)),
  )
  for (const warning of warnings) observer.note(warning)
  const planned = points.map(({ side, settings }, index) => {
    const { build, unavailable } = builds[index] ?? {}
    const checkout = build?.revision.checkout ?? resumed?.plan.points[index]?.checkout
    return { side, settings, checkout, unavailable }
  })
  const available = options.flatMap((common, index) => {
    const { program, settings } = builds[index]?.build ?? {}
    return program ? [{ ...common, ...settings, program }] : []
  })
  const isSideBySide = resumed
    ? resumed.plan.isSideBySide
    : !request.isSerial && fitSideBySide(available)
  const roundsAtOnce = resumed ? resumed.plan.roundsAtOnce : roundsSideBySide(available)
  const layout = {
    points: planned,
    ...(isSideBySide && { isSideBySide, roundsAtOnce }),
    everyMs: resumed?.plan.everyMs,
  }
  const opened = await openSweep({ command: 'compare', ...layout }, request, {
    programs: Object.fromEntries(
      builds.flatMap(({ build }) => (build ? [[build.revision.name, build.fingerprint]] : [])),
    ),
    settings: { ...options.map((one) => decisiveOptions(storedOptions(one))) },
    scenarios: options.map(({ scenario }) => scenario),
  })
  const programs = builds.flatMap(({ build }) => build?.program ?? [])
  const conditions = await Promise.all(
    options.map(async (one) => hasConditions(await findScenario(one.scenario), one)),
  )
  if (options[0]) await announceNetwork(programs, { ...request, runOptions: options[0] })
  const trialOptions = options.map((common, index) => {
    const { program, settings } = builds[index]?.build ?? {}
    return (
      program && {
        ...common,
        ...settings,
        protocol: protocolOfBuild(builds[index]?.build ?? {}, common.protocol),
        program: withCommonRttSource(program, programs),
        ...networkOfSides(programs, common),
        ...isolatedNetwork(programs, common.network, conditions.includes(true)),
        // If one point needs the virtual switch, all use it.
        forwarding:
          common.forwarding ?? (conditions.includes(true) ? ('switch' as const) : undefined),
      }
    )
  })
  await using executor = request.executor ?? clusterExecutor(options[0]?.jobs)
  const context = { ...request, executor }
  const survey = await withCommonPace(opened, trialOptions, context)
  const paced = trialOptions.map((one) => one && atPace(one, survey.plan.everyMs))
  const problems = await runSweep(survey, paced, context, trialLine)
  if (request.signal.aborted) observer.note(`To continue: --resume ${survey.plan.id}`)
  return { survey, problems }
}

/** Stores the pace in the plan, so that a resumed sweep keeps it. */
async function withCommonPace(
  survey: StoredSurvey,
  options: readonly (Omit<TrialOptions, 'seed'> | undefined)[],
  request: SweepRequest & { readonly executor: Executor },
): Promise<StoredSurvey> {
  const { folder, plan } = survey
  if (plan.everyMs !== undefined) return survey
  const points = plan.points.flatMap(({ side, settings }, index) =>
    options[index] ? { side, settings, options: { ...options[index], seed: plan.seed } } : [],
  )
  const everyMs = await commonPace(points, request)
  if (everyMs === undefined) return survey
  const paced = { folder, plan: { ...plan, everyMs } }
  await writeSurveyPlan(paced)
  return paced
}

/** Writes the plan of a new sweep, or checks that a resumed one still has its sides, seed and conditions. */
export async function openSweep(
  planFields: Pick<
    SurveyPlan,
    'command' | 'points' | 'wish' | 'search' | 'isSideBySide' | 'roundsAtOnce' | 'everyMs'
  >,
  { args, seed, rounds, resumed, resultsDir, owner }: SweepRequest,
  conditions: Conditions,
): Promise<StoredSurvey> {
  const id = resumed?.plan.id ?? newId(planFields.command === 'simulate' ? 'simulate' : 'survey')
  const plan: SurveyPlan = storable({
    schemaVersion: 1,
    id,
    startedAt: resumed?.plan.startedAt ?? new Date().toISOString(),
    args: resumed?.plan.args ?? args,
    seed: seed ?? resumed?.plan.seed ?? randomInt(2 ** 32),
    rounds,
    ...planFields,
  })
  if (resumed !== undefined) refuseChanges(id, changesTo(resumed.plan, plan))
  const survey = { folder: resumed?.folder ?? join(resultsDir, id), plan }
  await pinConditions(survey.folder, conditions, { owner })
  await writeSurveyPlan(survey)
  return survey
}

/** Performs the missing runs of the points that have `options`. */
export async function runSweep(
  { folder, plan }: StoredSurvey,
  options: readonly (Omit<TrialOptions, 'seed'> | undefined)[],
  request: SweepRequest & { readonly executor: Executor },
  view: (result: TrialResult<SweepTrial>, position: Position) => StepView | undefined,
): Promise<string[]> {
  // Further runs outdate the decision.
  if (plan.decision) await writeSurveyPlan({ folder, plan: { ...plan, decision: undefined } })
  const maxRounds = Math.max(...plan.points.map((_, point) => roundsOf(plan, point)))
  const order = shuffledRounds([...plan.points.entries()], maxRounds, plan.seed)
  const trials = order.flatMap(
    ({ item: [point, { side, settings, seedOffset = 0, role }], round }): SweepTrial[] => {
      const pointOptions = options[point]
      if (pointOptions === undefined || round > roundsOf(plan, point)) return []
      const label =
        role?.label ?? [side, ...Object.entries(settings).map((pair) => pair.join(' '))].join(', ')
      const name = surveyRunName(point + 1, round)
      const seed = seedOf(plan.seed, seedOffset + round - 1)
      return [{ name, label, arm: `${point}`, point, round, options: { ...pointOptions, seed } }]
    },
  )
  const problems: string[] = []
  const finished = (results: readonly TrialResult<SweepTrial>[], position: Position) => {
    const views = results.flatMap((result) => {
      if (result.problem && isFailedRun(result.problem)) problems.push(result.problem.message)
      return view(result, position) ?? []
    })
    // A step has one line, so the other runs of a round get notes.
    for (const { line } of views.slice(0, -1)) {
      if (typeof line === 'string') request.observer.note(line)
    }
    return views.at(-1)
  }
  const { isSideBySide: isTogether, roundsAtOnce = 1 } = plan
  // The smallest cluster starts first, so that the others wait least.
  const bySize = trials.toSorted((a, b) => (a.options.peers ?? 0) - (b.options.peers ?? 0))
  const groups = isTogether
    ? [...Map.groupBy(bySize, ({ round }) => Math.ceil(round / roundsAtOnce)).values()]
    : trials.map((trial) => [trial])
  const executor = isTogether ? formingInTurn(request.executor) : request.executor
  const folders = { resultsDir: folder, tracesDir: join(request.tracesDir, plan.id) }
  await runPlan(
    { groups, ...folders, reuses: true, isTogether, areArmsIndependent: true, finished },
    { ...request, executor },
  )
  return problems
}

/** A simulation may be extended with more runs, and a search for settings may also be cut short. */
function changesTo(before: SurveyPlan, now: SurveyPlan): string[] {
  const mayChange = now.command === 'simulate' && (now.wish || now.rounds >= before.rounds)
  const resumeConditions = ({ seed, rounds, wish, points }: SurveyPlan) => ({
    seed,
    wish,
    runs: mayChange ? undefined : rounds,
    points: points.map(({ side, settings }) => ({ side, ...settings })),
  })
  return [
    ...differences(resumeConditions(before), resumeConditions(now)),
    ...before.points.flatMap(({ side, checkout }, index) => {
      const current = now.points[index]?.checkout
      return !checkout || checkout === current
        ? []
        : `${side} has changed from ${checkout} to ${current}`
    }),
  ]
}

async function buildPoints(
  points: readonly SweepPoint[],
  { signal, observer, executor }: Context,
): Promise<{ readonly build?: Build; readonly unavailable?: string }[]> {
  const builds: { build?: Build; unavailable?: string }[] = []
  const failures = new Map<string, UserError>()
  for (const { side, runOptions } of new Map(points.map((point) => [point.side, point])).values()) {
    // A side that cannot be found is reported below.
    const revision = await resolveSide(process.cwd(), side).catch(() => undefined)
    if (revision) await requireNetworkOfRuns([revision], runOptions, { executor })
  }
  for (const { side, runOptions, request } of points) {
    try {
      if (failures.has(side)) throw failures.get(side)
      const revision = await resolveSide(process.cwd(), side)
      const building = {
        signal,
        observer,
        project: runOptions.project,
        isRemote: Boolean(runOptions.hosts),
      }
      builds.push({ build: await buildSide(process.cwd(), revision, building, request) })
    } catch (error) {
      // A commit that does not build is an error.
      if (!(error instanceof UserError) || signal.aborted || !implementationNamed(side)) throw error
      const unavailable = maskCommand([error.message, error.suggestion ?? []].flat().join('. '))
      if (!failures.has(side)) observer.note(`Skipping ${maskCommand(side)}: ${unavailable}`)
      failures.set(side, error)
      builds.push({ unavailable })
    }
  }
  await refuseOverwritten(builds.flatMap(({ build }) => build ?? []))
  const [failure] = failures.values()
  if (failure !== undefined && builds.every(({ build }) => build === undefined)) throw failure
  return builds
}

function trialLine(result: TrialResult<SweepTrial>, position: Position): StepView | undefined {
  const { trial, record, problem, isStored } = result
  const resultText =
    problem?.message ?? (record && (costClauses(record)[0] ?? detectionText(record)))
  const line = `${position.finished} of ${position.planned}  ${trial.label}: ${resultText}${timeLeft(position)}`
  return isStored ? undefined : { line }
}

function detectionText(record: RunRecord): string {
  const detectionTimesS = record.detection.flatMap(({ allDeadS }) => allDeadS ?? [])
  const longestText =
    detectionTimesS.length === 0
      ? ''
      : `, full detection within ${formatDuration(Math.max(...detectionTimesS))}`
  const deaths = healthyDeaths(record)
  const falseDeathsText = deaths === null ? '' : `, ${deaths} healthy declared dead`
  return `${detectionTimesS.length} of ${record.detection.length} crashes${longestText}${falseDeathsText}`
}
