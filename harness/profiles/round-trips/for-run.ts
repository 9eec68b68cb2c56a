/** Finds what to change in a run's members. Their real work is traced after the timed window, and they are sent nothing. */
import { isAbsolute, relative } from 'node:path'
import { typicalSites } from '../../../analysis/profiles/round-trips/typical-sites.ts'
import { typicalWork, wholeWork } from '../../../analysis/profiles/round-trips/typical-work.ts'
import type {
  RunTrace,
  TypicalRoundTrip,
  TypicalWork,
  Undivided,
  WorkCost,
} from '../../../analysis/records/round-trip-steps.ts'
import { largeStates } from '../../../analysis/round-trips/typical.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import type { TrialSpec } from '../../cluster/trial-cluster.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { messageOf } from '../../machine/errors.ts'
import { isWithin } from '../../machine/files/read.ts'
import { readCommandLine, readProcess } from '../../machine/process-info.ts'
import { type Runtime, runtimeOf } from '../process-runtime.ts'
import { samplesFileOf } from '../python/in-process.ts'
import { prepareUntimedPython, type UntimedPython } from '../python/untimed-cluster.ts'
import { findDefinitions } from '../symbols/find-definitions.ts'
import { withSubjectAsOwn } from '../symbols/own-code.ts'
import { obstacleOf } from './profilers.ts'
import { FREQUENCY_HZ, type TracedCluster, type TraceOptions, traceRoundTrips } from './tracer.ts'

type RunTracing = Pick<TraceOptions, 'earlier' | 'note'> & {
  readonly program: NonNullable<TraceOptions['program']>
  /** Undefined if no round trips were divided. */
  readonly typical: TypicalRoundTrip | undefined
  /** See `TypicalTrip.waitsAlone`. */
  readonly waitsAlone: boolean
  /** The timed window, and what one member did in each second of it. */
  readonly timed: { readonly ms: number; readonly answers: number; readonly cpuS: number }
  readonly signal: AbortSignal
}

/** Attaching takes time for each member. */
const MEMBERS_MAX = 4
/** Attaching and reading take up to five seconds more. A JVM's profiler has a fixed rate. To check: `npm run bench -- causes`. */
const DURATION_MS = { min: 3000, max: 10_000, maxOfJvm: 15_000 }
/** Without the right to trace context switches, only some waits in a hundred get a sample, which shows their function. */
const WANTED = { tripSamples: 300, waits: 200, workSamples: 1500 }
/** perf takes seconds to unwind so many stacks, and members that spin would give twenty times as many. */
const SAMPLES_MAX = 8000
/** On a busy machine the tools take longer, and one may hang. */
const DEADLINE_MS = DURATION_MS.maxOfJvm + 30_000
const DEBUG_BUILD = /(?:^|\/)target\/(?:[^/]+\/)?debug\//
const TOO_SLOW = { reason: 'tracing took too long', advice: 'Use flamegraph in place of run.' }
const NO_HOOK = {
  reason: "swimbench's profiler was not loaded into Python",
  advice: 'Set PYTHONPATH in the command and not in a script, or use flamegraph with py-spy.',
}
const EXITED = { reason: 'a member exited while it was traced', advice: null }

/**
 * For a Python program, returns the function that traces a second cluster of `spec`, once the timed one has stopped. Undefined if
 * the timed members have to be traced themselves.
 */
export async function planUntimed(
  { members }: TracedCluster,
  spec: TrialSpec,
  { earlier: _, ...options }: RunTracing,
): Promise<(() => Promise<RunTrace>) | undefined> {
  if (!members.some(({ pid }) => runtimeOf(pid) === 'python')) return undefined
  try {
    const prepared = await prepareUntimedPython(
      spec,
      members.flatMap(({ pids }) => pids),
    )
    return async () => {
      await using untimed = prepared
      options.note?.('Profiling the Python functions in a second cluster.')
      return await traceRun(untimed, options)
    }
  } catch (error) {
    const reason = `a second cluster could change your files (${messageOf(error)})`
    options.note?.(`Python's functions need py-spy here, because ${reason}.`)
    return undefined
  }
}

/** Empty after Ctrl-C. It never throws, because a failure costs only this explanation. */
export async function traceRun(
  subject: Pick<UntimedPython, 'start'> & Partial<Pick<UntimedPython, 'whyEnded'>>,
  options: RunTracing,
): Promise<RunTrace> {
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(DEADLINE_MS)])
  let members: TracedCluster['members'] = []
  const openAndTrace = async (): Promise<RunTrace> => {
    const cluster = await subject.start()
    members = cluster.members
    return await trace(cluster, { ...options, signal })
  }
  const traced = await openAndTrace().catch((error: unknown): RunTrace => {
    if (options.signal.aborted) return {}
    return failedFor(signal.aborted ? TOO_SLOW : obstacleOf(error))
  })
  const hasExit = members.some(({ pid }) => readProcess(pid)?.isZombie ?? true)
  const hasNothing = traced.sites?.roundTrips === 0 && traced.work === undefined
  const obstacle = subject.whyEnded?.() ?? (hasNothing && hasExit ? EXITED : undefined)
  const result = obstacle ? failedFor(obstacle) : traced
  const { reason, advice } = result.sites?.unnamed ?? {}
  // Without a typical round trip, the record has no place for this.
  if (options.typical === undefined && reason !== undefined)
    options.note?.(`Functions are not named, because ${reason}. ${advice ?? ''}`.trim())
  return result
}

