/** Plans the random case for `check` and `bisect`: a subject's settings, what may be drawn for it, and a stored schedule. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PACE_MS_MIN, type Repertoire } from '../../../analysis/check/random/generate.ts'
import {
  faultOf,
  parseSchedule,
  type Schedule,
  STEP_KINDS,
  type StepKind,
} from '../../../analysis/check/random/schedule.ts'
import type { Input } from '../../machine/option.ts'
import { readJson } from '../../store/json-files.ts'
import type { Features } from '../../subjects/adapter.ts'
import type { Implementation, Setting } from '../../subjects/implementation.ts'
import { withFeatures } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { Subject } from '../../subjects/subject.ts'
import { commandsIn } from '../../subjects/typed-commands.ts'
import type { BuiltCommit, OpenedBase } from '../open-base.ts'
import { commandLine, expectationsOf, type GivenOptions } from '../options.ts'
import type { RandomPlan } from './random-case.ts'
import { type RandomSide, refuseImpossibleSchedule } from './runner.ts'

export const BUDGET_MS = 180_000

/** Short timers make short runs. The most important come first. */
const FAST = {
  probeIntervalMs: 200,
  probeTimeoutMs: 100,
  suspicionMs: 800,
  gossipIntervalMs: 50,
  antiEntropyMs: 2000,
} as const satisfies Partial<ProtocolConfig>
const PACE_MS = { min: PACE_MS_MIN, max: 6000, detectionShare: 1 / 12 }
/** Updates of this size fit into every member that can publish. */
const SAFE_UPDATE_BYTES = 64
/** A replay misses a failure this rarely, if it repeats as often as its file says. */
const MISS_CHANCE = 0.01
const REPLAYS = { min: 4, unknown: 12, max: 200 }

/** Asks for fast timers unless the user has chosen protocol settings, and for run-time checks unless the schedule has none. */
export function randomSettings(
  request: SettingsRequest,
  schedule: Pick<Schedule, 'unchecked'> = {},
): SettingsRequest {
  const isChosen = request.preset !== undefined || Object.keys(request.changed ?? {}).length > 0
  return {
    ...request,
    checked: !schedule.unchecked,
    preferred: isChosen ? undefined : fastSettings,
  }
}

/** A search uses both builds of a built-in library. Those of a user's project may share one folder. */
export function needsBothBuilds({ program }: Subject, schedule: Schedule | undefined): boolean {
  return schedule === undefined && program.isBuiltIn === true && program.checks !== undefined
}

function fastSettings(implementation: Implementation): Partial<ProtocolConfig> {
  const { knobs } = implementation
  // A probe interval below a fixed probe timeout would break the program.
  if (knobs.includes('probeIntervalMs') && !knobs.includes('probeTimeoutMs')) return {}
  const { protocol } = chooseSettings(implementation)
  return Object.fromEntries(
    Object.entries(FAST).filter(([key, ms]) => Number(protocol[key as Setting]) > ms),
  )
}

type Request = {
  readonly spec: string | undefined
  readonly input: Input
  readonly given: GivenOptions
  readonly seed: number
  readonly schedule: Schedule | undefined
}

type Sides = {
  readonly subject: Subject & Pick<BuiltCommit, 'run'>
  readonly base: OpenedBase | undefined
}

export async function randomPlan(
  sides: Sides,
  openUnchecked: () => Promise<Sides>,
  { spec, input, given, seed, schedule }: Request,
): Promise<RandomPlan> {
  const [own, base] = [sides.subject, sides.base?.built]
  const judge = base?.subject ?? own
  const opened = needsBothBuilds(own, schedule) ? await openUnchecked() : undefined
  // The two runs of a pair must have the same kind of build.
  const unchecked = base && !opened?.base?.built ? undefined : opened
  const commit = randomSide(own.run, judge, given, unchecked?.subject.run)
  if (schedule) refuseImpossibleSchedule(schedule, commit)
  const start =
    spec === '.' || spec === undefined ? [] : commandsIn(spec).flatMap((one) => ['--start', one])
  const bisect = ['bisect', given.against, 'HEAD', ...start]
  return {
    commit,
    base: base && randomSide(base.run, judge, given, unchecked?.base?.built?.run),
    seed,
    budgetMs: given.budget ?? BUDGET_MS,
    replay: schedule && { schedule, runs: given.runs ?? replaysOf(schedule) },
    commands: {
      check: commandLine(['check', spec], input, ['against']),
      bisect: commandLine(bisect, input, ['against', 'guaranteed', 'notGuaranteed']),
    },
  }
}

