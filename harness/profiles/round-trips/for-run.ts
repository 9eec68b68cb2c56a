/** Finds what to change in a run's members. Their real work is traced after the timed window, and they are sent nothing. */
import { isAbsolute, relative } from 'node:path'
import { activityOfFrame } from '../../../analysis/profiles/metrics/activities.ts'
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
import type { Frame } from '../../../analysis/stacks/profile.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { isWithin } from '../../machine/files/read.ts'
import { readCommandLine, readProcess } from '../../machine/process-info.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { type Runtime, runtimeOf } from '../process-runtime.ts'
import { hasHook } from '../python/in-process.ts'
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
  readonly onPlanned?: (durationMs: number) => void
  readonly signal: AbortSignal
}

/** Attaching takes time for each member. */
const MEMBERS_MAX = 4
/** Attaching and reading take a second or two more. A tick may come only once a second. `usual` is the limit unless a lead needs more. To check: `npm run bench -- causes`. */
const DURATION_MS = { min: 1000, usual: 3000, max: 20_000 }
/** The samples that make shares precise, and those that are enough for a lead. */
const SAMPLES = { precise: 300, needed: 100, ofWork: 1500 }
/** Without the right to trace context switches, perf has a sample, and so a function, for only some waits in a hundred. */
const TRIPS = { needed: 12, withUnsampledWaits: 200 }
/** The most samples per second of a member's CPU time that these profilers deliver. */
const RATES_HZ: Partial<Record<Runtime, number>> = { node: 2500, jvm: 5000 }
/** perf takes seconds to unwind so many stacks, and members that spin would give twenty times as many. */
const SAMPLES_MAX = 8000
/** On a busy machine the tools take longer, and one may hang. */
const DEADLINE_MS = DURATION_MS.max + 30_000
/** Below this CPU use, the one or two collections that Node's inspector causes outweigh the member's work. */
const LIGHT_CORES = 0.01
const DEBUG_BUILD = /(?:^|\/)target\/(?:[^/]+\/)?debug\//
const TOO_SLOW = { reason: 'tracing took too long', advice: 'Use flamegraph in place of run.' }
const NO_HOOK = {
  reason: "swimbench's profiler was not loaded into Python",
  advice:
    'It needs Python 3.9, no -I or -E, and a script that keeps PYTHONPATH. Otherwise use flamegraph with py-spy.',
}
const EXITED = { reason: 'a member exited while it was traced', advice: null }

/** Empty after Ctrl-C. It never throws, because a failure costs only this explanation. */
export async function traceRun(cluster: TracedCluster, options: RunTracing): Promise<RunTrace> {
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(DEADLINE_MS)])
  const traced = await trace(cluster, { ...options, signal }).catch((error: unknown): RunTrace => {
    if (options.signal.aborted) return {}
    return failedFor(signal.aborted ? TOO_SLOW : obstacleOf(error))
  })
  const hasExit = cluster.members.some(({ pid }) => readProcess(pid)?.isZombie ?? true)
  const hasNothing = traced.sites?.roundTrips === 0 && traced.work === undefined
  const result = hasNothing && hasExit ? failedFor(EXITED) : traced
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
  const needsPySpy = runtimes.includes('python') && !members.some(({ pids }) => pids.some(hasHook))
  if (typical === undefined && needsPySpy) return failedFor(NO_HOOK)
  const sampling = samplingOf(options, runtimes, (await allowance()).may.kernelStacks)
  options.onPlanned?.(sampling.durationMs)
  if (sampling.durationMs > 2 * DURATION_MS.usual)
    options.note?.(
      `Profiling for ${Math.ceil(sampling.durationMs / 1000)} s, because the members do little.`,
    )
  const result = await traceRoundTrips([{ ...cluster, members }], {
    ...options,
    ...sampling,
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
  const answers = (options.timed.answers * members.length * sampling.durationMs) / 1000
  const missesProbes = answers > 0 && answers < TRIPS.needed && result.clusters[0]?.count === 0
  const isLightNode = runtimes.includes('node') && options.timed.cpuS < LIGHT_CORES
  const times = (result.work ?? []).filter(({ stack }) => !(isLightNode && stack.some(isCollector)))
  const whole = result.unnamed || missesProbes ? undefined : wholeWork(times)
  const costs = [work, whole].flatMap((one) => one?.costs ?? [])
  const names = [
    ...sites.flatMap(({ cause, rival }) => [cause.function ?? [], rival ?? []].flat()),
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
 * The tracing lasts until the round trips should have given enough samples for a lead, or else all work. Members that do little are
 * sampled twice as often, and for up to twice the length of the run.
 */
function samplingOf(
  { typical, timed, program }: RunTracing,
  runtimes: readonly Runtime[],
  seesWaits: boolean,
): Required<Pick<TraceOptions, 'durationMs' | 'workMs' | 'frequencyHz'>> {
  const [runtime = 'native'] = runtimes
  const rateHz = RATES_HZ[runtime] ?? 2 * FREQUENCY_HZ
  const msFor = (wanted: number, perS: number): number => (1000 * wanted) / (runtimes.length * perS)
  const max = clamp(2 * timed.ms, { min: DURATION_MS.min, max: DURATION_MS.max })
  const runningS = timed.answers * (typical?.peerS.running ?? 0)
  // Even half of the needed samples show a function that has most of the work.
  const inTrips = msFor(SAMPLES.needed / 2, runningS * rateHz) <= max
  const samplesPerS = (inTrips ? runningS : timed.cpuS) * rateHz
  const hasWaits = typical !== undefined && largeStates(typical).some((one) => one !== 'running')
  const missesWaits = hasWaits && runtime === 'native' && !seesWaits
  const trips = missesWaits ? TRIPS.withUnsampledWaits : TRIPS.needed
  const wantedMs = Math.max(
    Math.min(msFor(SAMPLES.precise, samplesPerS), DURATION_MS.usual),
    hasWaits ? 0 : msFor(SAMPLES.needed, samplesPerS),
    typical ? msFor(trips, timed.answers) : 0,
    // The inspector discards optimized code, which V8 then has to compile again.
    runtime === 'node' ? DURATION_MS.usual : 0,
  )
  const durationMs = 100 * Math.round(clamp(wantedMs, { min: DURATION_MS.min, max }) / 100)
  const readableHz = Math.ceil(msFor(SAMPLES_MAX, timed.cpuS) / durationMs)
  const isLight = 2 * msFor(SAMPLES.precise, samplesPerS) > durationMs
  const frequencyHz = Math.min(readableHz, (isLight ? 2 : 1) * FREQUENCY_HZ)
  const workMs = Math.max(
    DURATION_MS.min,
    msFor(SAMPLES.ofWork, timed.cpuS * Math.min(frequencyHz, rateHz)),
  )
  return { durationMs, frequencyHz, workMs: program.isBuiltIn ? 0 : workMs }
}

function isCollector(frame: Frame): boolean {
  return activityOfFrame(frame) === 'garbage collection'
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
