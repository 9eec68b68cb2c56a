/** Traces the slow probes of both sides' clusters, and some ordinary ones, for analysis/compare/tail/tail-cause.ts. */
import { median } from 'simple-statistics'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { ProbeActivity, TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import type { RoundTrip } from '../../../analysis/round-trips/legs.ts'
import type { TracedTrip } from '../../../analysis/round-trips/trip-stacks.ts'
import { targetOfAll } from '../../capture/target/target.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { waitFor } from '../../machine/wait.ts'
import { timedPerf } from '../../profiles/perf/timed-perf.ts'
import { startTripTracing } from '../../profiles/round-trips/trip-tracing.ts'
import type { StackTable } from './instruments.ts'
import type { SteadyCluster } from './steady-cluster.ts'

/** The recording ends when each cluster should have had this many additional slow probes. */
const SLOW_WANTED = 12
const DURATION_MS = { min: 3000, max: 25_000 }
const RATE_WINDOW_MS = 4000
const SAMPLES_PER_DELAY = 5
const FREQUENCY_HZ = { min: 499, max: 9973 }
/** For each cluster. That is enough to recognize the threads that usually answer, and the waits of idle ones. */
const ORDINARY_PROBES = 40

export async function traceProbes(
  clusters: readonly SteadyCluster[],
  { change, delayS: knownDelayS, limitS }: Tail,
  { table, signal }: { readonly table: StackTable; readonly signal: AbortSignal },
): Promise<Map<SteadyCluster, TracedProbes>> {
  // Each cluster has a network of its own, so an address needs its cluster's index.
  const members = clusters
    .flatMap((cluster, at) =>
      cluster.members.map((one) => ({ ...one, address: `${at} ${one.address}` })),
    )
    .filter((one) => one.isAlive())
  const target = await targetOfAll(members)
  if (target === undefined) return new Map()
  const durationMs = await timeForMs(SLOW_WANTED / change, clusters)
  const delayS = knownDelayS ?? limitS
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
    return { cluster, count: trips.length, ...chooseTrips(trips, delayS) }
  })
  const trips = chosen.flatMap(({ slow, ordinary }) => [...ordinary, ...slow])
  const traced = await tracing.stop(trips)
  const stored = (trip: RoundTrip): ProbeActivity =>
    activityIn(traced[trips.indexOf(trip)] as TracedTrip, table)
  return new Map(
    chosen.map(({ cluster, count, slow, ordinary }) => [
      cluster,
      { count, slow: slow.map(stored), ordinary: ordinary.map(stored) },
    ]),
  )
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
    slow: trips.filter((trip) => lengthOf(trip) >= limitNs),
    ordinary: trips.filter((trip, index) => lengthOf(trip) < limitNs && index % step === 0),
  }
}

function activityIn({ times }: TracedTrip, table: StackTable): ProbeActivity {
  return times
    .filter(({ stack }) => stack.length > 0)
    .map(({ role, activity, stack, samples, timeS }) => ({
      member: role,
      activity: activity === 'waits' ? 'waits' : 'works',
      samples: [table.entryOf(stack, samples, timeS)],
    }))
}
