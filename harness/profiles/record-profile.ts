/** `swimbench flamegraph`: where a process's time or memory goes, function by function, as a profiler sees it. */

import { shortCommand } from '../../analysis/capture/short-command.ts'
import { presentOf } from '../../analysis/documents/document.ts'
import { reportProfiles } from '../../analysis/profiles/metrics/report-profiles.ts'
import { profileDocument } from '../../analysis/profiles/report/profile-document.ts'
import { shownSamples } from '../../analysis/profiles/report/profile-headline.ts'
import type { CaptureOf, CaptureRecord } from '../../analysis/records/capture-record.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ProfileView } from '../../analysis/records/profile-report.ts'
import { isHandful } from '../../analysis/stacks/graph/wording.ts'
import { showsAllThreads } from '../../analysis/stacks/hottest.ts'
import { mergeThreadPools } from '../../analysis/stacks/merge-profiles.ts'
import { hasSamples, isSampled, type Profile } from '../../analysis/stacks/profile.ts'
import { type CaptureObserver, withProgress } from '../capture/capture-progress.ts'
import {
  type Captured,
  type CaptureOptions,
  type Capturing,
  recordCapture,
  type Watched,
} from '../capture/record-capture.ts'
import { renderCapture } from '../capture/render-capture.ts'
import { needsVirtualNetwork } from '../capture/target/capture-faults.ts'
import { findRunning, type Target, type TargetRequest } from '../capture/target/target.ts'
import { parseTargetAddress } from '../capture/target/target-address.ts'
import {
  refusePeersOutside,
  type TargetOrClusterOptions,
} from '../capture/target/target-or-cluster.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { refuse } from '../machine/option.ts'
import { refuseOnWindows } from '../machine/platform.ts'
import { readCommandLine } from '../machine/process-info.ts'
import { requireAvailable } from '../machine/tools/tool.ts'
import { speaksContract } from '../subjects/from-adapter.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { findImplementation } from '../subjects/registry.ts'
import type { Backend, BackendName, Profiled } from './backend.ts'
import {
  BACKENDS,
  chooseProfiler,
  choosePythonProfiler,
  FOR_ANY_PROFILER,
  withMapsIn,
  withoutMemoryReducer,
} from './backends.ts'
import { NoInspectorError } from './inspector/inspector-port.ts'
import { type Recorded, readLater } from './late-reading.ts'
import { profileMemory } from './memory/profile-memory.ts'
import { isNode, runtimeOf } from './process-runtime.ts'
import { type LoadOptions, ProfileLoad, ReplayHarmError } from './profile-load.ts'
import {
  type ProfiledTrips,
  profileTrips,
  type TripsOptions,
} from './round-trips/for-flamegraph.ts'
import {
  CPU_READING_MS,
  CpuMeter,
  chooseFrequency,
  chooseWallFrequency,
  DEFAULT_HZ,
  type Demand,
  fewSamplesWarning,
  jitWarning,
  loadAdvice,
} from './sampling-plan.ts'
import { withMemberProgramApart, withSubjectAsOwn } from './symbols/own-code.ts'
import { writeProfile } from './write-profile.ts'

export type ProfileOptions = CaptureOptions &
  LoadOptions &
  TargetOrClusterOptions & {
    /** If undefined, the backend is chosen by the process's language runtime. */
    readonly backend: BackendName | undefined
    /** If set, the capture goes on up to this duration when `durationMs` gives too few samples. */
    readonly durationMsMax?: number
    readonly isOffCpu: boolean
    /** Profile memory instead of time. */
    readonly isMemory?: boolean
    /** Measure a short baseline without the profiler first, to report its overhead. */
    readonly hasControl: boolean
  }

export type ProfileRecord = CaptureOf<'flamegraph'>

type ProfilingResult = Watched<Profiled> & {
  readonly title: string
  readonly tool: ProfileRecord['tool']
  readonly trips?: ProfiledTrips
  readonly sampling: Omit<ProfileRecord['profile'], 'views'>
}

const CONTROL_MS_MAX = 2000
/** CPU use is read at rest, and a scenario can multiply it, so the highest frequency would give too many samples. */
const SCENARIO_HZ_MAX = 19_997
/** The highest frequency of a wall-clock profile during a scenario. */
const SCENARIO_WALL_HZ_MAX = 4999
const PEERS_LOAD_ADVICE = 'Use more --peers, or --scenario churn with a shorter --every'

