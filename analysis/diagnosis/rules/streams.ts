/** The rules for TCP connections that fail while probes succeed. */
import { hasPurpose, MISSED_PINGS, only, spanOf, widened } from '../history/events.ts'
import { PROBE_S_MAX } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import { unansweredConnections } from './inbound.ts'
import type { Rule } from './rule.ts'

/** Refused connections must last this long to indicate a firewall. A short restart also refuses connections. */
const RESTART_S = 20

/** TCP connections cannot be opened while UDP probes succeed. */
export const tcpBlocked: Rule = {
  cause: 'tcp-blocked',
  classify(memberFailures) {
    const { member, history, symptoms, outages, isCorroborated } = memberFailures
    if (!usesUdp(history.profile)) return unansweredConnections(memberFailures)
    if (outages.length > 0) return undefined
    const evidence = only(symptoms, 'stream:connect-timeout', 'stream:no-route', 'stream:refused')
      // A fallback ping is sent only after UDP has failed.
      .filter((event) => !hasPurpose(event, 'ping'))
    if (evidence.length <= only(symptoms, ...MISSED_PINGS).length) return undefined
    if (only(symptoms, 'suspicion', 'port-closed').length > 0) return undefined
    const { fromS, toS } = spanOf(evidence)
    const isBrief = toS - fromS < RESTART_S
    if (isBrief && evidence.every(({ signal }) => signal === 'stream:refused')) return undefined
    const acks = only(history.of(member, widened({ fromS, toS }, PROBE_S_MAX)), 'probe:acked')
    const joins = only(history.of(member), 'membership:alive')
    const isAlive =
      acks.length > 0 ||
      // Members sync only with peers that pass their probes.
      evidence.some((event) => hasPurpose(event, 'sync')) ||
      joins.some(({ observer, subject }) => observer !== subject)
    return isAlive ? { isCertain: isCorroborated && !isBrief, evidence } : undefined
  },
}

/**
 * The highest probe miss rate that an MTU problem explains. Pings that carry many membership updates are large and fail
 * too.
 */
const MISS_RATE_MAX = 0.15
/** Up to this many hanging connections from a non-member may be a health check or a port scan. */
const STRAY_MAX = 2
/** A longer log would show more hanging connections, if they were a member's state syncs. */
const EXCERPT_S = 300

/** Small packets pass and large ones do not: probes and handshakes succeed, and state syncs stall. */
export const mtu: Rule = {
  cause: 'mtu',
  classify({ member, history, symptoms, outages, missRate = 0, isCorroborated }) {
    if (outages.length > 0) return undefined
    const largeLosses = only(symptoms, 'stream:large-lost')
    const missedCount = only(symptoms, 'suspicion', ...MISSED_PINGS).length
    if (
      largeLosses.length > 0 &&
      (missRate <= MISS_RATE_MAX || missedCount <= largeLosses.length)
    ) {
      return { isCertain: isCorroborated && largeLosses.length > 1, evidence: largeLosses }
    }
    const evidence = only(symptoms, 'stream:stalled', 'stream:closed').filter((event) => {
      if (event.signal === 'stream:closed')
        return event.traits.isLogged && hasPurpose(event, 'sync')
      return !hasPurpose(event, 'ping') && !hasPurpose(event, 'packet')
    })
    const isExcerpt = history.span.toS - history.span.fromS <= EXCERPT_S
    // memberlist syncs only with members, and a log without a roster does not name them all.
    const mayBeMember = (event: Event): boolean =>
      event.traits.isLogged &&
      !history.hasRoster &&
      (hasPurpose(event, 'sync') || (isExcerpt && hasPurpose(event, 'inbound')))
    const isStray =
      evidence.length <= STRAY_MAX && !history.members.has(member) && !evidence.some(mayBeMember)
    const otherFailureCount = missedCount + only(symptoms, 'stream:connect-timeout').length
    return evidence.length > otherFailureCount && !isStray
      ? { isCertain: false, evidence }
      : undefined
  },
}
