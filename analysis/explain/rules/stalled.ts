/** The process is alive but paused or too slow. */
import { durationOf, isRestart } from '../history/episodes.ts'
import {
  burstsOf,
  during,
  MISSED_PINGS,
  only,
  peersIn,
  REFUSALS,
  secondsOf,
  widened,
} from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

/** An ack that takes longer than this is slow. It is memberlist's default probe timeout on a LAN. */
const SLOW_S = 0.5
/**
 * A stall needs at least one late ack per this many missed pings. Packet loss produces no late acks, while in a stall a
 * capture matches at least a third of them to their pings.
 */
const MISSES_PER_LATE_ACK_MAX = 3
/** Without a suspicion, one or two late acks are jitter. */
const LATE_ACKS_MIN = 3
/** The minimum number of slow acks or stalled connections. A single one also happens under packet loss. */
const REPEATS_MIN = 2
/**
 * The minimum share of suspicions that coincide with a stalled connection. A stalled process accepts the TCP connection
 * of every probe, whereas under loss about half fail at the handshake.
 */
const PAIRED_SHARE_MIN = 0.75
/** A member refutes, and fails the probe that was in flight, within this time of resuming. */
const RESUME_S = 2
/** Without an outage, it takes this many stalled connections to rule out a short burst of loss. */
const CERTAIN_STALLS_MIN = 10

export const stalled: Rule = {
  cause: 'stalled',
  detect: (investigation) =>
    investigation.unexplainedByObserver('stream:stalled').flatMap(([member, timeouts]) => {
      const evidence = timeouts.filter(
        ({ traits }) => traits.kind === 'stream' && traits.isAfterLateLines,
      )
      return evidence.length === 0
        ? []
        : { member, evidence, variant: 'late-lines', isCertain: false }
    }),
  classify(memberFailures) {
    const { inbound, symptoms, outages, isCorroborated } = memberFailures
    if (outages.some(({ end }) => end !== undefined && isRestart(end))) return undefined
    const expiredWrites = writesAfterPause(memberFailures)
    if (expiredWrites !== undefined) return { isCertain: false, evidence: expiredWrites }
    const missedPings = only(inbound, ...MISSED_PINGS).filter(({ traits }) => !traits.isLogged)
    const lateAcks = only(inbound, 'late-ack', ...MISSED_PINGS).filter(
      ({ value }) => value !== undefined,
    )
    const isSuspected = only(inbound, 'suspicion').length > 0
    if (
      lateAcks.length * MISSES_PER_LATE_ACK_MAX >= missedPings.length &&
      lateAcks.length >= (isSuspected ? 1 : LATE_ACKS_MIN)
    ) {
      return { isCertain: isCorroborated, evidence: lateAcks }
    }
    if (isSuspected && answersSlowly(memberFailures))
      return { isCertain: isCorroborated, evidence: symptoms }
    if (!isSuspected || only(inbound, ...REFUSALS).length > 0) return undefined
    const stalledConnections = only(inbound, 'stream:stalled').length
    // A throttled process occasionally answers a fallback probe first. Under loss that is the usual outcome, so many
    // such answers rule out a stall.
    const rescuedProbes = only(symptoms, 'probe:tcp-only', 'probe:indirect').length
    if (rescuedProbes > Math.max(outages.length, stalledConnections / 2)) return undefined
    const isPaused = acceptsWithoutAnswering(memberFailures) || resumedUnaware(memberFailures)
    const isLasting = outages.length > 0 || stalledConnections >= CERTAIN_STALLS_MIN
    return isPaused ? { isCertain: isCorroborated && isLasting, evidence: inbound } : undefined
  },
}

/**
 * Returns writes to several peers that timed out at the same moment, around a suspicion of the writer. A packet fits in
 * the socket's buffer, so it times out only if its deadline passed while the process was not running.
 */
function writesAfterPause({ member, symptoms }: MemberFailures): Event[] | undefined {
  const writes = symptoms.filter(
    ({ observer, traits }) => observer === member && traits.kind === 'stream' && traits.isWrite,
  )
  const isSuspected = symptoms.some(
    ({ subject, signal }) => subject === member && signal === 'suspicion',
  )
  return burstsOf(writes, RESUME_S).find(
    (burst) =>
      secondsOf(burst) <= RESUME_S &&
      peersIn(burst, member).size >= REPEATS_MIN + (isSuspected ? 0 : 1),
  )
}

/** Whether most acks are slow. They were accepted only because Lifeguard had extended the timeouts. */
function answersSlowly({ probes }: MemberFailures): boolean {
  const answered = probes.filter(
    ({ signal }) => signal === 'probe:acked' || signal === 'probe:indirect',
  )
  const slowCount = answered.filter(({ value = 0 }) => value > SLOW_S).length
  return slowCount >= REPEATS_MIN && slowCount * 2 > answered.length
}

/**
 * Whether connections open but get no reply. This indicates a paused process, because the kernel still completes its
 * TCP handshakes.
 */
function acceptsWithoutAnswering({ inbound, outages }: MemberFailures): boolean {
  const stalls = only(inbound, 'stream:stalled')
  const probes = only(inbound, 'probe:no-direct-ack').length
  const suspicions = inbound.filter(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  const timeouts = only(inbound, 'stream:connect-timeout').length
  if (outages.length === 0 && stalls.length < REPEATS_MIN) return false
  if (outages.length === 0 && suspicions.length > 0) {
    const suspicionsWithStall = suspicions.filter(({ observer, atS }) =>
      during(stalls, widened({ fromS: atS, toS: atS }, RESUME_S)).some(
        (one) => one.observer === observer,
      ),
    )
    if (suspicionsWithStall.length < PAIRED_SHARE_MIN * suspicions.length) return false
  }
  return stalls.length > timeouts && stalls.length * 2 >= (suspicions.length || probes)
}

/**
 * Whether the same process resumed without having seen any failure. If it had been cut off, its own probes would have
 * failed.
 */
function resumedUnaware({ member, history, outages, outbound }: MemberFailures): boolean {
  return (
    outages.length > 0 &&
    outages.every((outage) => {
      const { end } = outage
      if (end === undefined) return false
      const around = history.by(member, widened({ fromS: end.atS, toS: end.atS }, RESUME_S))
      const hasLogged = only(around, 'refutation').some(({ traits }) => traits.isLogged)
      const { fromS, toS } = durationOf(outage)
      const isIdle = during(outbound, { fromS, toS: toS - RESUME_S }).length === 0
      return isIdle && (hasLogged || history.hasAllProbes)
    })
  )
}
