/**
 * The round trips of `flamegraph`. They are recorded after the profile, which tracing the waits would distort. A failure costs only
 * this part.
 */

import { median } from 'simple-statistics'
import { plural } from '../../../analysis/formatting/format.ts'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import { reportTrips } from '../../../analysis/profiles/round-trips/report-trips.ts'
import type { ProfileReport } from '../../../analysis/records/profile-report.ts'
import { type RoundTrip, roundTripOfLeg } from '../../../analysis/round-trips/legs.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { type CaptureObserver, withProgress } from '../../capture/capture-progress.ts'
import type { Capturing } from '../../capture/record-capture.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { messageOf } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { canRecordSwitches } from '../../machine/switches/switch-recorder.ts'
import type { Backend } from '../backend.ts'
import { timedProfilerFor } from '../backends.ts'
import { endingLoad } from '../late-reading.ts'
import type { ProfileLoad } from '../profile-load.ts'
import { startTripTracing, type TracingOptions } from './trip-tracing.ts'

export type ProfiledTrips = Pick<ProfileReport, 'roundTrips' | 'undivided'> & {
  readonly profiles?: readonly Profile[]
}

export type TripsOptions = Pick<TracingOptions, 'withOwners' | 'signal'> & {
  readonly backend: Backend
  readonly load: ProfileLoad
  /** The profile's own duration, which is never exceeded. */
  readonly durationMs: number
}

/** A delay in 2 % of this many shows about ten times. */
const TRIPS_WANTED = 500
/** With fewer, no function could be ranked, so nothing is recorded. */
const TRIPS_MIN = 20
const TRIPS_MAX = 3000
const DURATION_MS = { min: 2000, max: 10_000 }
/** A wall-clock sampler also interrupts idle members, so they share its rate. */
const FREQUENCY_HZ = 9973
const WALL_HZ_MAX = 4999

/** Empty for a process that we did not start, in a scenario and among scripted peers. */
export async function profileTrips(
  capture: Capturing,
  options: TripsOptions,
  observer: CaptureObserver,
): Promise<ProfiledTrips> {
  const { members, peers, faults } = options.load.profiledTarget
  const isSteady = members !== undefined && !peers && !faults?.hasScenario
  if (!isSteady || !options.backend.attaches || !canRecordSwitches()) return {}
  try {
    return await traceTrips(capture, options, observer)
  } catch (error) {
    return options.signal.aborted ? {} : { undivided: { reason: messageOf(error), advice: null } }
  }
}

async function traceTrips(
  capture: Capturing,
  options: TripsOptions,
  observer: CaptureObserver,
): Promise<ProfiledTrips> {
  const { backend, load } = options
  const target = load.profiledTarget
  const profiledPids = load.pids.flat()
  const members = load.members.filter(({ pid }) => profiledPids.includes(pid))
  const addresses = new Set(members.map(({ address }) => address))
  const untraced = tripsIn(capture.window, load, addresses)
  const perMs = (1e6 * untraced.length) / lengthOf(capture.window)
  // py-spy's rate is too low to catch every delay.
  const leastMs = backend.name === 'py-spy' ? DURATION_MS.max : DURATION_MS.min
  const wantedMs = Math.max(leastMs, 1000 * Math.ceil(TRIPS_WANTED / perMs / 1000))
  const durationMs = Math.min(wantedMs, DURATION_MS.max, options.durationMs)
  if (perMs * durationMs < TRIPS_MIN) {
    const reason = `${plural(untraced.length, 'ping')} had a recognized ack, which is too few`
    return { undivided: { reason, advice: null } }
  }

  const frequencyHz = backend.samplesWallClock
    ? Math.min(WALL_HZ_MAX, FREQUENCY_HZ / members.length)
    : FREQUENCY_HZ
  const timed = timedProfilerFor(backend)
  const profiler: TracingOptions['profiler'] = {
    watch: async (...args) => endingLoad(await timed.watch(...args), () => load.end()),
  }
  // These profilers see no system calls. The built-in agent's have frames of their own.
  const watchesCalls = ['py-spy', 'inspector'].includes(backend.name) && !target.program?.isOurs
  const answering = watchesCalls ? members.map(({ pid }) => pid) : undefined
  await using tracing = await withProgress('attaching', observer, () =>
    startTripTracing(target, { ...options, members, profiler, frequencyHz, answering }),
  )
  if (tracing.undivided !== undefined) return { undivided: tracing.undivided }
  const fromNs = nowNs()
  load.replay?.resume()
  await capture.waitPhase('tracing round trips', durationMs, target)
  load.replay?.pause()
  options.signal.throwIfAborted()
  const window = { fromNs, toNs: nowNs() }
  const traced = await withProgress('processing the round trips', observer, async () => {
    await target.probes?.flush()
    return await tracing.stop(tripsIn(window, load, addresses).slice(-TRIPS_MAX))
  })
  const reported = reportTrips(traced)
  if (reported === undefined) throw new Error('their context switches were lost')
  const untracedMedianS = median(untraced.map(lengthOf)) / 1e9
  return { roundTrips: { ...reported.report, untracedMedianS }, profiles: reported.profiles }
}

/** The round trips that profiled members answered. They keep the prober's legs only if every prober is profiled too. */
function tripsIn(
  window: TimeWindow,
  load: ProfileLoad,
  profiled: ReadonlySet<string>,
): RoundTrip[] {
  const probes = (load.profiledTarget.probes?.roundTrips(window) ?? []).filter(({ isCut }) => isCut)
  const legs = probes.flatMap((trip) => trip.legs)
  if (load.replay === undefined && legs.every(({ member }) => profiled.has(member))) return probes
  const replayed = (load.replay?.roundTrips(window) ?? []).map(({ target, sentNs, replyNs }) => {
    return { role: 'peer', member: target, fromNs: sentNs, toNs: replyNs } as const
  })
  return [...legs, ...replayed]
    .filter(({ role, member }) => role === 'peer' && profiled.has(member))
    .map(roundTripOfLeg)
}
