/**
 * Classifies failures that affect a failure domain (`Place`) or the whole network, treating that scope as if it were
 * one member.
 */

import { runsOf } from '../../statistics/runs-of.ts'
import { byTime, during, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { isFailure } from '../locate/investigation.ts'
import { MEMBERS_MIN, QUIET_S, type Widespread } from '../locate/widespread.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Cause, Draft } from '../model/problem.ts'
import type { Period } from '../periods.ts'

/** Below this share of all probes, scattered failures without a suspicion are normal. */
const RATE_MIN = 0.02
/** Fewer scattered failures than this are normal: a healthy cluster misses a few acks when members start and stop. */
export const SCATTERED_MIN = 10
/** One kind of failure must exceed this share to indicate filtering. Packet loss produces a mix of all kinds. */
const DOMINANT_SHARE = 0.8
/**
 * UDP counts as blocked if more than this share of probes succeeded only over TCP. Loss that heavy would break TCP too.
 */
const UDP_BLOCKED_MIN = 0.5

/**
 * Confirming a fault of a failure domain takes as many reporters as confirming a member's fault, and ten failures per
 * reporter.
 */
const [CERTAIN_REPORTERS_MIN, CERTAIN_FAILURES_MIN] = [3, 30]
/** The most symptoms that light packet loss causes for one member: two failed probes, each reported twice. */
const FAINT_MAX = 4

/**
 * Merges the periods of several members that each have only a few failed probes at about the same time, because one
 * fault is more likely than many.
 */
export function faintPeriods(periods: readonly Period[]): { faint: Event[][]; distinct: Period[] } {
  const isFaint = ({ memberFailures: { symptoms, outages, history }, draft }: Period): boolean =>
    history.hasRoster &&
    history.members.size >= MEMBERS_MIN &&
    outages.length === 0 &&
    symptoms.length <= FAINT_MAX &&
    symptoms.every(isFailure) &&
    ['unreachable', 'packet-loss', 'udp-blocked'].includes(draft?.cause ?? '')
  const startOf = ({ memberFailures }: Period): number => spanOf(memberFailures.symptoms).fromS
  const inOrder = periods.filter(isFaint).sort((a, b) => startOf(a) - startOf(b))
  const waves = runsOf(inOrder, (earlier, later) => startOf(later) <= startOf(earlier) + QUIET_S)
  const multiMemberWaves = waves.filter(
    (wave) => new Set(wave.map(({ memberFailures }) => memberFailures.member)).size > 1,
  )
  const mergedPeriods = new Set(multiMemberWaves.flat())
  return {
    faint: multiMemberWaves.map((wave) =>
      wave.flatMap(({ memberFailures }) => memberFailures.symptoms).sort(byTime),
    ),
    distinct: periods.filter((period) => !mergedPeriods.has(period)),
  }
}

/**
 * Classifies a widespread fault. `isPattern`: the failures are already known not to be random, so no minimum count
 * applies.
 */
export function networkCause(
  fault: Widespread,
  history: History,
  isPattern: boolean,
): Draft | undefined {
  const { place, symptoms } = fault
  const cause = symptoms.length === 0 ? undefined : causeOf(fault, history, isPattern)
  if (cause === undefined) return undefined
  const group = place && [...place.members]
  const reporters = new Set(symptoms.map(({ observer }) => observer))
  const isCertain =
    place !== undefined &&
    reporters.size >= CERTAIN_REPORTERS_MIN &&
    symptoms.length >= CERTAIN_FAILURES_MIN
  return { member: undefined, group, cause, isCertain, symptoms, evidence: symptoms }
}

function causeOf(
  { place, symptoms, linkShare }: Widespread,
  history: History,
  isPattern: boolean,
): Cause | undefined {
  const count = (...signals: Signal[]): number => only(symptoms, ...signals).length
  // Failed relayed probes follow any missed direct ack, whatever its cause, so they do not help to tell causes apart.
  const relayedCount = symptoms.filter(
    ({ traits }) => traits.kind === 'probe' && traits.isRelayed && traits.outcome === 'failed',
  ).length
  const informativeCount = symptoms.length - count('probe:no-direct-ack', 'ping-req') - relayedCount
  const isMostly = (...signals: Signal[]): boolean =>
    count(...signals) > DOMINANT_SHARE * informativeCount
  if (isMostly('stream:connect-timeout')) return 'tcp-blocked'
  if (isMostly('stream:stalled', 'stream:large-lost')) return 'mtu'
  const span = spanOf(symptoms)
  const probes = symptoms.filter(({ traits }) => traits.kind === 'probe').length
  const acked = only(during(history.events, span), 'probe:acked').length
  const loggedRounds = (span.toS - span.fromS) / history.probeIntervalS(symptoms[0] as Event)
  const probesSent =
    linkShare *
    Math.max(probes + acked * history.successWeight, loggedRounds * history.writers.size)
  if (isMostly('probe:tcp-only') && probes > Math.max(FAINT_MAX, UDP_BLOCKED_MIN * probesSent))
    return 'udp-blocked'
  if (probes >= Math.max(SCATTERED_MIN, RATE_MIN * probesSent)) return 'packet-loss'
  if (count('suspicion') === 0 && !isPattern) return undefined
  // Both signs point to loss and not overload: overloaded members would also fail probes from inside their failure
  // domain, and would not answer through a relay or over TCP.
  const isLossy = place !== undefined || count('probe:tcp-only', 'probe:indirect') > 0
  return isPattern && isLossy ? 'packet-loss' : 'unknown'
}
