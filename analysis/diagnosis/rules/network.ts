/** Classifies failures that belong to a place or to the whole network, treating that scope as if it were one member. */
import { byTime, during, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { isFailure } from '../locate/investigation.ts'
import { MEMBERS_MIN, QUIET_S, type Widespread } from '../locate/widespread.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Cause, Draft } from '../model/finding.ts'
import type { Period } from '../periods.ts'

/** Below this share of all probes, scattered failures without a suspicion are normal. */
const RATE_MIN = 0.02
/** A healthy cluster misses a few acks when members start and stop. */
export const SCATTERED_MIN = 10
/** Loss produces every kind of failure, and a filter nearly only one. */
const DOMINANT_SHARE = 0.8
/** If half of the probes needed TCP because of loss, TCP would fail too. */
const UDP_BLOCKED_MIN = 0.5

/** A fault of a place is confirmed by as many reporters as a member's fault, with ten failures per reporter. */
const [CERTAIN_REPORTERS_MIN, CERTAIN_FAILURES_MIN] = [3, 30]
/** Light loss gives any one member at most two failed probes, each reported twice. */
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
  const waves: Period[][] = []
  const startOf = ({ memberFailures }: Period): number => spanOf(memberFailures.symptoms).fromS
  let untilS = Number.NEGATIVE_INFINITY
  for (const period of periods.filter(isFaint).sort((a, b) => startOf(a) - startOf(b))) {
    if (startOf(period) > untilS) waves.push([])
    waves.at(-1)?.push(period)
    untilS = startOf(period) + QUIET_S
  }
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

/** `isPattern`: the failures are known to be more than chance, so their number need not prove it. */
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
  // These follow from any missed direct ack, whatever its cause.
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
  // Overloaded members would fail within their place too, and neither a relay nor TCP would get through.
  const isLossy = place !== undefined || count('probe:tcp-only', 'probe:indirect') > 0
  return isPattern && isLossy ? 'packet-loss' : 'unknown'
}
