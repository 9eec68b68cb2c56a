/** `simulate`: its options, and the function that makes a single run, a sweep or advice on settings. */

import { runsToTell } from '../../analysis/sweep/advising/wish.ts'
import { updateOptions } from '../cluster/workload/update-options.ts'
import { readCommit } from '../machine/commit.ts'
import { parseDuration } from '../machine/duration.ts'
import {
  duration,
  flagName,
  type Given,
  type Input,
  integer,
  readOptions,
  refuse,
  text,
  type Values,
  withDefaults,
} from '../machine/option.ts'
import { MeasurementHandle, type MeasurementKind } from '../measurements/measurement.ts'
import { flagWords, refuseChangedOptions } from '../measurements/recorded-command.ts'
import type { Session } from '../measurements/session.ts'
import { conditionOptions, out, readThreshold, threshold, warmup } from '../run/options/common.ts'
import { ownSettings, readOwnSettings } from '../run/options/own-settings.ts'
import { protocolOptions, settingsRequest } from '../run/options/protocol.ts'
import { scenarioOptions, withScenario, workloadFrom } from '../run/options/scenario.ts'
import { refuseUndecidable } from '../run/refuse-undecidable.ts'
import { directOptions, type RunOptions, soleAgent } from '../run/run-options.ts'
import type { RunOutcome } from '../run/run-session.ts'
import { plannedScenario } from '../run/scenarios/planned-scenario.ts'
import { foldersOf } from '../store/out-folders.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { chooseSettings } from '../subjects/settings.ts'
import { sweep, variationsOf } from './options.ts'
import type { SweepOutcome } from './write-sweep.ts'

const RUNS = 20
/** A library's cost grows with the square of its members, so larger clusters get fewer runs by default. */
const LIBRARY_MEMBER_RUNS = 2000
/** Long enough for many crashes, and short enough that all cores have work. */
const ADVICE_DEFAULTS = { scenario: 'crash', duration: 1_800_000 }
/**
 * A setting gets up to this multiple of the runs needed to confirm one without false deaths. That is enough to confirm
 * a setting with half the allowed rate.
 */
const ADVICE_RUNS_FACTOR = 4

const sweepable = {
  duration: duration(
    'Measurement time of each run, in virtual time (default with --advise: 30m, or for a library 8 to 100 crashes).',
    { char: 'd', default: '30s' },
  ),
  // The largest cluster takes 3 GiB, and a minute of CPU time for each crash.
  nodes: integer('Number of members, up to 100,000.', {
    char: 'n',
    default: 4,
    min: 2,
    max: 100_000,
  }),
  warmup,
  ...scenarioOptions,
  ...updateOptions,
  ...conditionOptions,
  ...protocolOptions,
  set: ownSettings,
}

export const simulateOptions = {
  ...sweepable,
  runs: integer(
    `Number of runs, with consecutive seeds (default: ${RUNS}, or as few as 2 for a library with over ${LIBRARY_MEMBER_RUNS / RUNS} members; with --advise, as many as needed). With --advise for a library, those of the confirmation.`,
    { min: 1 },
  ),
  sweep,
  advise: duration(
    'Search for settings with which all members detect 95% of crashes within this time.',
  ),
  falseDeaths: integer('With --advise: upper limit on healthy members declared dead per day.', {
    default: 1,
    min: 1,
  }),
  seed: directOptions.seed,
  threshold,
  resume: text(
    'Continue a simulation with its original flags, or extend it with --runs: its id, or `latest`.',
    { placeholder: '<id>' },
  ),
  out,
}

const SIMULATE: MeasurementKind = {
  command: 'simulate',
  async find(name, resultsDir) {
    const { findSurvey } = await import('./survey-store.ts')
    return (await findSurvey(name, resultsDir, 'simulate')).folder
  },
}