/** py-spy samples far less often than perf can, so it may never catch a mostly idle member at work. */
class NoPythonSamplesError extends UserError {}

export async function recordProfile(
  options: ProfileOptions,
  observer: CaptureObserver,
): Promise<Captured<ProfileRecord>> {
  refuseOnWindows('profiling a process')
  refusePeersOutside(options)
  if (options.isMemory) return await recordMemory(options, observer)
  try {
    return await recordOnce(options, observer)
  } catch (error) {
    if (hasCause(error, ReplayHarmError)) {
      observer.note('A member exited when pings were replayed. Starting again without them.')
      return await recordProfile({ ...options, avoidsReplay: true }, observer)
    }
    const reason = reasonForPerf(error)
    const mayRestart = choosesByRuntime(options) && options.request.subject !== undefined
    if (reason === undefined || !mayRestart) throw error
    const perf = await BACKENDS.perf.availability(thisMachine())
    // The usual advice is perf, so say what that takes here.
    if (!perf.ok && error instanceof NoPythonSamplesError)
      throw new UserError(
        `${error.message}, and perf, which samples more often, is not available (${perf.reason})`,
        { suggestion: perf.advice },
      )
    if (!perf.ok) throw error
    // perf names JavaScript functions only in a process that was started for it.
    observer.note(`${reason}. Starting again with perf; --backend perf saves the first attempt.`)
    return await recordProfile({ ...options, backend: 'perf' }, observer)
  }
}

/** Undefined unless perf may succeed where the runtime's own profiler has failed. */
function reasonForPerf(error: unknown): string | undefined {
  if (hasCause(error, NoInspectorError))
    return 'The member handles SIGUSR1 itself, so its inspector stays closed'
  return hasCause(error, NoPythonSamplesError) ? 'py-spy took no sample' : undefined
}

/** If a member has exited, its exit is the error, and what was thrown is the cause. */
function hasCause(error: unknown, kind: typeof UserError): boolean {
  return [error, error instanceof UserError && error.cause].some((one) => one instanceof kind)
}

async function recordOnce(
  options: ProfileOptions,
  observer: CaptureObserver,
): Promise<Captured<ProfileRecord>> {
  const backend = BACKENDS[await chooseBackend(options)]
  requireSupported(backend, options)
  // A user's program may turn out to be Node.js, which needs no perf.
  if (!choosesByRuntime(options) || !isUsersSubject(options.request))
    requireAvailable(await backend.availability(thisMachine()))
  return recordCapture('flamegraph', options, observer, async (capture) => {
    const { load, ...result } = await profile(capture, backend, options, observer)
    requireSamples(result.seen.profiles, result, load)
    return await storeProfiles(capture, result, (views) => {
      const view = views.find(isSampled)
      // Profilers miss their rate: perf's timer can fire late, and V8's sampler has to wait for a CPU.
      const periodS =
        view?.busySamples && view.busy
          ? view.busy / view.busySamples
          : 1 / result.sampling.frequencyHz
      return { periodS, warnings: samplingWarnings(views, result, load) }
    })
  })
}

function recordMemory(
  options: ProfileOptions,
  observer: CaptureObserver,
): Promise<Captured<ProfileRecord>> {
  const { backend, frequencyHz, isOffCpu } = options
  const timeFlag = backend ? '--backend' : frequencyHz ? '--frequency' : isOffCpu && '--off-cpu'
  if (timeFlag) {
    refuse(
      `${timeFlag} applies to profiles of time, and --memory uses each runtime's own profiler`,
      `Omit ${timeFlag} or --memory.`,
    )
  }
  return recordCapture('flamegraph', options, observer, async (capture) => {
    const { profiler, inspected, seen, residentBytes, ...facts } = await profileMemory(
      capture,
      options,
      observer,
    )
    const profiles = seen.profiles
      .filter((one) => hasSamples([one]))
      .map((one) => withOwners(one, inspected))
    if (profiles.length === 0) {
      throw new UserError(`no samples: process ${inspected.pid} allocated too little memory`, {
        suggestion: 'Use a longer --duration, or add load with --updates or --peers.',
      })
    }
    return await storeProfiles(capture, {
      ...facts,
      seen: { ...seen, profiles },
      title: titleOf(inspected),
      tool: { name: profiler.name, version: profiler.version, options: ['--memory'] },
      sampling: {
        frequencyHz: 1 / facts.durationS,
        intervalBytes: seen.intervalBytes,
        members: 1,
        residentBytes,
        // Without inlining, V8 would allocate objects that it otherwise avoids.
        ...(profiler.name === 'inspector' && { mayIncludeCallees: true }),
      },
    })
  })
}

