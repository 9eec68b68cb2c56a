/**
 * Collects system call traces, profiles and counters for both sides of a measurement. It uses separate clusters, so
 * that the tools do not affect the timed runs. Each is a trial of the experiment engine, under strace and a profiler
 * in turn. A profiler needs Node, Python and the JVM started with options that slow them, so the timed clusters cannot serve.
 * Light clusters start beside those instead, and are warm when the timing ends.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Explanation,
  type MemberTrial,
  parseExplanation,
  type TracedProbes,
  type UntimedTrial,
} from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { onAbort } from '../../machine/wait.ts'
import { startsSlowly } from '../../measurements/block-run-options.ts'
import { settingsOfSide } from '../../measurements/building/side-settings.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { roughly } from '../../measurements/experiment/progress.ts'
import { runUntimed, SERIAL_ADVICE } from '../../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { roomFor } from '../../subjects/cluster-size.ts'
import { StackTable } from './instruments.ts'
import {
  outputFolder,
  performTrial,
  programsOf,
  type SideTrial,
  type TrialReadings,
} from './perform-trial.ts'
import { typicalProbesMs } from './probe-activities.ts'
import {
  isForTail,
  notComparedWarning,
  type OpenQuestion,
  REPEAT_ADVICE,
  type Session,
  type Sides,
  type Surroundings,
} from './session.ts'

const EXPLANATION_FILE = 'explanation.json'
const ACTIVITY = 'Tracing and profiling both sides'
const ALL_INSTRUMENTS = 'functions, system calls, messages and memory growth'
/** A change counts only if it repeats in independent clusters. */
const ROUNDS = [0, 1] as const
const TRIALS = ROUNDS.length * SIDES.length
/**
 * Cluster size limits. Fewer members give too few samples, and more would overload the machine. Subjects that need a
 * warm-up, such as JVMs, use more resources per member.
 */
const NODES = { min: 4, max: 8 } as const
const PHASES = { tracingMs: 7000, profilingMs: 10_000 }
/** Attaching the tools, reading their output and stopping the members. To check: `npm run bench -- compare --subject fixed`. */
const AROUND_TOOLS_MS = 5000
const ALLOWED_MS = 90_000
const UNFINISHED_CODES: readonly string[] = ['not-explained', 'out-of-time']

/** The time that a command's deadline allows for the trials. On an idle machine they need about half of it. */
export function explainingMs(
  { builds, runOptions }: Pick<Sides, 'builds' | 'runOptions'>,
  { isSerial }: Pick<Surroundings, 'isSerial'>,
): number {
  const hasSlowStart = Object.values(builds).some(({ program }) => startsSlowly(program))
  const mayTakeTurns = isSerial || !runOptions.isDuet
  return ALLOWED_MS * (hasSlowStart ? 2 : 1) * (mayTakeTurns ? TRIALS : 1)
}

/** Untimed trials whose clusters are running, and wait to be read. Disposing of it drops them, unless they have been. */
export interface WaitingTrials extends AsyncDisposable {
  /** Resolves when the members run, so that their start can no longer disturb a timing. */
  readonly started: Promise<unknown>
  /**
   * Stores the result beside the runs, unless an earlier call stored a complete one. If our instruments fail, the result has
   * only a warning and the failures of members. Returns undefined if it is interrupted before any member failed.
   */
  explain(question: OpenQuestion): Promise<Explanation | undefined>
}

/** Reads the trials that are `waiting`, or else starts them now. */
export async function explainSides(
  sides: Sides & OpenQuestion & { readonly waiting?: WaitingTrials | undefined },
  context: Context & Surroundings,
  phases = PHASES,
): Promise<Explanation | undefined> {
  const asked: Sides = isForTail(sides) ? { ...sides, leakTrials: 'never' } : sides
  await using trials = sides.waiting ?? startTrials(asked, context, phases)
  return await trials.explain({
    tail: sides.tail,
    slowdown: sides.slowdown,
    isMemoryOnly: sides.isMemoryOnly,
    deadline: context.deadline,
  })
}

export function startTrials(
  sides: Sides,
  context: Context & Surroundings,
  phases = PHASES,
): WaitingTrials {
  const dropped = new AbortController()
  const signal = AbortSignal.any([context.signal, dropped.signal])
  const question = Promise.withResolvers<OpenQuestion>()
  const running = Promise.withResolvers<void>()
  const names = new Set<string>()
  const started = (trial: string): void => {
    if (names.add(trial).size === TRIALS) running.resolve()
  }
  const request = { sides, phases, question: question.promise, started }
  const result = runAndStore(request, { ...context, signal }, dropped.signal)
  const ended = Promise.allSettled([result])
  return {
    started: Promise.race([running.promise, ended]),
    explain(asked) {
      question.resolve(asked)
      return result
    },
    async [Symbol.asyncDispose]() {
      dropped.abort()
      await ended
    },
  }
}

