/** Small packets pass and large ones do not: probes and handshakes succeed, and state syncs stall. */
import { hasPurpose, MISSED_PINGS, only } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

/**
 * The highest probe miss rate that an MTU problem explains. Pings that carry many membership updates are large and fail
 * too.
 */
const MISS_RATE_MAX = 0.15
/** Up to this many hanging connections from a non-member may be a health check or a port scan. */
const STRAY_MAX = 2
/** A longer log would show more hanging connections, if they were a member's state syncs. */
const EXCERPT_S = 300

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