/** Writes the raw data and the pages. `assess` adds what follows from the samples of time. */
async function storeProfiles(
  capture: Capturing,
  { title, seen, sampling, trips = {}, ...facts }: ProfilingResult,
  assess?: (views: readonly ProfileView[]) => { periodS: number; warnings: Finding[] },
): Promise<ProfileRecord> {
  const profiles = seen.profiles.map((one) => ({ ...one, title }))
  await capture.save(() => writeProfile(capture.folders.traces, title, { ...seen, profiles }))
  const displayedProfiles = profiles.map((one) =>
    showsAllThreads(one) ? mergeThreadPools(one) : one,
  )
  const report = { ...sampling, ...reportProfiles(displayedProfiles, sampling.frequencyHz) }
  const { warnings = [], ...period } = assess?.(report.views) ?? {}
  const { profiles: ofTrips = [], ...tripReport } = trips
  const record: ProfileRecord = {
    ...capture.head,
    ...facts,
    kind: 'flamegraph',
    files: capture.files(),
    warnings: [...seen.warnings, ...warnings],
    profile: { ...report, ...period, ...tripReport },
  }
  await renderCapture(record, capture.folders.results, profileDocument, [
    ...displayedProfiles,
    ...ofTrips,
  ])
  return record
}

async function chooseBackend(options: ProfileOptions): Promise<BackendName> {
  const { backend, request, faults, peers, isOffCpu } = options
  if (backend !== undefined) return backend
  const isVirtual = peers !== undefined || (faults && (await needsVirtualNetwork(faults)))
  // In the virtual network, --off-cpu has always implied perf.
  return isVirtual && isOffCpu ? 'perf' : backendFor(request)
}

function choosesByRuntime({ backend, isOffCpu }: ProfileOptions): boolean {
  return backend === undefined && !isOffCpu
}

function isUsersSubject({ subject }: TargetRequest): boolean {
  if (subject === undefined) return false
  if (typeof subject === 'object' && 'program' in subject) return !subject.program.isBuiltIn
  return !('findVersion' in findImplementation(subject))
}

/** For another subject than our agent, this is provisional: `chooseProfiler` decides once a member runs. */
export async function backendFor({ pid, address, subject }: TargetRequest): Promise<BackendName> {
  if (subject !== undefined) {
    const isOurs =
      typeof subject === 'object' && 'program' in subject
        ? subject.program.isOurs
        : findImplementation(subject) === swimbench
    return isOurs ? 'inspector' : 'perf'
  }
  if (pid === undefined && address === undefined) return 'inspector'
  const targetAddress = address === undefined ? undefined : parseTargetAddress(address)
  const running = await findRunning(pid, targetAddress)
  return running === undefined || isNode(running.pid) ? 'inspector' : 'perf'
}

