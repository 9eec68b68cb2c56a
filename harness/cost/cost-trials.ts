/** Cost runs as trials of the experiment engine: pairs of one run of each side, and the stored form of each attempt. */

import { join } from 'node:path'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import {
  hasOnlyLeftWork,
  judgeOutcome,
  keepsValues,
  warningsOfRun,
} from '../../analysis/cost/judgement/cost-failures.ts'
import { achievedPhases, lackedBy } from '../../analysis/cost/judgement/required-evidence.ts'
import type { SideSource } from '../../analysis/cost/metrics/changed-code.ts'
import { isJudged } from '../../analysis/cost/metrics/measures.ts'
import { formatCount } from '../../analysis/formatting/format.ts'
import { describeFailure } from '../../analysis/judgement/failures/run-failures.ts'
import {
  COST_MEASURES,
  type CostMeasurement,
  type CostPhaseName,
  type CostRun,
} from '../../analysis/records/cost.ts'
import type { Loopback } from '../../analysis/records/traffic.ts'
import type { Machine } from '../machine/doctor/doctor-check.ts'
import { UserError } from '../machine/errors.ts'
import { makeFolder } from '../machine/files/write.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { roughly } from '../measurements/experiment/progress.ts'
import { seedOf } from '../measurements/experiment/trial.ts'
import {
  type ClusterTrial,
  runUntimed,
  type UntimedTurn,
} from '../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { Build } from '../measurements/sides/side.ts'
import { protocolOfBuild } from '../measurements/sides/side-settings.ts'
import type { Features } from '../subjects/adapter.ts'
import type { attemptCostRun, CostRunSpec } from './attempt.ts'
import { amongOf, type CostCluster } from './cost-cluster.ts'
import type { MeasuredPhase } from './measured-phase.ts'
import { peerWork } from './peer-work.ts'

export type CostSetup = CostCluster &
  Pick<Context, 'signal' | 'observer'> & {
    readonly builds: Readonly<Record<SideName, Build>>
    /** For a build of our agent. Any other has its own. */
    readonly protocol: ProtocolConfig
    readonly phases: readonly CostPhaseName[]
    /** Set for the second profile. */
    readonly features?: Features | undefined
    /** Keeps the members' timers running, although they could stop them. */
    readonly keepsTimers?: boolean | undefined
    /** What the commit has changed. Undefined if that is not known. */
    readonly source?: Readonly<Record<SideName, SideSource>> | undefined
    readonly seed: number
    /** Set if each side has just tried to form this cluster without Valgrind. */
    readonly trialRuns?: readonly PerformedRun[] | undefined
    /** Undefined in the virtual network. */
    readonly loopback?: Loopback | undefined
    /** One cluster at a time. */
    readonly isSerial?: boolean | undefined
    readonly tracesDir: string
    /** Tests pass their own machine and attempts. */
    readonly machine: Machine
    readonly attempt: typeof attemptCostRun
  }

/** A stored run, and its functions and profile, which are too large for `cost.json`. */
export type PerformedRun = { readonly run: CostRun; readonly phases: readonly MeasuredPhase[] }

/** Where the attempts are kept. A trial that has a usable one is not performed again. */
export interface RunList {
  readonly performed: readonly PerformedRun[]
  add(attempt: PerformedRun): Promise<void> | void
}

export type RunKind = Pick<
  CostRunSpec,
  'isCounted' | 'profiled' | 'soak' | 'countsStartUp' | 'endsWhenStalled'
> & {
  /** The prefix of the runs' names. */
  readonly label: string
  /** Runs with one number have the same seed. */
  readonly numbers: readonly number[]
  /** Default: both. */
  readonly sides?: readonly SideName[]
}

type CostTrial = ClusterTrial & {
  readonly arm: SideName
  readonly kind: RunKind
  readonly number: number
}

/** Runs spend much of their time waiting, so all those of a round start at once if there is memory for them. */
const RUNS_AT_ONCE_MAX = 12
/** On two idle cores. The status relies on these until the runs have shown their pace. */
const EXPECTED_MS = { round: 45_000, other: 20_000 }
/** Fewer peers take less memory than the buffers that a member happens to hold when it is asked. */
const MEMORY_JOINS_MIN = 100
/** By the label of the runs. */
const ACTIVITIES: readonly (readonly [RegExp, string])[] = [
  [/^short-soak/, 'Checking for leaks'],
  [/soak/, 'Checking whether the growth levels off'],
  [/^(?:short|trial)/, 'Checking that the cluster forms'],
  [/^start-up/, 'Checking which changed code runs at start-up'],
  [/^coverage/, 'Checking which changed code runs'],
  [/^profiled/, 'Profiling the change'],
]

