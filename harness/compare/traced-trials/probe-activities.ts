/**
 * Stores what both sides' members do inside their round trips: the slow ones for analysis/compare/tail/tail-cause.ts, or the typical
 * ones for analysis/compare/changes/rtt-cause.ts. The results are in the order of the clusters.
 */
import { availableParallelism } from 'node:os'
import { median } from 'simple-statistics'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { ProbeActivity, TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import type { StackTime, TracedTrip } from '../../../analysis/round-trips/trip-stacks.ts'
import { nearestToMedian } from '../../../analysis/round-trips/typical.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { confineToOneCore } from '../../machine/bystanders.ts'
import { UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import {
  FREQUENCY_HZ,
  type Trace,
  type TracedCluster,
  type TraceOptions,
  traceRoundTrips,
} from '../../profiles/round-trips/tracer.ts'
import type { MeasuredProgram } from '../../run/run-options.ts'
import type { HeldCluster } from './held-cluster.ts'
import type { Reading, StackTable } from './instruments.ts'

/** `cores` is the CPU use of one cluster. */
type Session = {
  readonly programs: readonly MeasuredProgram[]
  readonly table: StackTable
  readonly cores: number
  readonly isWork?: boolean
  readonly onSampled?: (() => void) | undefined
  readonly signal: AbortSignal
}

/** The recording ends when each cluster should have had the wanted number of additional slow probes. */
const SLOW = { wanted: 12, ms: { min: 3000, max: 25_000 }, samples: 5, hz: { min: 499, max: 9973 } }
/** For each cluster. That is enough to recognize the threads that usually answer, and the waits of idle ones. */
const ORDINARY_PROBES = 40
/** The recording ends when a side should have had the wanted number of probes, and the delay that number of samples. */
const TYPICAL = { samples: 200, max: 1000, ms: { min: 1500, max: 15_000 }, share: 0.8 }
/** Without root, only some waits in a hundred get a sample, which shows their function. */
const PROBES_MIN = { ofWork: 36, ofWait: 160 }
/** perf takes seconds to unwind so many stacks. */
const SAMPLES_MAX = 8000
const SAMPLED_SHARE_MIN = 0.25
const RECENT_MS = 4000
/** Members that use this share of all cores would make the reading of their samples take minutes. */
const BUSY_SHARE = 0.5

export async function traceSlowProbes(
  clusters: readonly HeldCluster[],
  { change, delayS: knownDelayS, limitS }: Tail,
  session: Session,
): Promise<TracedProbes[]> {
  const delayS = knownDelayS ?? limitS
  const perMs = median((await recentTrips(clusters)).map(({ length }) => length)) / RECENT_MS
  const slowOnes = new Set<number>()
  const choose = (trips: readonly RoundTrip[]): RoundTrip[] => {
    // The profiler slows every probe down, so the limit of the timed runs does not apply here.
    const limitNs = trips.length === 0 ? 0 : median(trips.map(lengthOf)) + (delayS * 1e9) / 2
    const slow = trips.filter((trip) => lengthOf(trip) >= limitNs)
    for (const { fromNs } of slow) slowOnes.add(fromNs)
    const step = Math.ceil(trips.length / ORDINARY_PROBES)
    // The ordinary ones come first, because they teach which threads usually answer.
    return [...trips.filter((trip, at) => lengthOf(trip) < limitNs && at % step === 0), ...slow]
  }
  const traced = await trace(clusters.map(tracedOf), session, {
    choose,
    durationMs: clamp(SLOW.wanted / change / perMs, SLOW.ms),
    frequencyHz: clamp(Math.round(SLOW.samples / delayS), SLOW.hz),
  })
  return traced.clusters.map(({ count, trips }) => {
    const stored = (isSlow: boolean): ProbeActivity[] =>
      trips
        .filter(({ fromNs }) => slowOnes.has(fromNs) === isSlow)
        .map(({ times }) => activityIn(times, session.table))
    return { count, slow: stored(true), ordinary: stored(false) }
  })
}

/** `probesPerS` is the rate of one side's clusters together. */
export function typicalProbesMs(delayS: number, probesPerS: number, isWork = false): number {
  const wanted = Math.max(
    isWork ? PROBES_MIN.ofWork : PROBES_MIN.ofWait,
    TYPICAL.samples / (delayS * FREQUENCY_HZ),
  )
  return clamp((1000 * wanted) / probesPerS, TYPICAL.ms)
}

/** The typical probes are returned as the `ordinary` ones. `work` has all samples of a member, if the profiler gives them. */
export async function traceTypicalProbes(
  clusters: readonly HeldCluster[],
  delayS: number,
  durationMs: number,
  session: Session,
): Promise<{ readonly probes: TracedProbes[]; readonly work: Reading | undefined }> {
  const { table, cores, isWork } = session
  const readableHz = Math.ceil((1000 * SAMPLES_MAX) / (cores * clusters.length * durationMs))
  using excuses = new DisposableStack()
  for (const cluster of clusters) excuses.use(cluster.excuse())
  const traced = await trace(clusters.map(tracedOf), session, {
    choose: (trips) => nearestToMedian(trips.slice(-TYPICAL.max), lengthOf, TYPICAL.share),
    durationMs,
    workMs: durationMs,
    ...(isWork && { hasWaits: false }),
    frequencyHz: Math.min(FREQUENCY_HZ, readableHz),
  })
  // The waits of idle threads and the work of a rival last as long as the round trip, whatever holds it up.
  const isOwn = ({ activity }: StackTime): boolean => activity !== 'rival'
  const probes = traced.clusters.map(({ count, trips }) => ({
    count,
    slow: [],
    ordinary: withSampledWaits(
      trips.filter(({ steps }) => steps.length > 0),
      delayS,
    ).map(({ times }) => activityIn(times.filter(isOwn), table)),
  }))
  const { ofMembers, unnamed } = traced
  if (!ofMembers?.work.size || unnamed) return { probes, work: undefined }
  const work: Reading = ({ pid, period }) => {
    const samples = ofMembers.work
      .get(pid)
      ?.map((one) => table.entryOf(one.stack, one.samples, one.timeS))
    return samples ? { cpu: { ...period(ofMembers.window), samples } } : {}
  }
  return { probes, work }
}

/**
 * A profiler that samples waits by the clock misses some, whose probes would count as not delayed. If it has missed nearly all, the
 * wait has no stack, and the probes are kept for their work.
 */
export function withSampledWaits(
  trips: readonly TracedTrip[],
  delayS: number,
): readonly TracedTrip[] {
  const isMissed = ({ activity, stack, timeS }: StackTime): boolean =>
    activity === 'waits' && stack.length === 0 && timeS > delayS / 2
  const sampled = trips.filter(({ times }) => !times.some(isMissed))
  return sampled.length >= SAMPLED_SHARE_MIN * trips.length ? sampled : trips
}

async function trace(
  clusters: readonly TracedCluster[],
  session: Session,
  options: Pick<TraceOptions, 'choose' | 'durationMs' | 'workMs' | 'frequencyHz' | 'hasWaits'>,
): Promise<Trace> {
  const { programs, table, signal, cores } = session
  const program = programs.find(({ isOurs }) => !isOurs)
  const onSampled = (): void => {
    session.onSampled?.()
    if (cores * clusters.length > BUSY_SHARE * availableParallelism())
      void confineToOneCore(clusters.flatMap(({ members }) => members.flatMap(({ pids }) => pids)))
  }
  const tracing = { ...options, program, withOwners: table.withOwners, onSampled, signal }
  const traced = await traceRoundTrips(clusters, tracing)
  const { unnamed } = traced
  const hasStacks = traced.clusters.some(({ trips }) =>
    trips.some(({ times }) => times.some(({ stack }) => stack.length > 0)),
  )
  if (unnamed === undefined || hasStacks) return traced
  throw new UserError(unnamed.reason, { suggestion: unnamed.advice ?? undefined })
}

function tracedOf({ members, tripsIn }: HeldCluster): TracedCluster {
  const running = members.filter((member) => member.isAlive())
  return { members: running.map((member) => ({ ...member, pids: member.pids() })), tripsIn }
}

function recentTrips(clusters: readonly HeldCluster[]): Promise<RoundTrip[][]> {
  const window = { fromNs: nowNs() - RECENT_MS * 1e6, toNs: nowNs() }
  return Promise.all(clusters.map((cluster) => cluster.tripsIn(window)))
}

function activityIn(times: readonly StackTime[], table: StackTable): ProbeActivity {
  return times
    .filter(({ stack }) => stack.length > 0)
    .map(({ role, activity, stack, samples, timeS }) => ({
      member: role,
      activity: activity === 'waits' ? 'waits' : 'works',
      samples: [table.entryOf(stack, samples, timeS)],
    }))
}