function failedFor(unnamed: Undivided): RunTrace {
  return { sites: { roundTrips: 0, sites: [], unnamed } }
}

async function trace(cluster: TracedCluster, options: RunTracing): Promise<RunTrace> {
  const { typical, program } = options
  const states = typical ? largeStates(typical) : []
  const members = cluster.members.slice(0, MEMBERS_MAX)
  const runtimes = members.map(({ pid }) => runtimeOf(pid))
  // See `Trace.work`.
  const needsPySpy = runtimes.includes('python') && !members.some(({ pid }) => samplesFileOf(pid))
  if (typical === undefined && needsPySpy) return failedFor(NO_HOOK)
  const result = await traceRoundTrips([{ ...cluster, members }], {
    ...options,
    ...samplingOf(options, runtimes),
    // Long work may be that of a lock's holder.
    hasWaits: states.length > 0,
    withOwners: (profile) => withSubjectAsOwn(profile, program.name),
  })
  const trips = (result.clusters[0]?.trips ?? []).filter(({ steps }) => steps.length > 0)
  const unnamed = (result.unnamed && needsPySpy ? NO_HOOK : result.unnamed) ?? result.undivided
  const hasGoroutines = runtimes.includes('go')
  const sites = typicalSites(trips, { states, waitsAlone: options.waitsAlone, hasGoroutines })
  const missesKernel = result.missesKernel === true
  const work = unnamed === undefined ? typicalWork(trips, missesKernel) : undefined
  // Between two rare probes, a member shows only its idle work.
  const missesProbes = options.timed.answers > 0 && result.clusters[0]?.count === 0
  const whole = result.unnamed || missesProbes ? undefined : wholeWork(result.work ?? [])
  const costs = [work, whole].flatMap((one) => one?.costs ?? [])
  const names = [
    ...sites.flatMap(({ cause }) => cause.function ?? []),
    ...costs.flatMap((cost) => (!cost.isLibrary && cost.function?.name) || []),
  ]
  const sources = program.isBuiltIn ? undefined : findDefinitions(names, process.cwd())
  const isDebugBuild = members.some(({ pid }) => DEBUG_BUILD.test(readCommandLine(pid)[0] ?? ''))
  const inlining = members.some(({ pid }) => hasDebugInformation(pid)) && {
    namesInlined: true as const,
  }
  const seen = {
    ...(missesKernel && { isUserOnly: missesKernel }),
    ...(isDebugBuild && { isDebugBuild }),
  }
  return {
    sites: {
      roundTrips: trips.length,
      isReplayed: false,
      sites,
      ...(work && { work: { ...withRelativeFiles(work), ...inlining } }),
      ...(sources && { sources }),
      ...(unnamed && { unnamed }),
    },
    ...(whole &&
      sources && { work: { ...withRelativeFiles(whole), sources, ...seen, ...inlining } }),
  }
}

/**
 * The tracing lasts until the round trips should have given enough samples, or else all work. It is no longer than the run. If that is
 * too short, it samples twice as often.
 */
function samplingOf(
  { typical, timed, program }: RunTracing,
  runtimes: readonly Runtime[],
): Required<Pick<TraceOptions, 'durationMs' | 'workMs' | 'frequencyHz'>> {
  const members = runtimes.length
  const msFor = (wanted: number, perS: number): number => (1000 * wanted) / (members * perS)
  const workMsAt = (hz: number): number => msFor(WANTED.workSamples, timed.cpuS * hz)
  const tripsMs = (one: TypicalRoundTrip): number =>
    largeStates(one).some((state) => state !== 'running')
      ? msFor(WANTED.waits, timed.answers)
      : msFor(WANTED.tripSamples, timed.answers * one.peerS.running * FREQUENCY_HZ)
  const wantedMs = typical ? tripsMs(typical) : workMsAt(FREQUENCY_HZ)
  const max = runtimes.includes('jvm') ? DURATION_MS.maxOfJvm : DURATION_MS.max
  const durationMs = clamp(Math.min(wantedMs, timed.ms), { min: DURATION_MS.min, max })
  const readableHz = Math.ceil(msFor(SAMPLES_MAX, timed.cpuS) / durationMs)
  const frequencyHz = Math.min(readableHz, (wantedMs > durationMs ? 2 : 1) * FREQUENCY_HZ)
  return { durationMs, frequencyHz, workMs: program.isBuiltIn ? 0 : workMsAt(frequencyHz) }
}

function hasDebugInformation(pid: number): boolean {
  using elf = ElfFile.open(`/proc/${pid}/exe`)
  return elf?.sections.has('.debug_info') === true
}

function withRelativeFiles(work: TypicalWork): TypicalWork {
  return { ...work, costs: work.costs.map(withRelativeFile) }
}

/** A script's frames have its whole path. */
function withRelativeFile(cost: WorkCost): WorkCost {
  const { function: own } = cost
  if (own === undefined || !isAbsolute(own.file) || !isWithin('.', own.file)) return cost
  return { ...cost, function: { ...own, file: relative('.', own.file) } }
}
