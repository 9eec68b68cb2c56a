/** Sweeps of simulated clusters: over given settings, or as a search for settings that meet a goal (`--advise`). */

import { isDeepStrictEqual } from 'node:util'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom } from '../../agent/protocol/presets.ts'
import { suspicionTimeoutMs } from '../../agent/protocol/suspicion-timeout.ts'
import { configProblems } from '../../agent/protocol/validate-config.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { type Candidate, nextTrial } from '../../analysis/sweep/advising/search.ts'
import type { Wish } from '../../analysis/sweep/advising/wish.ts'
import { ADVICE_RULE, standingText } from '../../analysis/sweep/report/advice.ts'
import { surveyFigures } from '../../analysis/sweep/report/sweep-document.ts'
import { measuredPoints } from '../../analysis/sweep/survey.ts'
import { writeDuration } from '../machine/duration.ts'
import { refuse } from '../machine/option.ts'
import { type Executor, simulationExecutor } from '../measurements/experiment/executors.ts'
import type { Conditions } from '../measurements/experiment/storage.ts'
import type { RunOptions } from '../run/run-options.ts'
import { plannedScenario } from '../run/scenarios/planned-scenario.ts'
import { fingerprintOf } from '../subjects/fingerprint.ts'
import { configOverrides, configure } from '../subjects/memberlist/settings.ts'
import {
  type StoredSurvey,
  type SurveyPlan,
  surveyedPoints,
  withoutDetails,
  writeSurveyPlan,
} from './survey-store.ts'
import { type MeasuredSweep, openSweep, runSweep, type SweepRequest } from './sweep.ts'

type Point = SurveyPlan['points'][number]

export async function simulateSweep(
  variations: readonly (Pick<Point, 'settings'> & { readonly options: RunOptions })[],
  request: SweepRequest,
): Promise<MeasuredSweep> {
  const options = variations.map((variation) => variation.options)
  const points = variations.map(({ settings, options: { program } }) => ({
    side: program.name,
    settings,
  }))
  const survey = await openSweep(
    { command: 'simulate', points },
    request,
    await conditionsOf(options),
  )
  await using executor = request.executor ?? (await simulationExecutor())
  return await simulate(survey, options, { ...request, executor })
}

/** The points are chosen one after the other and saved in the plan, so a search resumes like any other sweep. */
export async function advise(
  wish: Wish,
  options: RunOptions,
  request: SweepRequest,
): Promise<MeasuredSweep> {
  const { rounds, observer, signal } = request
  await requireCrashes(options)
  const candidates = candidatesFor(options.nodes, wish.withinS * 1000)
  const first = nextTrial(candidates, () => [], wish, rounds)
  if (first === undefined) {
    const message = `no settings let all ${options.nodes} members detect a crash within the target time`
    refuse(message, 'Allow more time, as in --advise 5s.')
  }
  const initialPoints = request.resumed?.plan.points ?? [pointOf(first.candidate, first.runs)]
  const searchPlan = { command: 'simulate' as const, wish, points: initialPoints }
  const survey = await openSweep(searchPlan, request, await conditionsOf([options]))
  observer.note(`${ADVICE_RULE}.`)
  await using executor = request.executor ?? (await simulationExecutor())
  for (const { points } = survey.plan; ; await writeSurveyPlan(survey)) {
    const runs = points.map((point) => {
      const { preset, protocol } =
        candidates.find((candidate) => haveSameSettings(candidate, point)) ?? refuseOtherSearch()
      return { ...options, preset, protocol }
    })
    const sweep = await simulate(survey, runs, { ...request, executor })
    if (sweep.problems.length > 0 || signal.aborted) return sweep
    const measured = measuredPoints((await surveyedPoints(survey)).points)
    const recordsOf = (candidate: AdvisableSettings) =>
      measured.find((point) => haveSameSettings(candidate, point))?.records ?? []
    const next = nextTrial(candidates, recordsOf, wish, rounds)
    const last = measured.at(-1)
    if (last && !(next && haveSameSettings(next.candidate, last)))
      observer.note(standingText(last, wish))
    if (next === undefined) return sweep
    const index = points.findIndex((point) => haveSameSettings(point, next.candidate))
    points[index === -1 ? points.length : index] = pointOf(next.candidate, next.runs)
  }
}

export async function requireCrashes(options: RunOptions): Promise<void> {
  const { name, crashMs } = await plannedScenario(options)
  if (crashMs === undefined)
    refuse(`scenario ${name} has no crashes to detect`, 'Omit --scenario, or use crash-and-starve.')
}

export function refuseOtherSearch(): never {
  refuse(
    'this search was started by another version of swimbench, which tried different settings',
    'Start again without --resume.',
  )
}

async function simulate(
  survey: StoredSurvey,
  options: readonly RunOptions[],
  request: SweepRequest & { readonly executor: Executor },
): Promise<MeasuredSweep> {
  // A settings search (--advise) shows no interim results, because it compares its points only at the end.
  const displayedPoints = survey.plan.wish ? [] : survey.plan.points
  const interim = displayedPoints.map((point) => ({ ...point, records: [] as RunRecord[] }))
  const figures = () => (interim.some(({ records }) => records[0]) ? surveyFigures(interim) : [])
  const problems = await runSweep(
    survey,
    options,
    request,
    ({ trial, record, problem, isStored }) => {
      if (problem !== undefined)
        request.observer.note(`seed ${trial.options.seed}: ${problem.message}`)
      else if (record !== undefined) interim[trial.point]?.records.push(withoutDetails(record))
      return isStored ? undefined : { figures }
    },
  )
  return { survey, problems }
}

