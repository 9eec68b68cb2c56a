/**
 * Traces what both sides' members do inside their round trips: the slow ones for analysis/compare/tail/tail-cause.ts, or the typical
 * ones for analysis/compare/changes/rtt-cause.ts.
 */
import { median } from 'simple-statistics'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { ProbeActivity, TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import type { StackTime, TracedTrip } from '../../../analysis/round-trips/trip-stacks.ts'
import { targetOfAll } from '../../capture/target/target.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { waitFor } from '../../machine/wait.ts'
import { timedPerf } from '../../profiles/perf/timed-perf.ts'
import { startTripTracing } from '../../profiles/round-trips/trip-tracing.ts'
import type { StackTable } from './instruments.ts'
import type { SteadyCluster } from './steady-cluster.ts'

/** A higher median RTT. `probesPerS` is the rate of one timed cluster. */
export type Slowdown = { readonly delayS: number; readonly probesPerS: number }

type Tracer = { readonly table: StackTable; readonly signal: AbortSignal }
type Recording<Chosen> = {
  readonly delayS: number
  readonly durationMs: number
  /** Sorts one cluster's round trips into groups. Only those get their stacks. */
  readonly choose: (trips: readonly RoundTrip[]) => Chosen
}
type Recorded<Group extends string> = {
  readonly count: number
  readonly groups: Record<Group, TracedTrip[]>
}

/** The recording ends when each cluster should have had this many additional slow probes. */
const SLOW_WANTED = 12
const DURATION_MS = { min: 3000, max: 25_000 }
/** The middle half of this many probes is as large as the sample of ordinary ones. */
const TYPICAL = { probesWanted: 80, minMs: 1500, maxMs: 5000 }
const RATE_WINDOW_MS = 4000
const SAMPLES_PER_DELAY = 5
const FREQUENCY_HZ = { min: 499, max: 9973 }
/** For each cluster. That is enough to recognize the threads that usually answer, and the waits of idle ones. */
const ORDINARY_PROBES = 40

export async function traceSlowProbes(
  clusters: readonly SteadyCluster[],
  { change, delayS: knownDelayS, limitS }: Tail,
  tracer: Tracer,
): Promise<Map<SteadyCluster, TracedProbes>> {
  const delayS = knownDelayS ?? limitS
  const durationMs = await timeForMs(SLOW_WANTED / change, clusters)
  const choose = (trips: readonly RoundTrip[]) => chooseTrips(trips, delayS)
  const recorded = await record(clusters, { delayS, durationMs, choose }, tracer)
  const stored = ({ times }: TracedTrip): ProbeActivity => activityIn(times, tracer.table)
  return new Map(
    recorded.map(([cluster, { count, groups }]) => [
      cluster,
      { count, slow: groups.slow.map(stored), ordinary: groups.ordinary.map(stored) },
    ]),
  )
}

/** The typical probes are returned as the `ordinary` ones. */
export async function traceTypicalProbes(
  clusters: readonly SteadyCluster[],
  { delayS, probesPerS }: Slowdown,
  tracer: Tracer,
): Promise<Map<SteadyCluster, TracedProbes>> {
  const wantedMs = (1000 * TYPICAL.probesWanted) / probesPerS
  const durationMs = Math.min(TYPICAL.maxMs, Math.max(TYPICAL.minMs, wantedMs))
  const recorded = await record(clusters, { delayS, durationMs, choose: middleHalf }, tracer)
  // The waits of idle threads and the work of a rival last as long as the round trip, whatever holds it up.
  const stored = ({ steps, times }: TracedTrip): ProbeActivity[] => {
    const own = times.filter(({ activity }) => activity !== 'rival')
    return steps.length === 0 ? [] : [activityIn(own, tracer.table)]
  }
  return new Map(
    recorded.map(([cluster, { count, groups }]) => [
      cluster,
      { count, slow: [], ordinary: groups.middle.flatMap(stored) },
    ]),
  )
}

async function record<Group extends string>(
  clusters: readonly SteadyCluster[],
  { delayS, durationMs, choose }: Recording<Record<Group, RoundTrip[]>>,
  { table, signal }: Tracer,
): Promise<[SteadyCluster, Recorded<Group>][]> {
  // Each cluster has a network of its own, so an address needs its cluster's index.
  const members = clusters
    .flatMap((cluster, at) =>
      cluster.members.map((one) => ({ ...one, address: `${at} ${one.address}` })),
    )
    .filter((one) => one.isAlive())
  const target = await targetOfAll(members)
  if (target === undefined) return []
  const wantedHz = Math.max(FREQUENCY_HZ.min, Math.round(SAMPLES_PER_DELAY / delayS))
  await using tracing = await startTripTracing(target, {
    members,
    profiler: timedPerf,
    frequencyHz: Math.min(wantedHz, FREQUENCY_HZ.max),
    withOwners: (profile) => table.withOwners(profile),
    signal,
  })

  const fromNs = nowNs()
  await waitFor(durationMs, signal)
  signal.throwIfAborted()
  await Promise.all(clusters.map((cluster) => cluster.report()))
  const chosen = clusters.map((cluster, at) => {
    const trips = cluster.roundTripsSince(fromNs).map((trip) => ({
      ...trip,
      legs: trip.legs.map((leg) => ({ ...leg, member: `${at} ${leg.member}` })),
    }))
    return { cluster, count: trips.length, groups: Object.entries<RoundTrip[]>(choose(trips)) }
  })
  const trips = chosen.flatMap(({ groups }) => groups.flatMap(([, group]) => group))
  const traced = await tracing.stop(trips)
  const withStacks = (group: readonly RoundTrip[]): TracedTrip[] =>
    group.flatMap((trip) => traced[trips.indexOf(trip)] ?? [])
  return chosen.map(({ cluster, count, groups }) => {
    const entries = groups.map(([name, group]) => [name, withStacks(group)])
    return [cluster, { count, groups: Object.fromEntries(entries) }]
  })
}

/** How long a cluster needs for this many probes, at the recent rate. */
async function timeForMs(probes: number, clusters: readonly SteadyCluster[]): Promise<number> {
  const fromNs = nowNs() - RATE_WINDOW_MS * 1e6
  await Promise.all(clusters.map((cluster) => cluster.report()))
  const recent = median(clusters.map((cluster) => cluster.roundTripsSince(fromNs).length))
  return Math.min(DURATION_MS.max, Math.max(DURATION_MS.min, (RATE_WINDOW_MS * probes) / recent))
}

/** perf slows every probe down, so the limit of the timed runs does not apply here. */
function chooseTrips(
  trips: readonly RoundTrip[],
  delayS: number,
): Record<'slow' | 'ordinary', RoundTrip[]> {
  if (trips.length === 0) return { slow: [], ordinary: [] }
  const limitNs = median(trips.map(lengthOf)) + (delayS * 1e9) / 2
  const step = Math.ceil(trips.length / ORDINARY_PROBES)
  return {
    // They come first, because they teach which threads usually answer.
    ordinary: trips.filter((trip, index) => lengthOf(trip) < limitNs && index % step === 0),
    slow: trips.filter((trip) => lengthOf(trip) >= limitNs),
  }
}

function middleHalf(trips: readonly RoundTrip[]): Record<'middle', RoundTrip[]> {
  const latest = trips.slice(-2 * TYPICAL.probesWanted)
  const quarter = Math.floor(latest.length / 4)
  const sorted = latest.toSorted((one, other) => lengthOf(one) - lengthOf(other))
  return { middle: sorted.slice(quarter, latest.length - quarter) }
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