/** Adds these runs to `list`. A run that our instruments spoil, or that lacks a value, is repeated once. */
export async function performRuns(
  setup: CostSetup,
  kinds: readonly RunKind[],
  list: RunList,
): Promise<void> {
  const { tracesDir, isSerial } = setup
  const activity = activityOf(setup, kinds)
  const isRound = kinds.some(({ isCounted, numbers }) => isCounted && numbers.length > 1)
  const startMs = performance.now()
  await runUntimed<CostTrial, PerformedRun>(
    {
      activity,
      groups: kinds.flatMap((kind) => kind.numbers.map((number) => pairOf(setup, kind, number))),
      width: isSerial ? 1 : RUNS_AT_ONCE_MAX,
      resultsDir: tracesDir,
      tracesDir,
      expectedMs: () => EXPECTED_MS[isRound ? 'round' : 'other'],
      stored: async ({ name }) =>
        list.performed.filter(({ run }) => `${run.name}-`.startsWith(`${name}-`)),
      async perform(trial, turn) {
        // The runs under Valgrind end last, so the pace of the others would promise too much.
        const setsPace = isSerial || !isRound || trial.kind.isCounted
        const advance = setsPace ? turn.advance : () => {}
        const performed = await performAttempt(setup, trial, { ...turn, advance })
        await list.add(performed)
        return performed
      },
      whyUnusable: ({ run }) => whyUnusable(setup, run),
      finished(results, { finished, planned }) {
        if (finished < planned || results.every(({ isStored }) => isStored)) return undefined
        return { line: `${activity} took ${roughly(performance.now() - startMs)}.` }
      },
    },
    setup,
  )
}

function whyUnusable(setup: CostSetup, run: CostRun): string | undefined {
  // A failure is a result, which no repeat may replace.
  if (run.failure ?? run.undecided) return undefined
  const [lacked] = lackedBy(run, amongOf(setup), phasesOf(setup, run))
  return run.spoiledBy ?? (lacked && `it could not measure ${lacked.id}`)
}

/** What these runs do, in a user's words. */
function activityOf({ features, members }: CostSetup, kinds: readonly RunKind[]): string {
  const kind = kinds.find(({ numbers }) => numbers.length > 0)
  const [, named] = ACTIVITIES.find(([pattern]) => pattern.test(kind?.label ?? '')) ?? []
  const measuring = kind?.isCounted ? 'Counting instructions' : 'Measuring CPU time and memory'
  const again = kind?.numbers[0] === 1 ? '' : ' again'
  const activity = named ?? `${measuring}${again} at ${formatCount(members)} members`
  return features ? `${activity} with optional features` : activity
}

/** The setup with what earlier runs have shown about the two sides. */
export function continuing<Setup extends CostSetup>(
  setup: Setup,
  { unachieved, keepsTimers }: CostMeasurement,
): Setup {
  return {
    ...setup,
    phases: achievedPhases(setup.phases, unachieved),
    keepsTimers: keepsTimers ?? setup.keepsTimers,
  }
}

/** Among scripted peers, only runs without Valgrind show waiting, leaks and resident memory. Our agent is replayed instead. */
export function needsPlainRuns({ format, builds }: CostSetup): boolean {
  return format !== undefined && !builds.base.program.isOurs
}

/** Each library has a call of its own, so two different ones get none. */
export function hasSideCalls({ format, builds: { base, candidate } }: CostSetup): boolean {
  const isOneLibrary = base.program.name === candidate.program.name
  return format !== undefined && isOneLibrary && base.program.facts?.hasSideCall === true
}

/** Nothing is counted in `retained`, and Valgrind would make it the longest phase. */
function phasesOf(setup: CostSetup, { isCounted }: Pick<RunKind, 'isCounted'>): CostPhaseName[] {
  return setup.phases.filter(
    (phase) => phase !== 'retained' || !(isCounted && needsPlainRuns(setup)),
  )
}

/** The `count` numbers that follow `last`. */
export function numbersAfter(last: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => last + index + 1)
}

export function protocolOf({ builds, protocol }: CostSetup, side: SideName): ProtocolConfig {
  return protocolOfBuild(builds[side], protocol)
}

/** The sides take turns to start first. */
function pairOf(setup: CostSetup, kind: RunKind, number: number): CostTrial[] {
  const label = setup.features ? `features-${kind.label}` : kind.label
  const { sides = number % 2 === 0 ? SIDES.toReversed() : SIDES } = kind
  return sides.map((arm) => ({
    name: `${label}-${arm}-${number}`,
    label: `a run of the ${arm}`,
    arm,
    kind,
    number,
    cluster: {
      program: setup.builds[arm].program,
      protocol: protocolOf(setup, arm),
      nodes: setup.format ? 1 : setup.members,
    },
  }))
}