export async function conditionsOf(options: readonly RunOptions[]): Promise<Conditions> {
  // Bad options are refused here, before a thread starts.
  for (const one of options) await plannedScenario(one)
  const settings = options.map(
    ({ seed: _s, signal: _a, resultsDir: _r, tracesDir: _t, program: _p, simulator, ...rest }) => ({
      ...rest,
      ...(simulator && { own: simulator.own }),
    }),
  )
  const { program } = options[0] as RunOptions
  const scenarios = options.map(({ scenario }) => scenario)
  return {
    programs: { [program.name]: await fingerprintOf(program) },
    settings: { ...settings },
    scenarios,
  }
}

function haveSameSettings(one: Pick<Point, 'settings'>, other: Pick<Point, 'settings'>): boolean {
  return isDeepStrictEqual(one.settings, other.settings)
}

function pointOf(candidate: AdvisableSettings, rounds: number): Point {
  const { settings } = candidate
  return { side: 'swimbench', settings, rounds, inOtherWords: inOtherWords(candidate) }
}

type AdvisableSettings = Candidate & {
  readonly preset: (typeof PROFILES)[number]
  readonly protocol: ProtocolConfig
  /** Values by flag name. The number of confirmations follows from them, as in memberlist. */
  readonly settings: Readonly<Record<string, string>>
}

/** `local` sends less than `lan`, but comes last because it is meant for a single machine. */
const PROFILES = ['wan', 'lan', 'local'] as const
const PROBE_INTERVALS_MS = [5000, 2000, 1000, 500, 200, 100]
/** Multiples of the probe interval. */
const SUSPICION_MULTIPLES = [12, 8, 6, 5, 4, 3, 2]

/**
 * The settings that `--advise` tries, in order: first the presets of memberlist and Serf, then by increasing traffic,
 * and for each probe interval from the longest suspicion timeout to the shortest. memberlist accepts them all.
 * Leaves out settings that miss the target time even in the best case.
 */
export function candidatesFor(members: number, withinMs: number): AdvisableSettings[] {
  const profiles = PROFILES.map(profile)
  const customCandidates = PROBE_INTERVALS_MS.flatMap(suspicionsAt).filter(
    ({ protocol }) => !profiles.some((one) => isDeepStrictEqual(one.protocol, protocol)),
  )
  return [...profiles, ...customCandidates].filter(
    ({ protocol }) =>
      configProblems(protocol).length === 0 && bestCaseDetectionMs(protocol, members) < withinMs,
  )
}

function profile(preset: (typeof PROFILES)[number]): AdvisableSettings {
  return { family: preset, preset, protocol: configFrom(preset), settings: { preset } }
}

function suspicionsAt(probeIntervalMs: number): AdvisableSettings[] {
  const interval = writeDuration(probeIntervalMs)
  return SUSPICION_MULTIPLES.map((multiple) => {
    const suspicionMs = multiple * probeIntervalMs
    const protocol = configure('lan', { probeIntervalMs, suspicionMs })
    const changed = { 'probe-interval': interval, suspicion: writeDuration(suspicionMs) }
    return { family: interval, preset: 'lan', protocol, settings: { ...changed, preset: 'lan' } }
  })
}

/** The best-case detection time: one failed probe, and then the suspicion timeout with all confirmations. */
function bestCaseDetectionMs(protocol: ProtocolConfig, members: number): number {
  return protocol.probeIntervalMs + suspicionTimeoutMs(protocol, members, members)
}

const GO_CONFIG_FUNCTIONS = {
  wan: 'DefaultWANConfig',
  lan: 'DefaultLANConfig',
  local: 'DefaultLocalConfig',
}

/** The same settings as lines of configuration for swimbench, memberlist and Serf. */
export function inOtherWords(advisable: AdvisableSettings): Record<string, string[]> {
  const { preset, protocol, settings } = advisable
  const changed = goAssignments(advisable)
  const flags = Object.entries({
    ...settings,
    // memberlist derives this from its suspicion timeout; our agent needs the flag.
    ...(changed.length > 0 && { confirmations: protocol.confirmationCount }),
  }).map(([flag, value]) => `--${flag} ${value}`)
  return {
    swimbench: [`swimbench run ${flags.join(' ')}`],
    memberlist: [
      `config := memberlist.${GO_CONFIG_FUNCTIONS[preset]}()`,
      ...changed.map((option) => `config.${option}`),
    ],
    // The Serf agent only has profiles; the library has memberlist's options.
    Serf:
      changed.length === 0
        ? [`serf agent -profile=${preset}`]
        : [
            'config := serf.DefaultConfig()',
            ...changed.map((option) => `config.MemberlistConfig.${option}`),
          ],
  }
}

/** The settings that differ from the preset, as Go assignments. */
function goAssignments({ preset, protocol }: AdvisableSettings): string[] {
  return Object.entries(configOverrides(preset, protocol, [])).map(([name, value]) => {
    const isDuration = /(Interval|Timeout)$/.test(name)
    return `${name} = ${isDuration ? `${value / 1e6} * time.Millisecond` : value}`
  })
}
