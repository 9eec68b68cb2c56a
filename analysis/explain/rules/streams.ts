/** The rules for TCP connections that get no answer or stall, while the member runs. */
import {
  burstsOf,
  byTime,
  during,
  hasPurpose,
  MISSED_PINGS,
  only,
  spanOf,
  widened,
} from '../history/events.ts'
import { PROBE_S_MAX } from '../history/history.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Conclusion } from '../model/problem.ts'
import { usesUdp } from '../products/profile.ts'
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
    // With leaves and suspicions cut off, a refusal may be a restart, and a timeout or two may be packet loss.
    const unanswered = evidence.filter(({ signal }) => signal !== 'stream:refused')
    const isFromTruncated =
      history.hasTruncatedPackets && !evidence.some(({ traits }) => traits.isLogged)
    if (isFromTruncated && unanswered.length < TIMEOUTS_MIN) return undefined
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

/**
 * The minimum number of connect timeouts. At 30 % loss about half of all SYNs or their replies are lost, so two prove
 * little.
 */
const TIMEOUTS_MIN = 3
/** If every probe fails, some peer reports one at least this often. */
const ROUND_S = 30

/** Evidence shared by several rules: a member is running, but no connection to it is answered. */
export function unansweredConnections(memberFailures: MemberFailures): Conclusion | undefined {
  const { member, history, inbound, outbound, isCorroborated } = memberFailures
  const timeouts = only(inbound, 'stream:connect-timeout')
  if (refutesUnreached(memberFailures))
    return { variant: 'inbound', isCertain: false, evidence: inbound }
  if (timeouts.length < TIMEOUTS_MIN || only(inbound, 'suspicion', 'probe:failed').length === 0)
    return undefined
  // If the member's own connections time out too, it is cut off in both directions.
  if (only(outbound, 'stream:connect-timeout').length * TIMEOUTS_MIN > timeouts.length)
    return undefined
  if (hasBeenReplaced(memberFailures)) return undefined
  const span = spanOf(timeouts)
  const concurrentEvents = history.of(member, span)
  const answers: Signal[] = ['probe:acked', 'probe:indirect', 'probe:tcp-only', 'stream:ok']
  if (only(history.about(member, span), ...answers).length > 0) return undefined
  const signsOfLife = concurrentEvents.filter(
    ({ signal, observer, subject }) =>
      (observer === member && ['refutation', 'stream:ok'].includes(signal)) ||
      (subject === member && signal === 'membership:alive'),
  )
  if (signsOfLife.length + during(outbound, span).length === 0) return undefined
  return { variant: 'inbound', isCertain: isCorroborated, evidence: [...inbound].sort(byTime) }
}

/**
 * Whether the member keeps refuting, while every probe of it fails over both UDP and TCP. memberlist does not log a
 * fallback ping that cannot connect, so each logged suspicion without another result stands for one. Loss would let
 * some of them through, and a stalled process would accept them.
 */
function refutesUnreached(memberFailures: MemberFailures): boolean {
  const { inbound, outbound, symptoms, outages, history, member } = memberFailures
  const unanswered = only(inbound, 'stream:connect-timeout', 'stream:no-route')
  const suspicions = inbound.filter(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  const refutations = history
    .by(member, spanOf(suspicions))
    .filter(({ traits }) => traits.kind === 'refutation')
  return (
    unanswered.length > 0 &&
    unanswered.length < TIMEOUTS_MIN &&
    outages.length === 0 &&
    burstsOf(suspicions, ROUND_S).some(({ length }) => length >= 2 * TIMEOUTS_MIN) &&
    refutations.length >= TIMEOUTS_MIN &&
    only(symptoms, 'stream:stalled', 'stream:refused').length === 0 &&
    only(inbound, 'probe:tcp-only').length + only(outbound, 'stream:connect-timeout').length === 0
  )
}

/**
 * Whether peers suspect only the member's earlier processes. Any signs of life then come from a new pod at another
 * address.
 */
function hasBeenReplaced({ member, history, inbound }: MemberFailures): boolean {
  if (!history.profile.hasRandomSuffix) return false
  const nameIn = (event: Event): string => history.original(event).subject
  const latestName = only(history.of(member), 'self').map(nameIn).findLast(Boolean)
  const suspectedNames = only(inbound, 'suspicion').map(nameIn)
  return (
    latestName !== undefined && suspectedNames.length > 0 && !suspectedNames.includes(latestName)
  )
}
