/**
 * Collects system call traces, profiles and counters for both sides of a measurement. It uses separate clusters, so
 * that the tools do not affect the timed runs. All clusters run at once: first under strace, then under a profiler.
 * Memory is sampled throughout.
 */
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describeExits, lastLinesOf } from '../../../analysis/judgement/failures/member-exits.ts'
import {
  type Explanation,
  type MemberTrial,
  parseExplanation,
  TRIAL_EXITED,
  type UntimedTrial,
} from '../../../analysis/records/explanation.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import type { Context } from '../../experiment/engine.ts'
import { seedOf } from '../../experiment/trial.ts'
import { perf } from '../../inspect/profiling/perf/perf.ts'
import { runtimeOf } from '../../inspect/profiling/process-runtime.ts'
import { CpuMeter } from '../../inspect/profiling/sampling-plan.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { waitFor } from '../../machine/wait.ts'
import { writeStored } from '../../records/store/json-files.ts'
import { SIDES, type SideName } from '../blocks/block-set.ts'
import type { Pairing } from '../blocks/run-blocks.ts'
import {
  allEnded,
  chooseProfilers,
  countInstructions,
  countSyscalls,
  profile,
  type Reading,
  StackTable,
  sampleMemory,
} from './instruments.ts'
import { startTrialCluster, type TrialCluster, type TrialMember } from './trial-cluster.ts'

const EXPLANATION_FILE = 'explanation.json'
const NOT_EXPLAINED = 'not-explained'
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

type Sides = Pick<Pairing, 'folder' | 'builds' | 'runOptions'> & {
  readonly set: { readonly seed: number }
}

/**
 * Stores the result beside the runs, unless an earlier call stored a complete one. A failure leaves a result with only
 * a warning, which is not stored. Returns undefined if interrupted.
 */
