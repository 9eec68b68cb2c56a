/**
 * Traces, profiles and counts both sides of a measurement, in clusters of their own that never enter the timings.
 * All clusters run at once: first under strace, then under perf. Memory is sampled throughout.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Explanation,
  type MemberTrial,
  parseExplanation,
} from '../../../analysis/records/explanation.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import type { Context } from '../../experiment/engine.ts'
import { seedOf } from '../../experiment/trial.ts'
import { perf } from '../../inspect/profiling/perf/perf.ts'
import { runtimeOf } from '../../inspect/profiling/process-runtime.ts'
import { CpuMeter } from '../../inspect/profiling/sampling-plan.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { waitFor } from '../../machine/wait.ts'
import { writeStored } from '../../records/store/json-files.ts'
import { SIDES, type SideName } from '../blocks/block-set.ts'
import type { Pairing } from '../blocks/run-blocks.ts'
import {
  allEnded,
  countInstructions,
  countSyscalls,
  mainPid,
  profile,
  type Reading,
  sampleMemory,
} from './instruments.ts'
import { startTrialCluster, type TrialCluster } from './trial-cluster.ts'

const EXPLANATION_FILE = 'explanation.json'
const NOT_EXPLAINED = 'not-explained'
const TO_REPEAT = 'To repeat the untimed trials, resume the measurement with --resume.'
/** A change counts only if it repeats in independent clusters. */
const ROUNDS = [0, 1] as const
/**
 * Go fills 4 MiB before its first collection, which hides a leak. Frequent collections would distort the profile, so
 * the memory of Go members is sampled in further clusters.
 */
const SMALL_GO_HEAP = { environment: { GOGC: '10' } }
/** Fewer members give too few values, and more would crowd the machine. Subjects with a warm-up, such as JVMs, are large. */
const NODES = { min: 4, max: 8 } as const
const WARM_UP_MS = { min: 2000, max: 5000 } as const
const PHASES = { tracingMs: 7000, profilingMs: 10_000 }

type Sides = Pick<Pairing, 'folder' | 'builds' | 'runOptions'> & {
  readonly set: { readonly seed: number }
}

/**
 * Stores the result beside the runs, unless an earlier call stored a complete one. A failure leaves a result with only
 * a warning, which is not stored. Undefined if it was interrupted.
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
    const explanation = await runTrials(sides, phases, signal)
    await writeStored(sides.folder, EXPLANATION_FILE, JSON.stringify(explanation))
    return explanation
  } catch (error) {
    if (signal.aborted) return undefined
    const advice = error instanceof UserError ? error.suggestion : undefined
    return unexplained(`the untimed trials failed: ${messageOf(error)}`, advice ?? null)
  }
}

/** Undefined if the measurement has none. A damaged file does not cost the verdict. */
export async function storedExplanation(folder: string): Promise<Explanation | undefined> {
  const path = join(folder, EXPLANATION_FILE)
  if (!existsSync(path)) return undefined
  const parsed = parseExplanation(await readText(path).catch(() => ''))
  if (parsed.ok) return parsed.value
  return unexplained(`${path} is not valid (${parsed.problem})`, TO_REPEAT)
}

function unexplained(reason: string, advice: string | null): Explanation {
  const warnings = [missing('functions, system calls, messages and memory growth', reason, advice)]
  return { schemaVersion: 1, base: [], candidate: [], frames: [], stacks: [], warnings }
}

function missing(what: string, reason: string, advice: string | null): Warning {
  return { code: NOT_EXPLAINED, message: `${what} were not compared: ${reason}`, advice }
}

type Started = { readonly side: SideName; readonly cluster: TrialCluster }

