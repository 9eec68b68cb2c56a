/**
 * Collects system call traces, profiles and counters for both sides of a measurement. It uses separate clusters, so
 * that the tools do not affect the timed runs. Each is a trial of the experiment engine, under strace and a profiler
 * in turn. Memory is sampled throughout.
 */

import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { failedRunOf, whyVoid, wrongViewIn } from '../../../analysis/judgement/failures/conduct.ts'
import { describeExits, lastLinesOf } from '../../../analysis/judgement/failures/member-exits.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import {
  type Explanation,
  type MemberTrial,
  parseExplanation,
  type TracedProbes,
  type UntimedTrial,
} from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import { chooseCommonNetwork, mustTakeTurns } from '../../cluster/choose-network.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { allEnded, waitFor } from '../../machine/wait.ts'
import { settingsOfSide } from '../../measurements/building/side-settings.ts'
import type { Deadline } from '../../measurements/experiment/deadline.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { seedOf } from '../../measurements/experiment/trial.ts'
import {
  type ClusterTrial,
  runUntimed,
  SERIAL_ADVICE,
  type UntimedTurn,
} from '../../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { perf } from '../../profiles/perf/perf.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { CpuMeter } from '../../profiles/sampling-plan.ts'
import { writeStored } from '../../store/json-files.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import type { Pairing } from '../blocks/run-blocks.ts'
import {
  chooseProfilers,
  countInstructions,
  countSyscalls,
  profile,
  type Reading,
  StackTable,
  sampleMemory,
} from './instruments.ts'
import { type SteadyCluster, startSteadyCluster } from './steady-cluster.ts'
import { traceProbes } from './trace-probes.ts'

const EXPLANATION_FILE = 'explanation.json'
const ALL_INSTRUMENTS = 'functions, system calls, messages and memory growth'
const REPEAT_ADVICE = 'To repeat the untimed trials, resume the measurement with --resume.'
/** A change counts only if it repeats in independent clusters. */
const ROUNDS = [0, 1] as const
/**
 * Go fills 4 MiB before its first collection, which hides a leak. Frequent collections would distort the profile, so
 * the memory of Go members is sampled in further clusters.
 */
const SMALL_GO_HEAP = { environment: { GOGC: '10' } }
/**
 * Cluster size limits. Fewer members give too few samples, and more would overload the machine. Subjects that need a
 * warm-up, such as JVMs, use more resources per member.
 */
const NODES = { min: 4, max: 8 } as const
const WARM_UP_MS = { min: 2000, max: 5000 } as const
const PHASES = { tracingMs: 7000, profilingMs: 10_000 }
/** A profiler has stopped sampling this long after it was told to. */
const PROFILER_STOP_MS = 300
const ALLOWED_MS = 70_000
const UNFINISHED_CODES: readonly string[] = ['not-explained', 'out-of-time']

type Sides = Pick<Pairing, 'folder' | 'builds' | 'runOptions'> & {
  readonly set: { readonly seed: number }
  /** If this is a regression, the trials record what the members do during slow probes, instead of a profile and their memory. */
  readonly tail?: Tail | undefined
}

type Surroundings = Pick<Context, 'signal' | 'observer'> & {
  /** One cluster at a time. */
  readonly isSerial?: boolean | undefined
  readonly deadline?: Deadline | undefined
}

/** The time that a command's deadline allows for the trials. On an idle machine they need about half of it. */
export function explainingMs(
  { builds, runOptions }: Pick<Sides, 'builds' | 'runOptions'>,
  { isSerial }: Pick<Surroundings, 'isSerial'>,
): number {
  const startsSlowly = SIDES.some((side) => builds[side].program.warmupMs)
  const mayTakeTurns = isSerial || !runOptions.isDuet
  return ALLOWED_MS * (startsSlowly ? 2 : 1) * (mayTakeTurns ? ROUNDS.length * SIDES.length : 1)
}

