/**
 * Records what members do inside their round trips, for `run`, `flamegraph` and `compare`. A profiler records samples and waits on
 * the probes' clock, beside the context switches that say which thread had each probe. Only the samples of those threads and times
 * are kept, and on request those of all the members' work. Only `flamegraph` adds a replay of captured pings.
 */

import type { Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { Divider } from '../../../analysis/round-trips/divider.ts'
import { type RoundTrip, roundTripOfLeg } from '../../../analysis/round-trips/legs.ts'
import { StretchLog } from '../../../analysis/round-trips/stretch-log.ts'
import {
  type StackTime,
  type TracedTrip,
  TripStacks,
  withCallersShared,
  withoutWaitsForReader,
} from '../../../analysis/round-trips/trip-stacks.ts'
import { withWorkersCharged } from '../../../analysis/round-trips/worker-causes.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { PingReplay } from '../../capture/target/replay/ping-replay.ts'
import { type Member, type Target, targetOfAll } from '../../capture/target/target.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { wakePromptly } from '../../machine/bystanders.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { isCompilerThread } from '../../machine/realtime/threads.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { SwitchRecorder, threadsOf } from '../../machine/switches/switch-recorder.ts'
import { readTreeSchedules } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import { attachSocket } from '../jvm/attach.ts'
import { inProcess } from '../python/in-process.ts'
import { pySpy } from '../python/py-spy.ts'
import { repositoryOwners } from '../symbols/repository.ts'
import { BlockedThreads } from './blocked-threads.ts'
import { attachProfiler, type ProfilerChoice } from './profilers.ts'

export type TracedCluster = {
  /** Those to profile. `tid` is the thread that usually answers, if that is known. */
  readonly members: readonly (Member & { readonly tid?: number })[]
  /** The round trips of the members' own probes. It resolves once the window's packets have been seen. */
  tripsIn(window: TimeWindow): Promise<RoundTrip[]>
  /** It is paused before and after the recording. */
  readonly replay?: PingReplay | undefined
}

export type TraceOptions = ProfilerChoice & {
  readonly program: Target['program']
  readonly frequencyHz?: number
  readonly durationMs: number
  /** For so long from the start, all of the members' samples are kept too. */
  readonly workMs?: number
  /** Chooses those of one cluster that get their stacks. Default: the latest. */
  readonly choose?: (trips: readonly RoundTrip[]) => readonly RoundTrip[]
  /** It has divided round trips of the same members. A few traced ones are not enough to recognize a pool. */
  readonly earlier?: Divider
  /** Marks the program's own code. */
  readonly withOwners: (profile: Profile) => Profile
  /** Called as soon as the members are no longer needed. Reading the samples takes seconds more. */
  readonly onSampled?: () => void
  readonly signal: AbortSignal
}

export type Trace = {
  /** For each cluster, the number of its round trips, and the chosen ones. Empty if nothing was recorded. */
  readonly clusters: readonly { readonly count: number; readonly trips: readonly TracedTrip[] }[]
  /** The samples of `workMs`. py-spy gives none, because it cannot tell a running thread from a sleeping one. */
  readonly work?: readonly StackTime[]
  /** The same samples by the `pid` of their member, with the time in which they were taken. */
  readonly ofMembers?: { readonly window: TimeWindow; readonly work: Map<number, StackTime[]> }
  /** The profiler took no samples while the members ran in the kernel. */
  readonly missesKernel?: boolean
  /** Why there are no context switches. */
  readonly undivided?: Undivided | undefined
  /** Why the program's functions could not be seen. */
  readonly unnamed?: Undivided | undefined
}

export const FREQUENCY_HZ = 9973
/** A profiler's signals wake an idle thread thousands of times a second, and all round trips are divided at the end. At most 110 MB. */
const STRETCHES_MAX = 2_000_000
const TRIPS_MAX = 3000
/** Of each cluster. */
const TEACHING_TRIPS = 64
/** Of all clusters together. A second of it gives a hundred samples of 20 µs of work. */
const PINGS_PER_S = 500

/** The clusters share one profiler, because perf's buffers are limited. */
export async function traceRoundTrips(
  clusters: readonly TracedCluster[],
  options: TraceOptions,
): Promise<Trace> {
  const { signal, program, hasWaits, frequencyHz = FREQUENCY_HZ } = options
  const all = clusters.flatMap(({ members }, at) =>
    members.map((member) => ({ ...member, address: addressIn(at, member.address) })),
  )
  const first = await targetOfAll(all.map(({ pid, pids }) => ({ pid, pids: () => pids })))
  if (first === undefined) return { clusters: [] }
  const target: Target = { ...first, ...(program && { program }), members: () => all }
  await using resources = new AsyncDisposableStack()
  const { path: folder } = resources.use(await temporaryFolder())
  const threads = new Map<string, number[]>()
  const blocked = resources.use(new BlockedThreads())
  const stacks = new TripStacks((member) => threads.get(member) ?? [], blocked.stackIn)
  const periods = () => stacks.periods
  const profiling = { frequencyHz, folder, signal, discard: signal, periods }
  resources.defer(() => removeLeftovers(all.flatMap(({ pids }) => pids.map(attachSocket))))
  const inRepository = repositoryOwners(program?.isBuiltIn ? [] : all.flatMap(({ pids }) => pids))
  const ofProgram = new Set(all.flatMap(threadsOf))
  // The profiler comes first, because it needs more of the memory that a user may lock.
  const { profiler, unnamed } = await attachProfiler(target, options, profiling)
  const attached = resources.use(profiler?.attached)
  if (profiler === undefined && hasWaits === false) return { clusters: [], unnamed }
  // A profiler inside a member has threads that sleep between samples, and would look like those of a pool.
  const ofProfiler = new Set(all.flatMap(threadsOf).filter((tid) => !ofProgram.has(tid)))
  for (const tid of ofProfiler) wakePromptly(tid)
  const ownThreads = (member: Member) => threadsOf(member).filter((tid) => !ofProfiler.has(tid))
  // On a loopback, only one Node.js member behind a wrapper can open the inspector's port.
  const profiledPids = profiler?.backend.members?.(target).flat()
  const members = all.filter(({ pids }) => pids.some((pid) => profiledPids?.includes(pid) ?? true))
  const log = new StretchLog(STRETCHES_MAX, ofProfiler)
  const switches = resources.use(new SwitchRecorder(() => members, log))
  await switches.start()
  // That takes a part of a CPU. The built-in agent's calls have frames of their own.
  if (hasWaits ?? !(profiler?.seesWaits || program?.isOurs)) {
    const answering = members.map(({ tid, pid }) => tid ?? pid)
    blocked.watch(answering, members.flatMap(ownThreads))
  }

  const watched = (options.workMs ? members : []).map(({ pids }) => watchThreads(pids, ofProfiler))
  const window = await record(clusters, profiler?.pingsPerS ?? PINGS_PER_S, options)
  const cores = watched.map((read) => read())
  blocked[Symbol.dispose]()
  await attached?.watch.halt?.()
  const addresses = new Set(members.map(({ address }) => address))
  const found = await Promise.all(clusters.map((one, at) => tripsOf(one, at, window, addresses)))
  switches.read()
  switches[Symbol.dispose]()
  for (const member of members) {
    // A thread that served one message has ended by now.
    const seen = (log.within(member.address, window) ?? []).map(({ tid }) => tid)
    const tids = new Set([...ownThreads(member), ...seen])
    threads.set(member.address, [...tids])
  }
  if (attached?.watch.halt) options.onSampled?.()

  const { choose = (trips) => trips.slice(-TRIPS_MAX) } = options
  const divider = new Divider(log, options.earlier)
  // Otherwise the first round trips of each member would be divided before its workers are known.
  if (options.earlier === undefined)
    for (const trip of found.flatMap((trips) => trips.slice(0, TEACHING_TRIPS)))
      divider.divide(trip)
  const asked = found.map((trips) => ({
    count: trips.length,
    reads: choose(trips).map((trip) => stacks.ask(trip, divider.divide(trip)?.steps ?? [])),
  }))
  const workMs = profiler?.backend === pySpy ? 0 : (options.workMs ?? 0)
  const working = { ...window, toNs: Math.min(window.toNs, window.fromNs + workMs * 1e6) }
  const work = (workMs > 0 ? members : []).map(({ address }, at) =>
    stacks.askWork(address, working, cores[at] ?? new Map()),
  )
  const profiles = (await attached?.detach())?.seen.profiles ?? []
  for (const profile of profiles) stacks.take(inRepository(options.withOwners(profile)))
  const corrected = profiler?.backend === pySpy ? withoutWaitsForReader : (trip: TracedTrip) => trip
  const hasKernelTime =
    profiler?.backend === inProcess || profiles.some(({ kind }) => kind === 'wall')
  return {
    clusters: asked.map(({ count, reads }) => ({
      count,
      trips: withWorkersCharged(withCallersShared(reads.map((read) => corrected(read())))),
    })),
    work: work.flatMap((read) => read()),
    ofMembers: {
      window: working,
      work: new Map(work.map((read, at) => [members[at]?.pid ?? 0, read()])),
    },
    missesKernel: !hasKernelTime && !(await allowance()).may.kernelStacks,
    undivided: switches.failure,
    unnamed,
  }
}

/** Returns a function that gives the share of the time since this call for which each thread has run. */
function watchThreads(
  pids: readonly number[],
  ignored: ReadonlySet<number>,
): () => Map<number, number> {
  const [fromNs, before] = [nowNs(), readTreeSchedules(pids)]
  return () => {
    // A profiler makes a runtime compile again or collect garbage, which would pass for unseen work of the program.
    const threads = [...readTreeSchedules(pids)].filter(
      ([tid]) => !ignored.has(tid) && !isCompilerThread(tid),
    )
    const shareOf = (tid: number, usedNs: number): number =>
      (usedNs - (before.get(tid)?.usedNs ?? 0)) / (nowNs() - fromNs)
    return new Map(threads.map(([tid, { usedNs }]) => [tid, shareOf(tid, usedNs)]))
  }
}

async function record(
  clusters: readonly TracedCluster[],
  pingsPerS: number,
  { durationMs, signal }: TraceOptions,
): Promise<TimeWindow> {
  const fromNs = nowNs()
  for (const { replay } of clusters) replay?.setRate(pingsPerS / clusters.length)
  await waitFor(durationMs, signal)
  for (const { replay } of clusters) replay?.pause()
  signal.throwIfAborted()
  return { fromNs, toNs: nowNs() }
}

/** Those of the members' own probes, and those of replayed pings. */
export async function allTripsIn(cluster: TracedCluster, window: TimeWindow): Promise<RoundTrip[]> {
  const own = await cluster.tripsIn(window)
  const replayed = (cluster.replay?.roundTrips(window) ?? []).map(({ target, sentNs, replyNs }) =>
    roundTripOfLeg({ role: 'peer', member: target, fromNs: sentNs, toNs: replyNs }),
  )
  return [...own, ...replayed]
}

/** The round trips that profiled members answered. They keep the prober's legs only if every prober is profiled too. */
async function tripsOf(
  cluster: TracedCluster,
  at: number,
  window: TimeWindow,
  profiled: ReadonlySet<string>,
): Promise<RoundTrip[]> {
  const trips = (await allTripsIn(cluster, window)).map((trip) => ({
    ...trip,
    legs: trip.legs.map((leg) => ({ ...leg, member: addressIn(at, leg.member) })),
  }))
  const legs = trips.flatMap((trip) => (trip.isCut ? trip.legs : []))
  if (cluster.replay === undefined && legs.every(({ member }) => profiled.has(member))) return trips
  return legs
    .filter(({ role, member }) => role === 'peer' && profiled.has(member))
    .map(roundTripOfLeg)
}

/** Each cluster may have a network of its own, with the same addresses. */
function addressIn(cluster: number, address: string): string {
  return cluster === 0 ? address : `${cluster} ${address}`
}
