/** TCP connections cannot be opened while UDP probes succeed. */
import { hasPurpose, MISSED_PINGS, only, spanOf, widened } from '../history/events.ts'
import { PROBE_S_MAX } from '../history/history.ts'
import { usesUdp } from '../products/profile.ts'
import { unansweredConnections } from './inbound.ts'
import type { Rule } from './rule.ts'

/** Refused connections must last this long to indicate a firewall. A short restart also refuses connections. */
const RESTART_S = 20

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