/** `spec` names a library whose own code is simulated. Default: the built-in agent. */
export async function performSimulate(
  input: Input,
  session: Session,
  spec?: string,
): Promise<RunOutcome | SweepOutcome> {
  const { signal } = session
  const subjectArguments = spec === undefined || spec === swimbench.name ? [] : [spec]
  await using owner = await MeasurementHandle.open(SIMULATE, subjectArguments, input)
  const table = await withScenario(simulateOptions, owner.input['scenario'])
  const given = readOptions(table, owner.input)
  const requestedRuns = input['runs'] === undefined ? undefined : given.runs
  const { readSurvey } = await import('./survey-store.ts')
  const stored = owner.resumed && (await readSurvey(owner.resumed.folder))
  if (owner.resumed && stored) {
    const currentInvocation = { ...owner.invocation, ...(spec && { args: subjectArguments }) }
    refuseChangedOptions(table, stored.plan, owner.resumed, currentInvocation, ['runs'])
  }
  const subject = spec === swimbench.name ? undefined : owner.subject((text) => session.note(text))
  const conflict = ['sweep', 'threshold', 'set', 'updates', ...Object.keys(protocolOptions)].find(
    (name) => name in given,
  )
  if (given.advise !== undefined && conflict !== undefined) {
    refuse(`--${flagName(conflict)} cannot be used with --advise`, 'Remove one of the two flags.')
  }
  const defaults = { ...(given.advise !== undefined && ADVICE_DEFAULTS) }
  const valuesOf = (one: Given<typeof table>) => ({
    ...one,
    ...withDefaults(table, { ...defaults, ...one }),
  })
  const variations = variationsOf(await withScenario(sweepable, given.scenario), given)
  const runs: RunOptions[] = []
  for (const one of variations)
    runs.push(await planSimulation(subject, valuesOf(one.given), session))
  const [firstRun] = runs as [RunOptions]
  if (firstRun.simulator?.isRepeatable === false) {
    session.note(
      `A seed does not repeat a run of ${firstRun.simulator.name}: it fixes only the scenario's random choices.`,
    )
  }
  const wish =
    given.advise === undefined
      ? undefined
      : { withinS: given.advise / 1000, deathsPerDay: valuesOf(given).falseDeaths }
  const rounds =
    given.runs ??
    (wish
      ? ADVICE_RUNS_FACTOR * runsToTell(wish, firstRun.durationMs / 3_600_000)
      : defaultRuns(runs))
  if (!stored && runs.length === 1 && ((rounds === 1 && !wish) || session.isLive)) {
    const { simulateOne } = await import('../run/simulation/simulator.ts')
    return { result: await simulateOne(firstRun, await session.runObserver()), folders: firstRun }
  }
  const { advise, simulateSweep } = await import('./simulate-sweep.ts')
  const { finishSweep } = await import('./write-sweep.ts')
  const request = {
    args: [...owner.args, ...flagWords(table, owner.input)],
    owner,
    seed: given.seed,
    resumed: stored,
    ...foldersOf(given.out ?? out.default),
    rounds: requestedRuns ?? stored?.plan.rounds ?? rounds,
    ...(await session.experimentContext()),
  }
  if (wish && subject !== undefined) {
    const { adviseSubject } = await import('./advise.ts')
    const optionsFor = (own: Readonly<Record<string, string>>): Promise<RunOptions> => {
      const set = Object.entries(own).map((pair) => pair.join('='))
      return planSimulation(subject, valuesOf({ ...given, set }), session)
    }
    const sizes = { durationMs: given.duration, runs: requestedRuns }
    const search = { wish, spec: subject, options: firstRun, optionsFor, ...sizes }
    return await finishSweep(await adviseSubject(search, request), {
      isInterrupted: signal.aborted,
    })
  }
  const points = variations.map(({ settings }, index) => ({
    settings,
    options: runs[index] ?? firstRun,
  }))
  const measured = await (wish ? advise(wish, firstRun, request) : simulateSweep(points, request))
  return await finishSweep(measured, { isInterrupted: signal.aborted })
}

function defaultRuns(points: readonly RunOptions[]): number {
  const nodes = Math.max(...points.map((point) => (point.simulator ? point.nodes : 1)))
  return Math.max(2, Math.min(RUNS, Math.floor(LIBRARY_MEMBER_RUNS / nodes)))
}

async function planSimulation(
  spec: string | undefined,
  values: Values<typeof simulateOptions>,
  session: Session,
): Promise<RunOptions> {
  const { signal, isLive } = session
  const options: RunOptions = {
    ...withDefaults(directOptions, {
      seed: values.seed,
      basePort: 0,
      spans: false,
      bareRtt: false,
    }),
    ...(await workloadFrom(values)),
    thresholds: (values.threshold ?? []).map(readThreshold),
    ...(await subjectOptions(spec, values, session)),
    signal,
    isSimulated: true,
  }
  refuseUndecidable(options, await plannedScenario(options), isLive)
  return options
}

async function subjectOptions(
  spec: string | undefined,
  values: Values<typeof simulateOptions>,
  session: Session,
): Promise<Pick<RunOptions, 'preset' | 'protocol' | 'program' | 'simulator'>> {
  const own = readOwnSettings(values.set ?? [])
  const request = settingsRequest(values)
  if (spec === undefined) {
    const [name] = Object.keys(own)
    if (name !== undefined) {
      refuse(
        `${name} is not a setting of the built-in agent`,
        'Name the library, as in: swimbench simulate memberlist --set SuspicionMult=6',
      )
    }
    const { preset, protocol } = chooseSettings(swimbench, request)
    return { preset, protocol, program: soleAgent(await readCommit()) }
  }
  if (parseDuration(spec).ok)
    refuse(`unexpected argument ${spec}`, `Did you mean --duration ${spec}?`)
  const { openSimulated } = await import('../cluster/simulation/library/simulated-subject.ts')
  const note = (text: string): void => session.note(text)
  return (await openSimulated(spec, { ...request, own, nodes: values.nodes, note })).run
}
