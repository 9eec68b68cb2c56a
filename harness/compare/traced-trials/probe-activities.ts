/**
 * Stores what both sides' members do inside their round trips: the slow ones for analysis/compare/tail/tail-cause.ts, or the typical
 * ones for analysis/compare/changes/rtt-cause.ts. The results are in the order of the clusters.
 */
import { median } from 'simple-statistics'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { ProbeActivity, TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import type { StackTime } from '../../../analysis/round-trips/trip-stacks.ts'
import { nearestToMedian } from '../../../analysis/round-trips/typical.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import {
  type Trace,
  type TracedCluster,
  type TraceOptions,
  traceRoundTrips,
  withReplay,
} from '../../profiles/round-trips/tracer.ts'
import type { Session, Slowdown } from './session.ts'
import type { SteadyCluster } from './steady-cluster.ts'

/** The recording ends when each cluster should have had the wanted number of additional slow probes. */
const SLOW = { wanted: 12, ms: { min: 3000, max: 25_000 }, samples: 5, hz: { min: 499, max: 9973 } }
/** For each cluster. That is enough to recognize the threads that usually answer, and the waits of idle ones. */
const ORDINARY_PROBES = 40
const TYPICAL = { wanted: 80, max: 1000, ms: { min: 1500, max: 5000 }, replayMs: 4000, share: 0.8 }
/** A dozen of the members' own probes can show such a delay, and only those show the prober's part. */
const LARGE_DELAY_S = 150e-6
const RECENT_MS = 4000

export async function traceSlowProbes(
  clusters: readonly SteadyCluster[],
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
  return traced.map(({ count, trips }) => {
    const stored = (isSlow: boolean): ProbeActivity[] =>
      trips
        .filter(({ fromNs }) => slowOnes.has(fromNs) === isSlow)
        .map(({ times }) => activityIn(times, session.table))
    return { count, slow: stored(true), ordinary: stored(false) }
  })
}

/** The typical probes are returned as the `ordinary` ones. */
export async function traceTypicalProbes(
  clusters: readonly SteadyCluster[],
  { delayS, probesPerS }: Slowdown,
  session: Session,
): Promise<TracedProbes[]> {
  await using resources = new AsyncDisposableStack()
  const legs = (await recentTrips(clusters)).flat().flatMap((trip) => trip.legs)
  const own = clusters.map(tracedOf)
  const needsOwn = delayS >= LARGE_DELAY_S && legs.some(({ role }) => role === 'prober')
  const replay = (cluster: SteadyCluster): Promise<TracedCluster> => {
    resources.use(cluster.excuse())
    return withReplay(tracedOf(cluster), cluster.traffic, resources, session.signal)
  }
  const replayed = needsOwn ? own : await Promise.all(clusters.map(replay))
  // Replayed pings find warm caches, so both sides get them or neither does.
  const isReplayed = replayed.every((cluster) => cluster.replay)
  const ownMs = clamp((1000 * TYPICAL.wanted) / probesPerS, TYPICAL.ms)
  const traced = await trace(isReplayed ? replayed : own, session, {
    choose: (trips) => nearestToMedian(trips.slice(-TYPICAL.max), lengthOf, TYPICAL.share),
    durationMs: isReplayed ? TYPICAL.replayMs : ownMs,
  })
  // The waits of idle threads and the work of a rival last as long as the round trip, whatever holds it up.
  const isOwn = ({ activity }: StackTime): boolean => activity !== 'rival'
  return traced.map(({ count, trips }) => ({
    count,
    slow: [],
    ordinary: trips
      .filter(({ steps }) => steps.length > 0)
      .map(({ times }) => activityIn(times.filter(isOwn), session.table)),
  }))
}

async function trace(
  clusters: readonly TracedCluster[],
  { sides, table: { withOwners }, signal }: Session,
  options: Pick<TraceOptions, 'choose' | 'durationMs' | 'frequencyHz'>,
): Promise<Trace['clusters']> {
  const program = Object.values(sides.builds).find((one) => !one.program.isOurs)?.program
  const traced = await traceRoundTrips(clusters, { ...options, program, withOwners, signal })
  const { unnamed } = traced
  const hasStacks = traced.clusters.some(({ trips }) =>
    trips.some(({ times }) => times.some(({ stack }) => stack.length > 0)),
  )
  if (unnamed === undefined || hasStacks) return traced.clusters
  throw new UserError(unnamed.reason, { suggestion: unnamed.advice ?? undefined })
}

function tracedOf({ members, tripsIn }: SteadyCluster): TracedCluster {
  const running = members.filter((member) => member.isAlive())
  return { members: running.map((member) => ({ ...member, pids: member.pids() })), tripsIn }
}

function recentTrips(clusters: readonly SteadyCluster[]): Promise<RoundTrip[][]> {
  const window = { fromNs: nowNs() - RECENT_MS * 1e6, toNs: nowNs() }
  return Promise.all(clusters.map((cluster) => cluster.tripsIn(window)))
}

function activityIn(times: readonly StackTime[], table: Session['table']): ProbeActivity {
  return times
    .filter(({ stack }) => stack.length > 0)
    .map(({ role, activity, stack, samples, timeS }) => ({
      member: role,
      activity: activity === 'waits' ? 'waits' : 'works',
      samples: [table.entryOf(stack, samples, timeS)],
    }))
}