type Request = Pick<Session, 'sides' | 'phases' | 'question' | 'started'>

async function runAndStore(
  request: Request,
  context: Context & Surroundings,
  dropped: AbortSignal,
): Promise<Explanation | undefined> {
  const { sides } = request
  const { signal, executor, observer } = context
  // The trials need real processes, which a caller's own executor does not start.
  if (executor !== undefined) return undefined
  const stored = await storedExplanation(sides.folder)
  if (stored !== undefined && isFinished(stored)) return stored
  if (sides.runOptions.hosts !== undefined)
    return unexplained('members on other hosts cannot be traced or profiled', null)
  const isSerial =
    context.isSerial || (await mustTakeTurns(programsOf(sides), sides.runOptions.basePort))
  const table = new StackTable(SIDES.map((side) => sides.builds[side].program.name))
  // A repeat must not wipe out a failure.
  const trials = stored?.trials?.some(hasFailed) ? [...stored.trials] : []
  const session = { ...request, observer, isSerial, table, trials }
  const timeUp = new AbortController()
  const limited = AbortSignal.any([signal, timeUp.signal])
  const aborted = Promise.withResolvers<OpenQuestion>()
  using _abort = onAbort(limited, () => aborted.resolve({}))
  const question = Promise.race([request.question, aborted.promise])
  const collecting = collectReadings({
    ...session,
    signal: limited,
    question,
    warnings: [],
    watch: { watched: [], sampled: [] },
  }).catch((error) => {
    const advice = error instanceof UserError ? error.suggestion : undefined
    const reason = `the untimed trials failed: ${messageOf(error)}`
    return { ...unexplained(reason, advice ?? null), trials }
  })
  const asked = await question
  const toolsMs = request.phases.tracingMs + request.phases.profilingMs
  if ((asked.deadline?.leftMs ?? Infinity) <= toolsMs) timeUp.abort()
  const tripsMs = asked.slowdown ? typicalProbesMs(asked.slowdown) : 0
  const expectedMs = (isSerial ? TRIALS : 1) * (toolsMs + tripsMs + AROUND_TOOLS_MS)
  if (!limited.aborted) observer.note(announcement(asked, expectedMs))
  const untilDeadline = async (passed: AbortSignal): Promise<Explanation> => {
    using _passed = onAbort(passed, () => timeUp.abort())
    return await collecting
  }
  const collected = await (asked.deadline?.limit(signal, untilDeadline) ?? collecting)
  const isWhole = SIDES.every((side) => collected[side].length === ROUNDS.length)
  const explanation = limited.aborted && !signal.aborted && !isWhole ? outOfTime(trials) : collected
  // Trials that were dropped may have failed only because they ran beside the timed clusters.
  if (dropped.aborted || (signal.aborted && !trials.some(hasFailed))) return undefined
  try {
    await writeStored(sides.folder, EXPLANATION_FILE, JSON.stringify(explanation))
    return explanation
  } catch (error) {
    const warning: Finding = { code: 'not-saved', message: messageOf(error), advice: REPEAT_ADVICE }
    return { ...explanation, warnings: [...explanation.warnings, warning] }
  }
}

function isFinished({ isMemoryOnly, warnings }: Explanation): boolean {
  return !isMemoryOnly && warnings.every(({ code }) => !UNFINISHED_CODES.includes(code))
}

/** Clusters that started beside the timed ones have had their memory read by now, so that check has no useful estimate. */
function announcement(question: OpenQuestion, expectedMs: number): string {
  if (question.isMemoryOnly) return 'Checking both sides for memory growth.'
  const aim = isForTail(question) ? 'the cause of the slow probes' : 'causes and other changes'
  return `${ACTIVITY} to find ${aim} (about ${roughly(expectedMs)}; --no-explain skips this).`
}

function hasFailed({ failure, exits }: UntimedTrial): boolean {
  return failure !== undefined || exits.length > 0
}

/** Undefined if the measurement has no explanation. A damaged file gives a warning, so the verdict is still reported. */
export async function storedExplanation(folder: string): Promise<Explanation | undefined> {
  const path = join(folder, EXPLANATION_FILE)
  if (!existsSync(path)) return undefined
  const parsed = parseExplanation(await readText(path).catch(() => ''))
  if (parsed.ok) return parsed.value
  return unexplained(`${path} is not valid (${parsed.problem})`, REPEAT_ADVICE)
}

