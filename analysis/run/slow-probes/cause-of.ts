/**
 * Says why a probe was slow, from the best observations that there are: the members' reports of their own stalls, then
 * their context switches, then packet times and /proc. A wrong cause is worse than none, so
 * the answer is `unknown` whenever two causes fit.
 */

import { formatDuration } from '../../formatting/format.ts'
import {
  lengthOf,
  type Observations,
  type Period,
  type SlowProbe,
  STALL_NS_MIN,
  unknownCause,
} from '../../metrics/latency/cause-observations.ts'
import { type TimedNouns, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { SlowCause } from '../../records/slow-cause.ts'
import type { DividedTrip } from '../../round-trips/divider.ts'
import { delayWorthExplainingNs, type TripTimes } from '../../round-trips/typical.ts'
import { causeInProcesses, type SampledMember, seenStopped } from './process-causes.ts'
import { causeInSteps } from './step-causes.ts'
import { causeInSegments, causeOfMissingAck } from './thread-causes.ts'
import { withSharedThrottling, withThrottling } from './throttling.ts'

/** An excess over the median of this size is worth explaining on any path. */
const OUTLIER_NS_MIN = 4e6

/** Undefined if the probe was delayed by less than `STALL_NS_MIN`. */
export function causeOf(
  probe: SlowProbe,
  observations: Observations,
  nouns = timedNouns(),
): SlowCause | undefined {
  const { outcome, sentNs, answerNs, segmentsNs } = probe
  if (outcome !== 'acked' || answerNs === undefined)
    return causeWithoutAck(probe, observations, nouns)
  // An outlier's question is why it was slower than the others. If all are about as slow, it is where the time went.
  const excessNs = answerNs - (observations.usualRttNs ?? 0)
  const isOutlier = excessNs >= Math.min(OUTLIER_NS_MIN, answerNs / 2)
  const delayNs = isOutlier ? excessNs : answerNs
  const isAllSlow = answerNs >= 2 * STALL_NS_MIN
  if (isOutlier ? delayNs < STALL_NS_MIN : !isAllSlow) return undefined

  const baselineNs = (isOutlier && observations.usualSegmentsNs) || []
  const roundTrip = { fromNs: sentNs, toNs: sentNs + answerNs }
  const cause =
    (segmentsNs && causeInSegments(probe, segmentsNs, baselineNs, observations)) ??
    causeFromOutside(probe, roundTrip, delayNs, observations, nouns)
  return checkedForQuota(cause, probe, delayNs, observations)
}

const UNBROKEN_SHARE = 0.75

/** What is known about a probe whose round trip was divided. */
type Division = {
  readonly trip: DividedTrip
  readonly usual: TripTimes
  /** The result of `causeOf`. */
  readonly otherwise: SlowCause | undefined
  /** A process that a signal has stopped looks asleep. */
  readonly mayBeStopped: boolean
}

/** Context switches can explain shorter delays than `causeOf`, but such a delay is not worth an `unknown`. */
export function causeOfDivided(
  probe: SlowProbe,
  { trip, usual, otherwise, mayBeStopped }: Division,
  observations: Observations,
): SlowCause | undefined {
  const excessNs = lengthOf(trip) - (observations.usualRttNs ?? usual.rtt)
  // Timers wake all threads too, but a stopped process does not run in between.
  const isUnbroken = trip.steps.some((step) => lengthOf(step) >= UNBROKEN_SHARE * lengthOf(trip))
  if (otherwise?.kind === 'pause' && (mayBeStopped || isUnbroken)) return otherwise
  if (otherwise?.kind === 'gc') return otherwise
  const isOutlier = excessNs >= Math.min(OUTLIER_NS_MIN, delayWorthExplainingNs(usual.rtt))
  // If all are about as slow, the typical round trip says where the time went.
  if (!isOutlier) return otherwise?.kind === 'unknown' ? undefined : otherwise
  const cause = causeInSteps(trip, usual, excessNs)
  if (cause.kind === 'unknown' && otherwise?.kind !== 'unknown') return otherwise
  if (mayBeStopped && (cause.kind === 'blocked' || cause.observed === 'slow-wake-up'))
    return otherwise
  return checkedForQuota(cause, probe, excessNs, observations)
}

function checkedForQuota(
  cause: SlowCause,
  probe: SlowProbe,
  delayNs: number,
  observations: Observations,
): SlowCause {
  const roundTrip = { fromNs: probe.sentNs, toNs: probe.sentNs + (probe.answerNs ?? 0) }
  const checked = isShared(cause)
    ? withSharedThrottling(cause, probe, roundTrip, delayNs, observations)
    : withThrottling(cause, roundTrip, delayNs, observations)
  return { ...checked, delayS: delayNs / 1e9 }
}

function isShared({ kind, member }: SlowCause): boolean {
  return member === null && kind !== 'network' && kind !== 'unknown'
}

function causeWithoutAck(
  probe: SlowProbe,
  observations: Observations,
  nouns: TimedNouns,
): SlowCause {
  const { target, sentNs, answerNs } = probe
  const timeoutNs = observations.probeTimeoutNs ?? answerNs
  if (timeoutNs === undefined) return unknownCause('no ack arrived')
  const timeout = { fromNs: sentNs, toNs: sentNs + Math.min(timeoutNs, answerNs ?? timeoutNs) }
  const sampled = sample(target, timeout, observations)
  const cause =
    causeOfMissingAck(probe, timeout, observations) ??
    (sampled && seenStopped(sampled, timeout, nouns)) ??
    unknownCause('no direct ack arrived; the target may have been down or unreachable')
  const delayNs = lengthOf(timeout)
  return { ...withThrottling(cause, timeout, delayNs, observations), delayS: delayNs / 1e9 }
}

function causeFromOutside(
  { prober, target, turnaround }: SlowProbe,
  roundTrip: Period,
  delayNs: number,
  observations: Observations,
  nouns: TimedNouns,
): SlowCause {
  if (turnaround === undefined) {
    const members = [prober, target].flatMap((one) => sample(one, roundTrip, observations) ?? [])
    if (members.length < 2) return unknownCause('the members were not observed during the delay')
    return causeInProcesses(members, roundTrip, delayNs, observations.isPathDirect, nouns)
  }
  // The usual part of the RTT may lie on either side, so it is taken from each in turn.
  const usualNs = lengthOf(roundTrip) - delayNs
  const transitNs = lengthOf(roundTrip) - lengthOf(turnaround)
  const [transit, answer] = [transitNs, lengthOf(turnaround)].map((ns) => formatDuration(ns / 1e9))
  const times = `the packets were in transit for ${transit}, and ${target} answered in ${answer}`
  if (transitNs - usualNs > delayNs / 2) return { kind: 'network', member: null, evidence: times }
  const targetDelayNs = lengthOf(turnaround) - usualNs
  const sampled = sample(target, turnaround, observations)
  if (targetDelayNs <= delayNs / 2) return unknownCause(times)
  if (sampled === undefined) return unknownCause(times, target)
  return causeInProcesses([sampled], turnaround, targetDelayNs, true, nouns)
}

function sample(
  member: string,
  period: Period,
  observations: Observations,
): SampledMember | undefined {
  const intervals = observations.intervalsOf(member, period)
  return intervals && { member, intervals }
}
