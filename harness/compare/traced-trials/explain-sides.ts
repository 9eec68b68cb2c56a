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
import { chooseCommonNetwork, mustTakeTurns } from '../../cluster/choose-network.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { startsSlowly } from '../../measurements/block-run-options.ts'
import { settingsOfSide } from '../../measurements/building/side-settings.ts'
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
import { writeStored } from '../../store/json-files.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { StackTable } from './instruments.ts'
import { memoryOf, readInstruments, readSlowProbes, WARM_UP_MS, warmUp } from './read-clusters.ts'
import {
  isForTail,
  notComparedWarning,
  REPEAT_ADVICE,
  type Session,
  type Sides,
  type Surroundings,
} from './session.ts'
import { type SteadyCluster, startSteadyCluster } from './steady-cluster.ts'

const EXPLANATION_FILE = 'explanation.json'
const ALL_INSTRUMENTS = 'functions, system calls, messages and memory growth'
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
const PHASES = { tracingMs: 7000, profilingMs: 10_000 }
const ALLOWED_MS = 90_000
const UNFINISHED_CODES: readonly string[] = ['not-explained', 'out-of-time']

/** The time that a command's deadline allows for the trials. On an idle machine they need about half of it. */
export function explainingMs(
  { builds, runOptions }: Pick<Sides, 'builds' | 'runOptions'>,
  { isSerial }: Pick<Surroundings, 'isSerial'>,
): number {
  const hasSlowStart = Object.values(builds).some(({ program }) => startsSlowly(program))
  const mayTakeTurns = isSerial || !runOptions.isDuet
  return ALLOWED_MS * (hasSlowStart ? 2 : 1) * (mayTakeTurns ? ROUNDS.length * SIDES.length : 1)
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

/** One side in one round. */
type SideTrial = ClusterTrial & { readonly side: SideName; readonly round: number }

/** `members` is empty if there is a `problem`. */
type TrialReadings = {
  readonly members: MemberTrial[]
  readonly probes: TracedProbes | undefined
  readonly problem: string | undefined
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
  const seeksLeaks = !isForTail(sides) && sides.leakTrials !== 'never'
  const isGo = watched.members.some(({ pid }) => runtimeOf(pid) === 'go')
  const needsSmallHeap = seeksLeaks && isGo
  const startSampled = async () =>
    needsSmallHeap ? await start(`${name}-memory`, SMALL_GO_HEAP) : watched
  const isSampledLater = needsSmallHeap && (isSerial || sides.leakTrials === 'afterwards')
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
    // With its usual heap, a Go program grows whether or not it leaks.
    if (isGo && !seeksLeaks) memory = undefined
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

function programsOf({ builds }: Sides): MemberProgram[] {
  return SIDES.map((side) => builds[side].program)
}
