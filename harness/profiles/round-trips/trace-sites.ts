/**
 * Names the large wait or work of a run's typical round trip. It traces a few more probes in the same cluster, after the timed
 * window. The members were not started for a profiler, so each runtime gets the one that can attach to it as it is.
 */
import { typicalSites } from '../../../analysis/profiles/round-trips/typical-sites.ts'
import type { TracedSites, Undivided } from '../../../analysis/records/round-trip-steps.ts'
import type { Divider } from '../../../analysis/round-trips/divider.ts'
import type { CausedState } from '../../../analysis/round-trips/typical.ts'
import { type Target, targetOfAll } from '../../capture/target/target.ts'
import type { Watch } from '../../cluster/attach-instrument.ts'
import type { ProbeLog } from '../../cluster/packets/probe-log.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readProcess } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import type { RecordedMember } from '../../machine/switches/switch-recorder.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { waitFor } from '../../machine/wait.ts'
import type { Subject } from '../../subjects/subject.ts'
import type { Backend, Profiled } from '../backend.ts'
import { inspector } from '../inspector/inspector.ts'
import { asyncProfiler } from '../jvm/async-profiler.ts'
import { attachSocket } from '../jvm/attach.ts'
import { timedJvm } from '../jvm/timed-jvm.ts'
import { perf } from '../perf/perf.ts'
import { timedPerf } from '../perf/timed-perf.ts'
import { type Runtime, runtimeOf } from '../process-runtime.ts'
import { pySpy } from '../python/py-spy.ts'
import { timedPython } from '../python/timed-python.ts'
import { withSubjectAsOwn } from '../symbols/own-code.ts'
import { startTripTracing } from './trip-tracing.ts'

/** `tid` has sent one of its acks. */
type AnsweringMember = RecordedMember & { readonly tid: number }

type SitesRequest = {
  readonly states: readonly CausedState[]
  /** See `TypicalTrip.waitsAlone`. */
  readonly waitsAlone: boolean
  readonly members: readonly AnsweringMember[]
  /** For each member. */
  readonly answersPerS: number
  readonly probes: ProbeLog
  /** That of the timed window. */
  readonly divider: Divider
  readonly program: Subject['program']
  readonly world: 'local' | 'virtual-network'
  readonly note: (text: string) => void
  readonly signal: AbortSignal
}

type TimedProfiler = Pick<Backend, 'watch'>

const PROFILERS: Readonly<Record<Runtime, readonly [Backend, TimedProfiler]>> = {
  node: [inspector, inspector],
  jvm: [asyncProfiler, timedJvm],
  python: [pySpy, timedPython],
  go: [perf, timedPerf],
  native: [perf, timedPerf],
}

/** Attaching takes time for each member. */
const MEMBERS_MAX = 4
const TRIPS = { wanted: 12, max: 100 }
/** Attaching and reading take up to four seconds more. To check: `npm run bench -- causes`. */
const DURATION_MS = { min: 1000, max: 3000 }
/** On a busy machine the tools take longer, and one may hang. */
const DEADLINE_MS = 30_000
/** The shortest work that is traced gets a sample. A JVM's rate is that for its waits, which interrupts every idle thread too. */
const FREQUENCY_HZ: Readonly<Record<Runtime, number>> = {
  node: 1499,
  jvm: 499,
  python: 1499,
  go: 2999,
  native: 2999,
}

/** Undefined if no member is left, or after Ctrl-C. It never throws, because a failure costs only this explanation. */
export async function traceSites(request: SitesRequest): Promise<TracedSites | undefined> {
  const signal = AbortSignal.any([request.signal, AbortSignal.timeout(DEADLINE_MS)])
  try {
    const members = request.members.slice(0, MEMBERS_MAX)
    const target = await targetOf(members, request)
    return target && (await traceTarget(target, members, { ...request, signal }))
  } catch (error) {
    if (request.signal.aborted) return undefined
    const tooSlow = { reason: 'tracing took too long', advice: 'Use flamegraph in place of run.' }
    return { roundTrips: 0, sites: [], unnamed: signal.aborted ? tooSlow : obstacleOf(error) }
  }
}