/**
 * Stores the result beside the runs, unless an earlier call stored a complete one. If our instruments fail, the result has
 * only a warning and the failures of members. Returns undefined if it is interrupted before any member failed.
 */
export async function explainSides(
  sides: Sides,
  context: Context & Surroundings,
  phases = PHASES,
): Promise<Explanation | undefined> {
  const { signal, observer, executor, deadline } = context
  // The trials need real processes, which a caller's own executor does not start.
  if (executor !== undefined) return undefined
  const stored = await storedExplanation(sides.folder)
  if (stored?.warnings.every(({ code }) => !UNFINISHED_CODES.includes(code))) return stored
  if (sides.runOptions.hosts !== undefined)
    return unexplained('members on other hosts cannot be traced or profiled', null)
  const isSerial = context.isSerial || (await mustTakeTurns(programsOf(sides)))
  observer.note(
    `Tracing and profiling both sides to find ${isForTail(sides) ? 'the cause of the slow probes' : 'other changes'} (about ${isSerial ? '2m' : '30 s'}; --no-explain skips this).`,
  )
  const table = new StackTable(SIDES.map((side) => sides.builds[side].program.name))
  // A repeat must not wipe out a failure.
  const trials = stored?.trials?.some(hasFailed) ? [...stored.trials] : []
  const session = { observer, isSerial, sides, phases, table, trials }
  const collect = async (limited: AbortSignal): Promise<Explanation> => {
    const collected = await collectReadings({
      ...session,
      signal: limited,
      warnings: [],
      watch: { watched: [], sampled: [] },
    }).catch((error) => {
      const advice = error instanceof UserError ? error.suggestion : undefined
      const reason = `the untimed trials failed: ${messageOf(error)}`
      return { ...unexplained(reason, advice ?? null), trials }
    })
    const isWhole = SIDES.every((side) => collected[side].length === ROUNDS.length)
    return limited.aborted && !signal.aborted && !isWhole ? outOfTime(trials) : collected
  }
  const hasTime = (deadline?.leftMs ?? Infinity) > phases.tracingMs + phases.profilingMs
  const explanation = hasTime
    ? await (deadline?.limit(signal, collect) ?? collect(signal))
    : outOfTime(trials)
  if (signal.aborted && !trials.some(hasFailed)) return undefined
  try {
    await writeStored(sides.folder, EXPLANATION_FILE, JSON.stringify(explanation))
    return explanation
  } catch (error) {
    const warning: Finding = { code: 'not-saved', message: messageOf(error), advice: REPEAT_ADVICE }
    return { ...explanation, warnings: [...explanation.warnings, warning] }
  }
}