/** Whether a measurement was traced for less than a gate or a program expects of it. */
export async function lacksCause(folder: string): Promise<boolean> {
  return (await storedExplanation(folder))?.isMemoryOnly === true
}

function unexplained(reason: string, advice: string | null): Explanation {
  const warnings = [notComparedWarning(ALL_INSTRUMENTS, reason, advice)]
  return { schemaVersion: 1, base: [], candidate: [], frames: [], stacks: [], warnings }
}

/** Like a missing tool, this costs only the explanation. The summary says so, and the mark stays. */
function outOfTime(trials: UntimedTrial[]): Explanation {
  const message = 'the time was up before both sides had been traced and profiled'
  const warnings: Finding[] = [
    { code: 'out-of-time', message, advice: 'Continue with --resume latest.' },
  ]
  return { ...unexplained(message, null), trials, warnings }
}

async function collectReadings(session: Session): Promise<Explanation> {
  const { sides, phases, table, isSerial } = session
  const tracesDir = outputFolder(sides, '')
  const clusters: Record<SideName, MemberTrial[][]> = { base: [], candidate: [] }
  const probes: Record<SideName, TracedProbes[]> = { base: [], candidate: [] }
  await runUntimed<SideTrial, TrialReadings>(
    {
      groups: [ROUNDS.flatMap((round) => trialsOf(sides, round))],
      activity: ACTIVITY,
      isTogether: !isSerial,
      width: isSerial ? 1 : TRIALS,
      resultsDir: tracesDir,
      tracesDir,
      // The status line counts down the time of the tools, so it never begins if none attaches.
      begins: session.question.then(({ isMemoryOnly }) => isMemoryOnly && new Promise(() => {})),
      expectedMs: () => phases.tracingMs + phases.profilingMs + AROUND_TOOLS_MS,
      stored: async () => [],
      perform: (trial, turn) =>
        performTrial(session, trial, turn).finally(() => session.started(trial.name)),
      attempted() {
        session.watch = { watched: [], sampled: [] }
      },
      whyUnusable: ({ problem }) => problem,
      finished(results) {
        for (const { trial, record, error, problem } of results) {
          if (error) throw error
          if (record && !problem) clusters[trial.side].push(record.members)
          if (record?.probes && !problem) probes[trial.side].push(record.probes)
        }
        return undefined
      },
    },
    session,
  )
  if (SIDES.some((side) => clusters[side].length < ROUNDS.length)) {
    const reason = 'too few untimed trials ran to their end'
    const advice = isSerial ? REPEAT_ADVICE : `${REPEAT_ADVICE} ${SERIAL_ADVICE}`
    session.warnings.push(notComparedWarning(ALL_INSTRUMENTS, reason, advice))
  }
  const warnings = new Map(session.warnings.map((warning) => [warning.message, warning]))
  return {
    schemaVersion: 1,
    ...clusters,
    trials: session.trials,
    ...((await session.question).isMemoryOnly && { isMemoryOnly: true }),
    ...(sides.runOptions.updates && { updateRate: sides.runOptions.updates.rate }),
    ...(SIDES.every((side) => probes[side].length > 0) &&
      storedProbes(pooled(probes.base), pooled(probes.candidate), await session.question)),
    frames: table.frames,
    stacks: table.stacks,
    warnings: [...warnings.values()],
  }
}

function storedProbes(
  base: TracedProbes,
  candidate: TracedProbes,
  question: OpenQuestion,
): Pick<Explanation, 'probes' | 'typicalProbes'> {
  if (isForTail(question)) return { probes: { base, candidate } }
  return { typicalProbes: { base: base.ordinary, candidate: candidate.ordinary } }
}

function pooled(clusters: readonly TracedProbes[]): TracedProbes {
  return {
    count: clusters.reduce((total, { count }) => total + count, 0),
    slow: clusters.flatMap(({ slow }) => slow),
    ordinary: clusters.flatMap(({ ordinary }) => ordinary),
  }
}

function trialsOf({ builds, runOptions }: Sides, round: number): SideTrial[] {
  const nodesMax = SIDES.some((side) => builds[side].program.warmupMs) ? NODES.min : NODES.max
  const rooms = SIDES.map((side) => roomFor(builds[side].program, runOptions))
  const nodes = Math.min(nodesMax, ...rooms, Math.max(NODES.min, runOptions.nodes))
  return (round % 2 === 0 ? SIDES : SIDES.toReversed()).map((side) => {
    const { program, protocol } = settingsOfSide(builds, side, runOptions.protocol)
    return {
      name: `untimed-${side}-${round + 1}`,
      label: `untimed trial ${round + 1} of the ${side}`,
      side,
      round,
      cluster: { program, nodes, protocol },
    }
  })
}