async function performAttempt(
  setup: CostSetup,
  { arm: side, kind, number, cluster }: CostTrial,
  { name, signal, expectBytes, advance }: UntimedTurn,
): Promise<PerformedRun> {
  const { builds, format, members } = setup
  const identity = { side, name, round: kind.numbers[0], isCounted: kind.isCounted }
  const tracesDir = join(setup.tracesDir, name)
  try {
    await makeFolder(tracesDir)
    const attempt = await setup.attempt({
      ...cluster,
      ...kind,
      members,
      executed: builds[side].executed?.files.map(({ path }) => path),
      peerWork: format && peerWork(format, members, hasSideCalls(setup)),
      phases: phasesOf(setup, kind),
      features: setup.features,
      isOnLoopback: setup.loopback !== undefined,
      stopsTimers: !setup.keepsTimers,
      seed: seedOf(setup.seed, number),
      tracesDir,
      signal,
      expectBytes,
      advance,
    })
    const { offers, hasStoppedTimers, valgrindSaid, bytePrice, isWeighed = false } = attempt
    const judged = judgeOutcome({ name, isCounted: kind.isCounted || isWeighed }, attempt)
    const ending = kind.soak ? endingOfSoak(judged) : judged
    const undoneIn = hasOnlyLeftWork(ending) ? attempt.undoneIn : undefined
    const isKept = undoneIn !== undefined || keepsValues(ending)
    const phases = isKept ? inBaseCycles(attempt.phases, setup, side) : []
    const notes = {
      ...(offers.length > 0 && { hasStoppedTimers }),
      ...(bytePrice && { bytePrice }),
      ...(undoneIn && { undoneIn }),
      ...warningsOfRun(attempt),
      ...(valgrindSaid && !keepsValues(ending) && { valgrindSaid }),
    }
    return { run: { ...identity, offers, ...valuesOf(phases), ...ending, ...notes }, phases }
  } catch (error) {
    if (signal.aborted || !(error instanceof UserError)) throw error
    return { run: { ...identity, phases: {}, spoiledBy: error.message.split('\n')[0] }, phases: [] }
  }
}

/** A soak's pace is far beyond a cluster's, so falling behind in it is no failure. Only a crash without Valgrind is. */
function endingOfSoak(ending: ReturnType<typeof judgeOutcome>): ReturnType<typeof judgeOutcome> {
  const excused = ending.undecided ?? (hasOnlyLeftWork(ending) ? ending.failure : undefined)
  return excused ? { spoiledBy: describeFailure(excused, 'the member') } : ending
}

/** If a commit changes the probe interval, a cycle remains that of the base, so that probing more often costs more. */
export function inBaseCycles(
  phases: readonly MeasuredPhase[],
  setup: CostSetup,
  side: SideName,
): readonly MeasuredPhase[] {
  const { base, candidate } = setup.builds
  const intervalOf = (one: SideName): number => protocolOf(setup, one).probeIntervalMs
  if (base.program.name !== candidate.program.name) return phases
  if (intervalOf('base') === intervalOf('candidate')) return phases
  const factor = intervalOf(side) / intervalOf('base')
  return phases.map((phase) =>
    phase.name === 'idle'
      ? { ...phase, work: phase.work * factor, done: (phase.done ?? 1) / factor }
      : phase,
  )
}

function valuesOf(
  phases: readonly MeasuredPhase[],
): Pick<CostRun, 'phases' | 'work' | 'done' | 'readings' | 'activity'> {
  const soaked = phases.flatMap(({ name, readings }) => (readings ? [[name, readings]] : []))
  const active = phases.flatMap(({ name, activity }) => (activity ? [[name, activity]] : []))
  const perWork = ({ name, totals, work }: MeasuredPhase) =>
    COST_MEASURES.flatMap((measure) => {
      const total = totals[measure]
      const isTooFew = name === 'join' && measure === 'liveBytes' && work < MEMORY_JOINS_MIN
      if (total === undefined || isTooFew || !isJudged(name, measure)) return []
      return [[measure, total / work]]
    })
  return {
    ...(soaked.length > 0 && { readings: Object.fromEntries(soaked) }),
    ...(active.length > 0 && { activity: Object.fromEntries(active) }),
    phases: Object.fromEntries(phases.map((one) => [one.name, Object.fromEntries(perWork(one))])),
    work: Object.fromEntries(phases.map(({ name, work }) => [name, work])),
    done: Object.fromEntries(
      phases.flatMap(({ name, done }) => (done === undefined ? [] : [[name, done]])),
    ),
  }
}