/** `judge` is the subject whose deadlines and exemptions apply. Its features are drawn too, so a commit cannot drop one. */
export function randomSide(
  run: BuiltCommit['run'],
  judge: Subject,
  given: GivenOptions,
  unchecked?: BuiltCommit['run'],
): RandomSide {
  const { program, simulator, isSimulated } = run
  const expectationsUnder = (features: Features) => {
    const protocol = judge.program.isOurs ? withFeatures(judge.protocol, features) : judge.protocol
    return expectationsOf(given, {
      ...judge,
      protocol,
      guarantees: judge.program.guarantees?.(protocol, features),
    })
  }
  const features = { ...program.features }
  for (const [name, values] of Object.entries(judge.program.features ?? {}))
    features[name] = [...values, ...(features[name] ?? []).filter((one) => !values.includes(one))]
  const typical = Object.entries(features).flatMap(([name, [value]]) =>
    value === null ? [] : [[name, value]],
  )
  const detectionMs = 1000 * expectationsUnder(Object.fromEntries(typical)).limits.detectionS
  const paceMs = Math.min(PACE_MS.max, Math.max(PACE_MS.min, PACE_MS.detectionShare * detectionMs))
  const simulation = simulator === undefined ? 'agent-simulation' : 'library-simulation'
  const isPossible = (kind: StepKind): boolean => {
    const fault = faultOf(kind)
    if (fault === undefined) return true
    const { backends, setting } = fault
    if (!backends.includes(isSimulated ? simulation : 'processes')) return false
    return setting === undefined || program.overridable?.includes(setting) === true
  }
  const repertoire: Repertoire = {
    kinds: STEP_KINDS.filter(isPossible),
    features,
    filtersBySize: !isSimulated || simulator !== undefined,
    hasUncheckedBuild: unchecked !== undefined,
    paceMs,
    updateBytesMax(drawn) {
      const { bytesMax = SAFE_UPDATE_BYTES } = program.updates ?? {}
      const protocol = program.isOurs ? withFeatures(run.protocol, drawn) : run.protocol
      return Math.min(
        65_536,
        typeof bytesMax === 'number' ? bytesMax : bytesMax({ protocol, features: drawn }),
      )
    },
  }
  const warmupMs = given.warmup ?? 0
  return {
    run: { ...run, warmupMs },
    unchecked: unchecked && { ...unchecked, warmupMs },
    repertoire,
    stopsItself: judge.program.stopsItself,
    callNames: program.callNames,
    rulesFor(drawn) {
      const { limits, notGuaranteed } = expectationsUnder(drawn)
      return { limits: { ...limits, settleS: 1 }, notGuaranteed, paceMs }
    },
  }
}

export async function readSchedule(path: string): Promise<Schedule> {
  const suggestion = 'Name a failure-N.json that swimbench check --case random has written.'
  return (await readJson(path, parseSchedule, 'schedule', { suggestion, exitCode: 2 })).value
}

function replaysOf({ repeats }: Schedule): number {
  if (!repeats?.runs) return REPLAYS.unknown
  const rate = Math.min(0.99, (repeats.failed + 0.5) / (repeats.runs + 2))
  const runs = Math.ceil(Math.log(MISS_CHANCE) / Math.log(1 - rate))
  return Math.min(REPLAYS.max, Math.max(REPLAYS.min, runs))
}
