/** The process is alive but paused or too slow. */
import { durationOf, isRestart } from '../history/episodes.ts'
import { during, MISSED_PINGS, only, REFUSALS, widened } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Rule } from './rule.ts'

/** memberlist's default probe timeout on a LAN. */
const SLOW_S = 0.5
/** A lost ack is never late. A capture links only some late acks to their pings, but at least a third. */
const MISSES_PER_LATE_ACK_MAX = 3
/** Without a suspicion, one or two late acks are jitter. */
const LATE_ACKS_MIN = 3
/** One slow ack or stalled connection also happens under packet loss. */
const REPEATS_MIN = 2
/** Every probe of a stalled process gets a connection. Under loss, about half fail at the handshake. */
const PAIRED_SHARE_MIN = 0.75
/** A member refutes, and fails the probe that was in flight, within this time of resuming. */
const RESUME_S = 2
/** Without an outage, it takes this many stalled connections to rule out a short burst of loss. */
const CERTAIN_STALLS_MIN = 10

export const stalled: Rule = {
  cause: 'stalled',
  classify(memberFailures) {
    const { inbound, symptoms, outages, isCorroborated } = memberFailures
    if (outages.some(({ end }) => end !== undefined && isRestart(end))) return undefined
    const missed = only(inbound, ...MISSED_PINGS).filter(({ traits }) => !traits.isLogged)
    const late = only(inbound, 'late-ack', ...MISSED_PINGS).filter(
      ({ value }) => value !== undefined,
    )
    const isSuspected = only(inbound, 'suspicion').length > 0
    if (
      late.length * MISSES_PER_LATE_ACK_MAX >= missed.length &&
      late.length >= (isSuspected ? 1 : LATE_ACKS_MIN)
    ) {
      return { isCertain: isCorroborated, evidence: late }
    }
    if (isSuspected && answersSlowly(memberFailures))
      return { isCertain: isCorroborated, evidence: symptoms }
    if (!isSuspected || only(inbound, ...REFUSALS).length > 0) return undefined
    const accepted = only(inbound, 'stream:stalled').length
    // A throttled process answers when it runs, over TCP first now and then. Under loss that is the usual outcome.
    const detours = only(symptoms, 'probe:tcp-only', 'probe:indirect').length
    if (detours > Math.max(outages.length, accepted / 2)) return undefined
    const isPaused = acceptsWithoutAnswering(memberFailures) || resumedUnaware(memberFailures)
    return isPaused
      ? {
          isCertain: isCorroborated && (outages.length > 0 || accepted >= CERTAIN_STALLS_MIN),
          evidence: inbound,
        }
      : undefined
  },
}

/** The acks that do arrive are slow, and count only because Lifeguard has stretched the timeouts. */
function answersSlowly({ probes }: MemberFailures): boolean {
  const answered = probes.filter(
    ({ signal }) => signal === 'probe:acked' || signal === 'probe:indirect',
  )
  const slow = answered.filter(({ value = 0 }) => value > SLOW_S).length
  return slow >= REPEATS_MIN && slow * 2 > answered.length
}

/** The kernel completes TCP handshakes for a process that does not run. */
function acceptsWithoutAnswering({ inbound, outages }: MemberFailures): boolean {
  const accepted = only(inbound, 'stream:stalled').length
  const probes = only(inbound, 'probe:no-direct-ack').length
  const suspicions = inbound.filter(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  const timeouts = only(inbound, 'stream:connect-timeout').length
  if (outages.length === 0 && accepted < REPEATS_MIN) return false
  if (outages.length === 0 && suspicions.length > 0) {
    const stalls = only(inbound, 'stream:stalled')
    const paired = suspicions.filter(({ observer, atS }) =>
      during(stalls, widened({ fromS: atS, toS: atS }, RESUME_S)).some(
        (one) => one.observer === observer,
      ),
    )
    if (paired.length < PAIRED_SHARE_MIN * suspicions.length) return false
  }
  return accepted > timeouts && accepted * 2 >= (suspicions.length || probes)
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
      const around = history.of(member, widened({ fromS: end.atS, toS: end.atS }, RESUME_S))
      const hasLogged = only(around, 'refutation').some(
        ({ observer, traits }) => observer === member && traits.isLogged,
      )
      const { fromS, toS } = durationOf(outage)
      const isIdle = during(outbound, { fromS, toS: toS - RESUME_S }).length === 0
      return isIdle && (hasLogged || history.hasAllProbes)
    })
  )
}