function isForTail(sides: Sides): sides is Sides & { readonly tail: Tail } {
  return sides.tail?.verdict === 'regression'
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

function unexplained(reason: string, advice: string | null): Explanation {
  const warnings = [notComparedWarning(ALL_INSTRUMENTS, reason, advice)]
  return { schemaVersion: 1, base: [], candidate: [], frames: [], stacks: [], warnings }
}

/** Unlike a missing tool, this denies the check mark: otherwise a busy machine could hide a regression that an idle one shows. */
function outOfTime(trials: UntimedTrial[]): Explanation {
  const message = 'the time was up before both sides had been traced and profiled'
  const warnings: Finding[] = [
    { code: 'out-of-time', message, advice: 'Continue with --resume latest.' },
  ]
  return { ...unexplained(message, null), trials, warnings }
}

function notComparedWarning(what: string, reason: string, advice: string | null): Finding {
  return { code: 'not-explained', message: `${what} were not compared: ${reason}`, advice }
}

/** One side in one round. */
type SideTrial = ClusterTrial & { readonly side: SideName; readonly round: number }

/** `members` is empty if there is a `problem`. */
type TrialReadings = {
  readonly members: MemberTrial[]
  readonly probes: TracedProbes | undefined
  readonly problem: string | undefined
}

/** What all trials share. */
type Session = Surroundings & {
  readonly sides: Sides
  readonly phases: typeof PHASES
  readonly table: StackTable
  /** Every cluster that was started. */
  readonly trials: UntimedTrial[]
  readonly warnings: Finding[]
  watch: Watch
  /** The CPU use of a cluster. It is measured once, so that all trials are profiled at the same frequency. */
  cores?: number
}

/** The clusters that run at the same time. They share one set of instruments, because perf's buffers are limited. */
type Watch = {
  readonly watched: SteadyCluster[]
  /** The clusters whose memory is sampled. */
  readonly sampled: SteadyCluster[]
  /** The instruments' readings. The first is that of memory. */
  readings?: Promise<Reading[]>
  probes?: Promise<Map<SteadyCluster, TracedProbes>>
}

async function collectReadings(session: Session): Promise<Explanation> {
  const { sides, phases, table, isSerial } = session
  const tracesDir = outputFolder(sides, '')
  const clusters: Record<SideName, MemberTrial[][]> = { base: [], candidate: [] }
  const probes: Record<SideName, TracedProbes[]> = { base: [], candidate: [] }
  await runUntimed<SideTrial, TrialReadings>(
    {
      groups: [ROUNDS.flatMap((round) => trialsOf(sides, round))],
      isTogether: !isSerial,
      width: isSerial ? 1 : ROUNDS.length * SIDES.length,
      resultsDir: tracesDir,
      tracesDir,
      expectedMs: () => WARM_UP_MS.max + phases.tracingMs + phases.profilingMs,
      stored: async () => [],
      perform: (trial, turn) => performTrial(session, trial, turn),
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
    ...(sides.runOptions.updates && { updateRate: sides.runOptions.updates.rate }),
    ...(SIDES.every((side) => probes[side].length > 0) && {
      probes: { base: pooled(probes.base), candidate: pooled(probes.candidate) },
    }),
    frames: table.frames,
    stacks: table.stacks,
    warnings: [...warnings.values()],
  }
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
  const nodes = Math.min(nodesMax, Math.max(NODES.min, runOptions.nodes))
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

/** A Go program gets a second cluster for its memory, beside the first or after it. */
async function performTrial(
  session: Session,
  trial: SideTrial,
  { name, signal, partner }: UntimedTurn,
): Promise<TrialReadings> {
  const { sides, isSerial, watch } = session
  const { runOptions, set } = sides
  const { loopback } = await chooseCommonNetwork(programsOf(sides), runOptions.network)
  await using scratch = await temporaryFolder()
  await using resources = new AsyncDisposableStack()
  const unfinished = new Map<string, SteadyCluster>()
  const problems: string[] = []
  const start = async (folder: string, launch: ToolLaunch): Promise<SteadyCluster> => {
    await makeFolder(outputFolder(sides, folder))
    const spec = {
      ...trial.cluster,
      launch,
      signal,
      transport: runOptions.transport,
      updates: runOptions.updates,
      seed: seedOf(set.seed, trial.round),
      phasePosition: trial.round % 2 === 0 ? (0 as const) : (1 as const),
      isVirtual: loopback === undefined && programsOf(sides).some(({ isOurs }) => !isOurs),
      outputPath: join(outputFolder(sides, folder), OUTPUT_FILE),
    }
    const cluster = resources.use(await startSteadyCluster(spec))
    unfinished.set(folder, cluster)
    return cluster
  }
  const finish = async (): Promise<void> => {
    for (const [folder, cluster] of unfinished) {
      unfinished.delete(folder)
      problems.push(...(await finishCluster(session, trial, folder, cluster)))
    }
  }
  const watched = await start(name, perf.launch(scratch.path))
  const hasGo = !isForTail(sides) && watched.members.some(({ pid }) => runtimeOf(pid) === 'go')
  const startSampled = async () => (hasGo ? await start(`${name}-memory`, SMALL_GO_HEAP) : watched)
  const isSampledLater = hasGo && isSerial
  try {
    let sampled = isSampledLater ? watched : await startSampled()
    watch.watched.push(watched)
    watch.sampled.push(sampled)
    // The sides of a round have one seed, so from a common start they publish at the same times.
    await partner?.meet('formed')
    for (const cluster of unfinished.values()) cluster.startWorkload()
    watch.readings ??= readInstruments(session, watch)
    let [memory, ...readings] = await watch.readings
    watch.probes ??= readSlowProbes(session, watch)
    const probes = (await watch.probes).get(watched)
    await finish()
    if (isSampledLater) {
      sampled = await startSampled()
      sampled.startWorkload()
      await warmUp(session)
      memory = await memoryOf(session, [sampled])
      await finish()
    }
    signal.throwIfAborted()
    const members = watched.members.map((member, index) =>
      Object.assign(
        memory?.(sampled.members[index] ?? member) ?? {},
        ...readings.map((reading) => reading(member)),
      ),
    )
    return { members: problems.length > 0 ? [] : members, probes, problem: problems[0] }
  } finally {
    // A member's failure counts even if an instrument has failed too.
    await finish()
  }
}

function outputFolder({ runOptions, folder }: Sides, name: string): string {
  return join(runOptions.tracesDir, basename(folder), name)
}

/** Stops a cluster and records its conduct, with a warning if it failed. Returns why its readings cannot be used. */
async function finishCluster(
  { sides, trials, warnings, signal }: Session,
  { side, cluster: { nodes } }: SideTrial,
  name: string,
  cluster: SteadyCluster,
): Promise<string[]> {
  const conduct = await cluster.finish()
  const failure = failedRunOf(name, conduct)
  const { exits = [] } = failure ?? {}
  const dropped = wrongViewIn(conduct)?.message
  trials.push({
    side,
    name,
    nodes,
    exits,
    ...(failure && { failure }),
    ...(dropped && { dropped }),
  })
  const hasExit = exits.some(({ isOnStop }) => !isOnStop)
  const problem = hasExit
    ? [describeExits(exits, nodes), ...lastLinesOf(exits).slice(0, 1)].join(': ')
    : (cluster.problem?.message ?? whyVoid(conduct))
  const reason = problem ?? (failure && describeFailure(failure, 'it'))
  if (reason === undefined || signal.aborted) return []
  warnings.push({
    code: hasExit ? 'trial-exited' : 'trial-failed',
    message: `an untimed trial of the ${side} failed${problem ? ' and was left out' : ''}: ${reason}`,
    advice: `The members' output is in ${join(outputFolder(sides, name), OUTPUT_FILE)}`,
  })
  return problem === undefined ? [] : [problem]
}

function memoryOf(
  { phases, signal }: Session,
  clusters: readonly SteadyCluster[],
): Promise<Reading> {
  const members = clusters.flatMap((cluster) => cluster.members)
  return sampleMemory({ members, durationMs: phases.tracingMs + phases.profilingMs, signal })
}

function warmUp({ sides, signal }: Session): Promise<void> {
  const { warmupMs } = sides.runOptions
  return waitFor(Math.min(WARM_UP_MS.max, Math.max(WARM_UP_MS.min, warmupMs)), signal)
}

/** After a warm-up, traces and profiles `watched` in turn. Meanwhile it samples the memory of `sampled`. */
async function readInstruments(session: Session, { watched, sampled }: Watch): Promise<Reading[]> {
  const { phases, table, warnings, signal, observer } = session
  const { tracingMs, profilingMs } = phases
  const members = watched.flatMap((cluster) => cluster.members)
  if (members.length === 0) return []
  const readOrWarn = (what: string, reading: Promise<Reading>): Promise<Reading> =>
    reading.catch((error: unknown) => {
      warnOfInstrument(session, what, error)
      return () => ({})
    })
  const during = (durationMs: number) => ({ members, durationMs, signal })
  const trace = (): Promise<Reading> => readOrWarn('system calls', countSyscalls(during(tracingMs)))
  if (isForTail(session.sides)) {
    await warmUp(session)
    // The first report marks the end of the warm-up for inferred cycles.
    await Promise.all(watched.map((cluster) => cluster.report()))
    return [() => ({}), await trace()]
  }
  const profilers = await chooseProfilers(members, (text) => observer.note(text))
  const meter = new CpuMeter(members.flatMap((member) => member.pids()))
  await warmUp(session)
  session.cores ??= (meter.cores ?? 0) / watched.length
  const profiling = { cores: session.cores, table, warn: (one: Finding) => warnings.push(one) }
  const sample = (onSampled?: () => void): Promise<Reading[]> =>
    allEnded([
      readOrWarn(
        'functions',
        profile(during(profilingMs), profilers, { ...profiling, ...(onSampled && { onSampled }) }),
      ),
      readOrWarn('instructions', countInstructions(during(profilingMs))),
      ...watched.map((cluster) => countMessages(cluster, profilingMs, signal)),
    ])
  // A JIT compiler needs this time to finish, so the whole tracing phase passes even if no tracer is available.
  const traceThenProfile = async (): Promise<Reading[]> => {
    const [syscalls] = await Promise.all([trace(), waitFor(tracingMs, signal)])
    return [syscalls, ...(await sample())]
  }
  // Reading the samples keeps a core busy, which does not change a count of system calls.
  const profileThenTrace = async (): Promise<Reading[]> => {
    const sampling = Promise.withResolvers<void>()
    const readings = sample(sampling.resolve).finally(sampling.resolve)
    const syscalls = sampling.promise.then(() => waitFor(PROFILER_STOP_MS, signal)).then(trace)
    return (await allEnded([syscalls.then((reading) => [reading]), readings])).flat()
  }
  const hasJit =
    members.some(({ pid }) => ['node', 'jvm'].includes(runtimeOf(pid))) ||
    session.sides.runOptions.warmupMs > WARM_UP_MS.min
  const memory = memoryOf(session, sampled).then((reading) => [reading])
  return (await allEnded([memory, hasJit ? traceThenProfile() : profileThenTrace()])).flat()
}

async function readSlowProbes(
  session: Session,
  { watched }: Watch,
): Promise<Map<SteadyCluster, TracedProbes>> {
  const { sides } = session
  if (!isForTail(sides)) return new Map()
  return await traceProbes(watched, sides.tail, session).catch((error: unknown) => {
    warnOfInstrument(session, 'the stacks of slow probes', error)
    return new Map()
  })
}

/** Throws the error again unless it is that of a tool. */
function warnOfInstrument({ warnings, signal }: Session, what: string, error: unknown): void {
  if (signal.aborted || !(error instanceof UserError)) throw error
  const advice = `${error.suggestion ?? ''} ${REPEAT_ADVICE}`.trim()
  warnings.push(notComparedWarning(what, error.message, advice))
}

async function countMessages(
  cluster: SteadyCluster,
  durationMs: number,
  signal: AbortSignal,
): Promise<Reading> {
  const read = async () => {
    await cluster.report()
    return new Map(cluster.members.map((member) => [member, member.sent()]))
  }
  const first = await read()
  await waitFor(durationMs, signal)
  const last = await read()
  return (member) => {
    const [before, after] = [first.get(member), last.get(member)]
    if (before === undefined || after === undefined || after.atNs <= before.atNs) return {}
    const sent = Object.entries(after.totals).map(([type, { count, bytes }]) => {
      const earlier = before.totals[type] ?? { count: 0, bytes: 0 }
      const since = (now: number, then: number): number => Math.max(0, now - then)
      return [type, { count: since(count, earlier.count), bytes: since(bytes, earlier.bytes) }]
    })
    const period = member.period({ fromNs: before.atNs, toNs: after.atNs })
    return { messages: { ...period, sent: Object.fromEntries(sent) } }
  }
}

function programsOf({ builds }: Sides): MemberProgram[] {
  return SIDES.map((side) => builds[side].program)
}