async function traceTarget(
  target: Target,
  members: readonly AnsweringMember[],
  request: SitesRequest,
): Promise<TracedSites> {
  const { states, probes, program, signal } = request
  const runtime = runtimeOf(target.pid)
  await using cleanup = new AsyncDisposableStack()
  if (runtime === 'jvm')
    cleanup.defer(() => removeLeftovers(target.memberPids().flat().map(attachSocket)))
  // On a loopback, only one Node.js member can open the inspector's port.
  const profiledPids = runtime === 'node' ? inspector.members?.(target).flat() : undefined
  const profiled = members.filter((member) => profiledPids?.includes(answeringPid(member)) ?? true)
  const profiler = new OptionalProfiler(runtime, request.note)
  await using tracing = await startTripTracing(target, {
    members: profiled,
    profiler,
    frequencyHz: FREQUENCY_HZ[runtime],
    answering: profiled.map(({ tid }) => tid),
    earlier: request.divider,
    withOwners: (profile) => withSubjectAsOwn(profile, program.name),
    signal,
  })
  // Only a profiler can say more about work.
  if (profiler.obstacle !== undefined && states.every((state) => state === 'running'))
    return { roundTrips: 0, sites: [], unnamed: profiler.obstacle }

  const wantedMs = (1000 * TRIPS.wanted) / (request.answersPerS * profiled.length)
  const fromNs = nowNs()
  await waitFor(Math.min(DURATION_MS.max, Math.max(DURATION_MS.min, wantedMs)), signal)
  signal.throwIfAborted()
  const window = { fromNs, toNs: nowNs() }
  await probes.flush()
  const answers = probes.exchanges
    .answersIn(window)
    .filter(({ legs }) => profiled.some(({ address }) => address === legs[0]?.member))
  const traced = await tracing.stop(answers.slice(0, TRIPS.max))
  const trips = traced.filter(({ steps }) => steps.length > 0)
  const unnamed = profiler.obstacle ?? tracing.undivided
  return {
    roundTrips: trips.length,
    sites: typicalSites(trips, { ...request, hasGoroutines: runtime === 'go' }),
    ...(unnamed && { unnamed }),
  }
}

async function targetOf(
  members: readonly AnsweringMember[],
  { program, world }: SitesRequest,
): Promise<Target | undefined> {
  const trees = members.map((member) => {
    const pid = answeringPid(member)
    return { address: member.address, pid, pids: [...new Set([pid, ...pidsOfTree(member.pid)])] }
  })
  const target = await targetOfAll(trees.map(({ pid, pids }) => ({ pid, pids: () => pids })))
  const cluster = { nodes: members.length, world }
  return target && { ...target, program, cluster, members: () => trees }
}

/** Behind a wrapper, that is not the member's first process. */
function answeringPid({ pid, tid }: AnsweringMember): number {
  return readProcess(tid)?.pid ?? pid
}

/** The runtime's profiler, or one that records nothing if that cannot attach. */
class OptionalProfiler implements TimedProfiler {
  obstacle: Undivided | undefined
  readonly #runtime: Runtime
  readonly #note: (text: string) => void

  constructor(runtime: Runtime, note: (text: string) => void) {
    this.#runtime = runtime
    this.#note = note
  }

  readonly watch: Backend['watch'] = async (target, options): Promise<Watch<Profiled>> => {
    const [backend, timed] = PROFILERS[this.#runtime]
    try {
      requireAvailable(await backend.availability(thisMachine()))
      backend.requireAttachable?.(target.pid)
      await backend.prepare?.(this.#note)
      return await timed.watch(target, options)
    } catch (error) {
      options.signal.throwIfAborted()
      this.obstacle = obstacleOf(error)
      return {
        stop: async () => ({ profiles: [], raw: [], warnings: [] }),
        async [Symbol.asyncDispose]() {},
      }
    }
  }
}

function obstacleOf(error: unknown): Undivided {
  const suggestion = error instanceof UserError ? error.suggestion : undefined
  // `run` has no such flag.
  const advice = suggestion?.includes('--backend') ? undefined : suggestion
  return { reason: messageOf(error), advice: advice ?? null }
}
