/** The round trips of `flamegraph`. They are traced after the profile, which recording waits would distort. A failure costs only this part. */
import { median } from 'simple-statistics'
import { plural } from '../../../analysis/formatting/format.ts'
import { lengthOf } from '../../../analysis/metrics/latency/cause-observations.ts'
import { reportTrips } from '../../../analysis/profiles/round-trips/report-trips.ts'
import type { ProfileReport } from '../../../analysis/records/profile-report.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { type CaptureObserver, withProgress } from '../../capture/capture-progress.ts'
import type { Capturing } from '../../capture/record-capture.ts'
import type { TimeWindow } from '../../cluster/packets/probe-log.ts'
import { messageOf } from '../../machine/errors.ts'
import { canRecordSwitches } from '../../machine/switches/switch-recorder.ts'
import type { Backend } from '../backend.ts'
import type { ProfileLoad } from '../profile-load.ts'
import { allTripsIn, type TraceOptions, traceRoundTrips } from './tracer.ts'

export type ProfiledTrips = Pick<ProfileReport, 'roundTrips' | 'undivided'> & {
  readonly profiles?: readonly Profile[]
}

export type TripsOptions = Pick<TraceOptions, 'withOwners' | 'signal'> & {
  readonly backend: Backend
  readonly load: ProfileLoad
  /** The profile's own duration, which is never exceeded. */
  readonly durationMs: number
}

/** A delay in 2 % of the wanted ones shows about ten times. With fewer than the minimum, no function could be ranked. */
const TRIPS = { min: 20, wanted: 500 }
const DURATION_MS = { min: 2000, replay: 3000, max: 10_000 }

/** Empty for a process that we did not start, in a scenario and among scripted peers. */
export async function profileTrips(
  capture: Capturing,
  options: TripsOptions,
  observer: CaptureObserver,
): Promise<ProfiledTrips> {
  const { backend, load, signal, durationMs: limitMs } = options
  const target = load.profiledTarget
  const { probes, program, cluster } = target
  const isSteady = target.members !== undefined && !target.peers && !target.faults?.hasScenario
  if (!isSteady || !backend.attaches || !canRecordSwitches()) return {}
  // The capture already has a finding about the missing right.
  if (cluster?.loopback === 'uncaptured' && !program?.isOurs) return {}
  const members = load.members.filter(({ pid }) => load.pids.flat().includes(pid))
  const tripsIn = async (window: TimeWindow) => {
    await probes?.flush()
    return (probes?.roundTrips(window) ?? []).filter((one) => one.isCut)
  }
  const whole = { members, tripsIn, replay: load.replay }
  const answersNs = (await allTripsIn(whole, capture.window))
    .flatMap(({ legs }) => legs)
    .filter(({ role, member }) => role === 'peer' && members.some((one) => one.address === member))
    .map(lengthOf)
  const perMs = (1e6 * answersNs.length) / lengthOf(capture.window)
  // py-spy's rate is too low to catch every delay.
  const leastMs = backend.name === 'py-spy' ? DURATION_MS.max : DURATION_MS.min
  const wantedMs = load.replay ? DURATION_MS.replay : 1000 * Math.ceil(TRIPS.wanted / perMs / 1000)
  const durationMs = Math.min(Math.max(leastMs, wantedMs), DURATION_MS.max, limitMs)
  const failed = (reason: string): ProfiledTrips => ({ undivided: { reason, advice: null } })
  if (perMs * durationMs < TRIPS.min)
    return failed(`${plural(answersNs.length, 'ping')} had a recognized ack, which is too few`)

  // One member can be watched more closely than many.
  const traced = load.replay?.narrowTo(members) ?? members
  const tracing = { ...options, program, durationMs, onSampled: () => load.end() }
  const trace = () => traceRoundTrips([{ ...whole, members: traced }], tracing)
  try {
    const { clusters, undivided } = await withProgress('tracing round trips', observer, trace)
    if (undivided !== undefined) return { undivided }
    const reported = reportTrips(clusters[0]?.trips ?? [])
    if (reported === undefined) return failed('their context switches were lost')
    const untracedMedianS = median(answersNs) / 1e9
    return { roundTrips: { ...reported.report, untracedMedianS }, profiles: reported.profiles }
  } catch (error) {
    return signal.aborted ? {} : failed(messageOf(error))
  }
}