/** When this returns, the profiler has detached and any started members have stopped. `load` is advice on how to make the process busy. */
async function profile(
  capture: Capturing,
  plannedBackend: Backend,
  options: ProfileOptions,
  observer: CaptureObserver,
): Promise<ProfilingResult & { readonly load: string }> {
  const folder = capture.folders.traces
  const note = (text: string) => observer.note(text)
  await plannedBackend.prepare?.(note)
  const launcher = choosesByRuntime(options) ? FOR_ANY_PROFILER : plannedBackend
  await using maps = await temporaryFolder()
  await using target = await capture.open(
    options,
    withMapsIn(maps.path, withoutMemoryReducer(launcher)),
  )
  const maySwitchBackend = choosesByRuntime(options) && target.isOurs
  const backend = maySwitchBackend
    ? await profilerFor(target.pid, plannedBackend, note, options)
    : plannedBackend
  const version = requireAvailable(await backend.availability(thisMachine()))
  backend.requireAttachable?.(target.pid)
  await capture.warmUp(target)
  const load = target.peers
    ? PEERS_LOAD_ADVICE
    : loadAdvice(target.isOurs ? undefined : readCommandLine(target.pid))
  await using added = new ProfileLoad(capture, target, backend, options, observer)
  await added.raise()
  const startMeter = () => new CpuMeter(added.pids.flat())
  const demandOf = ({ cores }: CpuMeter): Demand | undefined => {
    const scenarioHzMax = backend.samplesWallClock ? SCENARIO_WALL_HZ_MAX : SCENARIO_HZ_MAX
    const frequencyHzMax = Math.min(
      backend.frequencyHzMax ?? Number.POSITIVE_INFINITY,
      target.faults?.hasScenario ? scenarioHzMax : Number.POSITIVE_INFINITY,
    )
    const durationS = options.durationMs / 1000
    return cores === undefined ? undefined : { cores, durationS, frequencyHzMax }
  }
  const readCpu = () => capture.waitPhase('measuring CPU use', CPU_READING_MS, target)
  const choosesFrequency = options.frequencyHz === undefined && backend.frequencyHzMax !== undefined
  const baselineMeter = startMeter()
  const hasControl = options.hasControl && backend.attaches && !target.faults?.hasScenario
  const control = hasControl ? await capture.measureBaseline(target, CONTROL_MS_MAX) : undefined
  const choosesWallFrequency =
    options.frequencyHz === undefined && backend.samplesWallClock === true
  if ((choosesFrequency || choosesWallFrequency) && !hasControl) await readCpu()
  const demand = choosesFrequency || choosesWallFrequency ? demandOf(baselineMeter) : undefined
  const memberCount = added.pids.length
  const choose = choosesWallFrequency ? chooseWallFrequency : chooseFrequency
  const frequencyHz = options.frequencyHz ?? (demand ? choose(demand, memberCount) : DEFAULT_HZ)
  const hz = backend.fixedFrequencyHz ?? frequencyHz
  let captureMeter = baselineMeter
  await using recordings = new AsyncDisposableStack()
  const attach = async () => {
    const watch = await backend.watch(added.profiledTarget, { ...options, frequencyHz: hz, folder })
    captureMeter = startMeter()
    return readLater(watch, recordings, () => added.replay?.pause())
  }
  const msMax = backend.frequencyHzMax === undefined ? 0 : (options.durationMsMax ?? 0)
  const overtime = { msMax, isEnough: () => captureMeter.hasEnough(hz) }
  const mayIncludeCallees =
    backend.attaches &&
    isNode(target.pid) &&
    !readCommandLine(target.pid).includes('--no-turbo-inlining')
  const probers = memberCount > 1 ? added.members.map(({ address }) => address) : [target.address]
  const watched = await capture.watch('profiling', target, attach, control, overtime)
  if (watched.outcome !== 'interrupted') added.requireHarmless()
  const { fromNs, toNs } = capture.window
  const cycles = target.probes
    ?.between(fromNs, toNs)
    .filter(({ member }) => probers.includes(member))
  const flags = [`--frequency ${hz}`, ...(options.isOffCpu ? ['--off-cpu'] : [])]
  const ofCluster = added.withOwnBlame(capture.warningsOf(target))
  const tracing: TripsOptions = {
    signal: options.signal,
    durationMs: options.durationMs,
    backend,
    load: added,
    withOwners: (one: Profile) => withOwners(one, target),
  }
  const ofLoad = added.recorded(capture.window)
  const { seen, trips } = await traceAndRead(capture, watched, tracing, observer)
  return {
    ...watched,
    trips,
    seen: {
      ...seen,
      profiles: seen.profiles.map((one) => withOwners(one, target)),
      warnings: [...ofCluster, ...seen.warnings],
    },
    title: titleOf(target),
    load,
    tool: { name: backend.name, version, options: flags },
    sampling: {
      frequencyHz: hz,
      members: memberCount,
      probeCycles: cycles?.length || null,
      ...ofLoad,
      ...(mayIncludeCallees && { mayIncludeCallees }),
    },
  }
}

