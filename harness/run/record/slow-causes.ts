/** Adds to a record's slowest cycles why they were slow. */

import type {
  Observations,
  SlowProbe,
} from '../../../analysis/metrics/latency/cause-observations.ts'
import { timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { SEGMENT_NAMES } from '../../../analysis/metrics/latency/segments.ts'
import type { SlowEntry } from '../../../analysis/metrics/latency/slowest-cycles.ts'
import type { StoredStep } from '../../../analysis/records/round-trip-steps.ts'
import type { RunRecord, SlowCycle } from '../../../analysis/records/run-record.ts'
import type { DividedTrip } from '../../../analysis/round-trips/divider.ts'
import { shownSteps } from '../../../analysis/round-trips/shown-steps.ts'
import { whyNotTypical } from '../../../analysis/round-trips/typical.ts'
import { causeOf, causeOfDivided } from '../../../analysis/run/slow-probes/cause-of.ts'
import type { Measurement } from './measurement.ts'
import type { RoundTripLog } from './round-trip-log.ts'
import type { ThreadLog } from './thread-log.ts'

/** The parts of a record that may count as evidence. Its faults are not among them. */
type ObservedRun = Pick<RunRecord, 'rtt' | 'implementation' | 'world' | 'measuredUnder'>

export function withCauses(
  record: RunRecord,
  measurement: Measurement,
  roundTrips?: RoundTripLog,
): SlowCycle[] {
  // Simulated members have no threads.
  if (record.world === 'simulated') return record.slowest
  const observations = observationsOf(record, measurement.threads)
  const entries = measurement.cycles.figures.slowestEntries
  const typical = roundTrips?.typical.recorded
  // A delay is measured against the typical round trip, so one that is not typical would give wrong causes.
  const isTypical = typical && record.rtt && whyNotTypical(typical, record.rtt) === undefined
  const usual = isTypical ? roundTrips?.typical.timesNs : undefined
  // A fault is never evidence for a cause, but it can rule out that a thread which looks asleep is called blocked.
  const mayBeStopped = record.faults.some(({ kind }) => kind === 'pause')
  return record.slowest.map((cycle, index) => {
    const probe = probeOf(entries[index] as SlowEntry, measurement)
    const otherwise = causeOf(probe, observations, timedNouns(record))
    const trip = roundTrips?.tripOf(probe)
    if (trip === undefined || usual === undefined) return { ...cycle, cause: otherwise ?? null }
    const cause = causeOfDivided(probe, { trip, usual, otherwise, mayBeStopped }, observations)
    return { ...cycle, cause: cause ?? null, steps: storedSteps(trip) }
  })
}

function storedSteps(trip: DividedTrip): StoredStep[] {
  return shownSteps(trip).map(({ role, state, fromNs, toNs }) => ({
    role,
    state,
    startS: (fromNs - trip.fromNs) / 1e9,
    durationS: (toNs - fromNs) / 1e9,
  }))
}

export function observationsOf(run: ObservedRun, threads: ThreadLog): Observations {
  const { rtt, implementation, world, measuredUnder } = run
  const { probeTimeoutS } = implementation.settings
  const usualRttS = rtt?.p50 ?? rtt?.rough?.p50
  const parts = rtt?.segments?.parts
  return {
    usualRttNs: usualRttS === undefined ? undefined : usualRttS * 1e9,
    usualSegmentsNs: parts && SEGMENT_NAMES.map((name) => (parts[name].p50 ?? 0) * 1e9),
    probeTimeoutNs: typeof probeTimeoutS === 'number' ? probeTimeoutS * 1e9 : undefined,
    isPathDirect: world === 'local' || measuredUnder.forwarding === 'kernel',
    historyOf: threads.historyOf,
    intervalsOf: threads.intervalsOf,
    throttlingOf: threads.throttlingOf,
  }
}

function probeOf(
  { cycle, durationsS, turnaround }: SlowEntry,
  measurement: Measurement,
): SlowProbe {
  const { agent, target, outcome, sentAtS, answerS } = cycle
  return {
    prober: agent,
    target,
    outcome,
    sentNs: measurement.nanosecondAt(sentAtS),
    answerNs: Number.isNaN(answerS) ? undefined : answerS * 1e9,
    segmentsNs: durationsS?.map((durationS) => durationS * 1e9),
    turnaround,
  }
}