export async function explainSides(
  sides: Sides,
  { signal, observer, executor }: Context,
  phases = PHASES,
): Promise<Explanation | undefined> {
  // The trials need real processes, which a caller's own executor does not start.
  if (executor !== undefined) return undefined
  const stored = await storedExplanation(sides.folder)
  if (stored?.warnings.every(({ code }) => code !== NOT_EXPLAINED)) return stored
  if (sides.runOptions.hosts !== undefined)
    return unexplained('members on other hosts cannot be traced or profiled', null)
  observer.note(
    'Tracing and profiling both sides in untimed trials (about 30 s; --no-explain skips this).',
  )
  try {
    const explanation = await runTrials(sides, phases, { signal, observer })
    await writeStored(sides.folder, EXPLANATION_FILE, JSON.stringify(explanation))
    return explanation
  } catch (error) {
    if (signal.aborted) return undefined
    const advice = error instanceof UserError ? error.suggestion : undefined
    return unexplained(`the untimed trials failed: ${messageOf(error)}`, advice ?? null)
  }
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

function notComparedWarning(what: string, reason: string, advice: string | null): Warning {
  return { code: NOT_EXPLAINED, message: `${what} were not compared: ${reason}`, advice }
}

type StartedTrial = Pick<UntimedTrial, 'side' | 'name' | 'nodes'> & {
  readonly round: number
  readonly cluster: TrialCluster
}

/** One side in one round. `members` is undefined if the trial failed. */
type RoundResult = Pick<StartedTrial, 'side' | 'round'> & {
  readonly members: MemberTrial[] | undefined
}

/** What all rounds share. */
type Session = Pick<Context, 'signal' | 'observer'> & {
  readonly sides: Sides
  readonly phases: typeof PHASES
  readonly table: StackTable
  readonly trials: UntimedTrial[]
  readonly warnings: Warning[]
}

async function runTrials(
  sides: Sides,
  phases: typeof PHASES,
  context: Pick<Context, 'signal' | 'observer'>,
): Promise<Explanation> {
  const table = new StackTable(SIDES.map((side) => sides.builds[side].program.name))
  const session: Session = { ...context, sides, phases, table, trials: [], warnings: [] }
  const measured = await measureRounds(session, ROUNDS)
  const failedRounds = () =>
    new Set(measured.flatMap(({ round, members }) => (members ? [] : [round])))
  // One failed round is replaced. If both have failed, the cause would probably recur.
  if (failedRounds().size === 1) measured.push(...(await measureRounds(session, [ROUNDS.length])))
  const completeResults = measured.filter(({ round }) => !failedRounds().has(round))
  const isReplicated = completeResults.length >= ROUNDS.length * SIDES.length
  if (!isReplicated) {
    const reason = 'too few untimed trials ran to their end'
    session.warnings.push(notComparedWarning(ALL_INSTRUMENTS, reason, REPEAT_ADVICE))
  }
  const clustersOf = (name: SideName): MemberTrial[][] =>
    (isReplicated ? completeResults : measured).flatMap(({ side, members }) =>
      side === name && members ? [members] : [],
    )
  const warnings = new Map(session.warnings.map((warning) => [warning.message, warning]))
  return {
    schemaVersion: 1,
    base: clustersOf('base'),
    candidate: clustersOf('candidate'),
    trials: session.trials,
    ...(sides.runOptions.updates && { updateRate: sides.runOptions.updates.rate }),
    frames: table.frames,
    stacks: table.stacks,
    warnings: [...warnings.values()],
  }
}

/** Runs a cluster of each side for each round, all at the same time. */
async function measureRounds(session: Session, rounds: readonly number[]): Promise<RoundResult[]> {
  await using scratch = await temporaryFolder()
  await using resources = new AsyncDisposableStack()
  const started = await startClusters(session, rounds, perf.launch(scratch.path), resources)
  const members = started.flatMap(({ cluster }) => cluster.members)
  const hasGo = members.some(({ pid }) => runtimeOf(pid) === 'go')
  const memoryClusters = hasGo ? await startClusters(session, rounds, SMALL_GO_HEAP, resources) : []
  const allClusters = [...started, ...memoryClusters]
  // The sides of a round have one seed, so from a common start they publish at the same times.
  for (const { cluster } of allClusters) cluster.startWorkload()
  const { readings, memory } =
    members.length === 0
      ? { readings: [], memory: () => ({}) }
      : await readInstruments(session, started, hasGo ? memoryClusters : started)
  await allEnded(allClusters.map(({ cluster }) => cluster.finish()))
  const failed = allClusters.filter((one) => !noteOutcome(session, one))
  return started.map((one, index) => {
    const memoryCluster = memoryClusters[index] ?? one
    const readingsOf = (member: TrialMember, memberIndex: number): MemberTrial =>
      Object.assign(
        memory(memoryCluster.cluster.members[memberIndex] ?? member),
        ...readings.map((reading) => reading(member)),
      )
    const hasFailed = failed.includes(one) || failed.includes(memoryCluster)
    return { ...one, members: hasFailed ? undefined : one.cluster.members.map(readingsOf) }
  })
}

/** The clusters are in the same order in every call, and end with `resources`. */
function startClusters(
  { sides, signal }: Session,
  rounds: readonly number[],
  launch: ToolLaunch,
  resources: AsyncDisposableStack,
): Promise<StartedTrial[]> {
  const { builds, runOptions, set } = sides
  const programs = SIDES.map((side) => builds[side].program)
  const nodesMax = programs.some(({ warmupMs }) => warmupMs) ? NODES.min : NODES.max
  const nodes = Math.min(nodesMax, Math.max(NODES.min, runOptions.nodes))
  const starting = rounds.flatMap((round) =>
    (round % 2 === 0 ? SIDES : SIDES.toReversed()).map(async (side) => {
      const { program, settings } = builds[side]
      const name = `untimed-${side}-${round + 1}${launch === SMALL_GO_HEAP ? '-memory' : ''}`
      await makeFolder(outputFolder(sides, name))
      const cluster = await startTrialCluster(
        {
          program,
          launch,
          signal,
          nodes,
          transport: runOptions.transport,
          seed: seedOf(set.seed, round),
          phasePosition: round % 2 === 0 ? 0 : 1,
          protocol: settings?.protocol ?? runOptions.protocol,
          isVirtual: programs.some(({ isOurs }) => !isOurs),
          outputPath: join(outputFolder(sides, name), OUTPUT_FILE),
        },
        runOptions.updates,
      )
      return { side, round, name, nodes, cluster: resources.use(cluster) }
    }),
  )
  return allEnded(starting)
}

function outputFolder({ runOptions, folder }: Sides, name: string): string {
  return join(runOptions.tracesDir, basename(folder), name)
}

/** Records a trial that has ended, with a warning if it failed. Returns whether its readings can be used. */
function noteOutcome({ sides, trials, warnings }: Session, started: StartedTrial): boolean {
  const { side, name, nodes, cluster } = started
  const exits = cluster.exits()
  trials.push({ side, name, nodes, exits })
  const reason =
    exits.length > 0
      ? [describeExits(exits, nodes), ...lastLinesOf(exits).slice(0, 1)].join(': ')
      : cluster.problem?.message
  if (reason === undefined) return true
  warnings.push({
    code: exits.length > 0 ? TRIAL_EXITED : 'trial-failed',
    message: `an untimed trial of the ${side} failed and was left out: ${reason}`,
    advice: `The members' output is in ${join(outputFolder(sides, name), OUTPUT_FILE)}`,
  })
  return false
}

/** After a warm-up, traces and then profiles `started`. Meanwhile it samples the memory of `sampled`. */
async function readInstruments(
  { sides, phases, table, warnings, signal, observer }: Session,
  started: readonly StartedTrial[],
  sampled: readonly StartedTrial[],
): Promise<{ readonly readings: Reading[]; readonly memory: Reading }> {
  const { tracingMs, profilingMs } = phases
  const members = started.flatMap(({ cluster }) => cluster.members)
  const readOrWarn = (what: string, reading: Promise<Reading>): Promise<Reading> =>
    reading.catch((error: unknown) => {
      if (signal.aborted || !(error instanceof UserError)) throw error
      warnings.push(
        notComparedWarning(
          what,
          error.message,
          `${error.suggestion ?? ''} ${REPEAT_ADVICE}`.trim(),
        ),
      )
      return () => ({})
    })
  const during = (durationMs: number) => ({ members, durationMs, signal })
  const profilers = await chooseProfilers(members, (text) => observer.note(text))
  const meter = new CpuMeter(members.flatMap((member) => member.pids()))
  const { warmupMs } = sides.runOptions
  await waitFor(Math.min(WARM_UP_MS.max, Math.max(WARM_UP_MS.min, warmupMs)), signal)
  const profiling = { cores: meter.cores ?? 0, table, warn: (one: Warning) => warnings.push(one) }
  const traceThenProfile = async (): Promise<Reading[]> => {
    // Wait for the full tracing phase even if no tracer is available, so that profiling starts at the same time.
    const [syscalls] = await Promise.all([
      readOrWarn('system calls', countSyscalls(during(tracingMs))),
      waitFor(tracingMs, signal),
    ])
    const laterReadings = await allEnded([
      readOrWarn('functions', profile(during(profilingMs), profilers, profiling)),
      readOrWarn('instructions', countInstructions(during(profilingMs))),
      ...started.map(({ cluster }) => countMessages(cluster, profilingMs, signal)),
    ])
    return [syscalls, ...laterReadings]
  }
  const memory = sampleMemory({
    ...during(tracingMs + profilingMs),
    members: sampled.flatMap(({ cluster }) => cluster.members),
  })
  const readings = traceThenProfile()
  await Promise.allSettled([memory, readings])
  return { readings: await readings, memory: await memory }
}

async function countMessages(
  cluster: TrialCluster,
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