/** Traces the round trips while the members still run, and ends their load before it reads the profile. */
async function traceAndRead(
  capture: Capturing,
  { outcome, seen: recorded }: Watched<Recorded>,
  tracing: TripsOptions,
  observer: CaptureObserver,
): Promise<{ readonly seen: Profiled; readonly trips: ProfiledTrips }> {
  const isEmpty = recorded.seen !== undefined && !hasSamples(recorded.seen.profiles)
  const isWhole = outcome === 'complete' && !isEmpty
  const trips = isWhole ? await profileTrips(capture, tracing, observer) : {}
  if (recorded.seen !== undefined) return { seen: recorded.seen, trips }
  tracing.load.end()
  return { seen: await withProgress('reading the samples', observer, recorded.read), trips }
}

function profilerFor(
  pid: number,
  planned: Backend,
  note: (text: string) => void,
  { frequencyHz }: ProfileOptions,
): Promise<Backend> {
  return runtimeOf(pid) === 'python'
    ? choosePythonProfiler(pid, note, frequencyHz)
    : chooseProfiler(pid, planned, note)
}

function withOwners(profile: Profile, { program }: Target): Profile {
  const owned = withSubjectAsOwn(profile, program?.name ?? '')
  // Of the built-in subjects, the libraries run in member programs of ours.
  const adapter = program?.isBuiltIn ? program.adapted?.adapter : undefined
  return adapter !== undefined && speaksContract(adapter) ? withMemberProgramApart(owned) : owned
}

/** The frequency and duration of a wall-clock profile are not planned, so only a handful of samples is a problem there. */
function samplingWarnings(
  views: readonly ProfileView[],
  { outcome, durationS, target }: Pick<CaptureRecord, 'outcome' | 'durationS' | 'target'>,
  load: string,
): Finding[] {
  const view = views.find(isSampled)
  if (view === undefined) return []
  const samples = shownSamples(view)
  const isTooFew = isHandful(view, samples)
  const mayLackSamples = outcome === 'complete' && (view.kind === 'on-cpu' || isTooFew)
  return presentOf([
    mayLackSamples
      ? fewSamplesWarning(isTooFew ? samples : view.samples, durationS, load)
      : undefined,
    isTooFew ? undefined : jitWarning(view.jitShare ?? 0, target.startedByUs),
  ])
}

function requireSupported(backend: Backend, { frequencyHz, isOffCpu }: ProfileOptions): void {
  if (isOffCpu && !backend.supportsOffCpu) {
    refuse(
      `the ${backend.name} backend cannot measure off-CPU time`,
      'Use --off-cpu with --backend perf.',
    )
  }
  const fixedHz = backend.fixedFrequencyHz
  if (fixedHz === undefined || frequencyHz === undefined || frequencyHz === fixedHz) return
  refuse(`${backend.name} always samples ${fixedHz} times a second`, 'Omit --frequency.')
}

function requireSamples(
  profiles: readonly Profile[],
  { target: { pid }, outcome, tool }: Pick<CaptureRecord, 'target' | 'outcome' | 'tool'>,
  load: string,
): void {
  if (hasSamples(profiles)) return
  if (tool.name === 'py-spy' && outcome !== 'interrupted') {
    throw new NoPythonSamplesError(`no samples: py-spy never saw process ${pid} running`, {
      suggestion: `Use --backend perf, which can sample more often, or add load. ${load}`,
    })
  }
  if (outcome === 'target-ended' && tool.name !== 'perf' && tool.name !== '0x') {
    throw new UserError(`process ${pid} exited before its profile could be read`, {
      suggestion: 'Use --backend perf, which keeps the samples if the process exits.',
    })
  }
  throw new UserError(`no samples: process ${pid} was idle during the capture`, {
    suggestion: `Use --off-cpu to see where it waits, or add load. ${load}`,
  })
}

function titleOf({ address, pid, isOurs, command, cluster, program }: Target): string {
  if (program !== undefined && !program.isOurs) return program.name
  const where = address === undefined ? `process ${pid}` : address
  if (cluster !== undefined) return `agent ${where}, one of ${cluster.nodes + (cluster.peers ?? 0)}`
  return isOurs ? `agent ${where}` : `${where}: ${shortCommand(command)}`
}