/** The clusters are in the same order in every call, and end with `opened`. */
function startClusters(
  { builds, runOptions, set }: Sides,
  launch: ToolLaunch,
  opened: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<Started[]> {
  const programs = SIDES.map((side) => builds[side].program)
  const nodesMax = programs.some(({ warmupMs }) => warmupMs) ? NODES.min : NODES.max
  const starting = ROUNDS.flatMap((round) =>
    (round === 0 ? SIDES : SIDES.toReversed()).map(async (side) => {
      const { program, settings } = builds[side]
      const cluster = await startTrialCluster({
        program,
        launch,
        signal,
        transport: runOptions.transport,
        seed: seedOf(set.seed, round),
        phasePosition: round,
        protocol: settings?.protocol ?? runOptions.protocol,
        nodes: Math.min(nodesMax, Math.max(NODES.min, runOptions.nodes)),
        isVirtual: programs.some(({ isOurs }) => !isOurs),
      })
      return { side, cluster: opened.use(cluster) }
    }),
  )
  return allEnded(starting)
}

async function runTrials(
  sides: Sides,
  { tracingMs, profilingMs }: typeof PHASES,
  signal: AbortSignal,
): Promise<Explanation> {
  const { builds, runOptions } = sides
  await using scratch = await temporaryFolder()
  await using opened = new AsyncDisposableStack()
  const started = await startClusters(sides, perf.launch(scratch.path), opened, signal)
  const clusters = started.map(({ cluster }) => cluster)
  for (const { problem } of clusters) if (problem) throw new UserError(problem.message)
  const members = clusters.flatMap((cluster) => cluster.members)
  const into: Pick<Explanation, 'frames' | 'stacks' | 'warnings'> = {
    frames: [],
    stacks: [],
    warnings: [],
  }
  const attempt = (what: string, reading: Promise<Reading>): Promise<Reading> =>
    reading.catch((error: unknown) => {
      if (signal.aborted || !(error instanceof UserError)) throw error
      into.warnings.push(
        missing(what, error.message, `${error.suggestion ?? ''} ${TO_REPEAT}`.trim()),
      )
      return () => ({})
    })
  const during = (durationMs: number) => ({ members, durationMs, signal })
  const meter = new CpuMeter(members.flatMap((member) => member.pids()))
  const hasGo = members.some((member) => runtimeOf(mainPid(member)) === 'go')
  const twins = hasGo ? await startClusters(sides, SMALL_GO_HEAP, opened, signal) : []
  await waitFor(Math.min(WARM_UP_MS.max, Math.max(WARM_UP_MS.min, runOptions.warmupMs)), signal)
  const subjects = SIDES.map((side) => builds[side].program.name)
  const profiling = { cores: meter.cores ?? 0, subjects, into }
  const inTurn = async (): Promise<Reading[]> => {
    // The wait keeps the schedule when there is no tracer.
    const [syscalls] = await Promise.all([
      attempt('system calls', countSyscalls(during(tracingMs))),
      waitFor(tracingMs, signal),
    ])
    const others = await allEnded([
      attempt('functions', profile(during(profilingMs), profiling)),
      attempt('instructions', countInstructions(during(profilingMs))),
      ...clusters.map((cluster) => countMessages(cluster, profilingMs, signal)),
    ])
    return [syscalls, ...others]
  }
  const sampled = hasGo ? twins.flatMap(({ cluster }) => cluster.members) : members
  const memory = sampleMemory({ ...during(tracingMs + profilingMs), members: sampled }).then(
    (of): Reading[] => [(member) => of(sampled[members.indexOf(member)] ?? member)],
  )
  const readings = (await allEnded([memory, inTurn()])).flat()
  await allEnded([...started, ...twins].map(({ cluster }) => cluster.finish()))
  for (const { cluster } of [...started, ...twins])
    if (cluster.exits().length > 0) throw new UserError('a member exited')
  const trialsOf = (name: SideName): MemberTrial[][] =>
    started
      .filter(({ side }) => side === name)
      .map(({ cluster }) =>
        cluster.members.map((member) => Object.assign({}, ...readings.map((of) => of(member)))),
      )
  return { schemaVersion: 1, base: trialsOf('base'), candidate: trialsOf('candidate'), ...into }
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
