/** The rules for failures whose cause the evidence does not show. */
import {
  burstsOf,
  hasPurpose,
  only,
  SAME_SECOND_S,
  secondsOf,
  spanOf,
  widened,
} from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import { usesUdp } from '../products/profile.ts'
import type { Rule } from './rule.ts'

/** Fewer failed attempts to connect are normal while a peer starts or restarts. */
const ATTEMPTS_MIN = 3
/** Members gossip to a departed peer for this long (memberlist's GossipToTheDeadTime). */
const GOSSIP_TO_DEAD_S = 30
/** A running member refutes a suspicion before the shortest suspicion timeout ends. */
const REFUTATION_S = 5

/** Input that spans at most this time is an excerpt. A longer log would show that a single failure did not recur. */
const EXCERPT_S = 10

/** A member is silent, and the evidence does not show whether it is down, stalled or cut off. */
export const unreachable: Rule = {
  cause: 'unreachable',
  detectLast(investigation, drafts) {
    const checks = investigation.unexplained('ring:unanswered')
    investigation.explain(checks)
    if (drafts.length > 0) return []
    return [...Map.groupBy(checks, ({ subject }) => subject)].map(([member, evidence]) => ({
      member,
      evidence,
      variant: 'ring-address',
      isCertain: false,
    }))
  },
  classify(memberFailures) {
    const { member, history, symptoms: evidence, inbound, outbound, outages } = memberFailures
    if (isHungUpOn(memberFailures)) return undefined
    if (outages.length > 0) {
      const variant = hasFallenSilent(memberFailures) ? 'silent' : undefined
      return { variant, isCertain: memberFailures.isCorroborated, evidence }
    }
    const tcpOnlyAcks = only(memberFailures.symptoms, 'probe:tcp-only')
    if (!usesUdp(history.profile) && tcpOnlyAcks.length > (isLogExcerpt(memberFailures) ? 0 : 1))
      return { variant: 'slow-probes', isCertain: false, evidence: tcpOnlyAcks }
    const isSuspected =
      only(evidence, 'suspicion', 'degraded', 'membership:dead', 'membership:gone').length > 0
    if (!isSuspected && !keepsFailing(memberFailures)) return undefined
    if (outbound.length > inbound.length) return { variant: 'outbound', isCertain: false, evidence }
    const hasAnswered = history
      .by(member, widened(spanOf(evidence), REFUTATION_S))
      .some(({ signal }) => signal === 'refutation')
    const variant = hasAnswered ? 'intermittent' : undefined
    return { variant, isCertain: isSuspected && memberFailures.isCorroborated, evidence }
  },
}

/**
 * Whether the member's own log ends when it was declared dead. If it were only cut off, it would keep logging failed
 * probes.
 */
function hasFallenSilent({ member, history, outages }: MemberFailures): boolean {
  const last = outages.at(-1)
  if (last?.death === undefined || last.end !== undefined || !history.writers.has(member))
    return false
  const eventsSinceDeath = history.of(member, { fromS: last.death.atS, toS: history.span.toS })
  return !eventsSinceDeath.some(({ observer, traits }) => observer === member && traits.isLogged)
}

/** The input is a few pasted lines that show nothing but these failures. */
function isLogExcerpt({ symptoms, history: { events, span } }: MemberFailures): boolean {
  return (
    span.toS - span.fromS <= EXCERPT_S &&
    symptoms.every(({ traits }) => traits.isLogged) &&
    events.filter(({ signal }) => signal !== 'identity' && signal !== 'self').length ===
      symptoms.length
  )
}

/** Whether the failures are only gossip sent to a pod that just left, which is normal during a rollout. */
function isGossipToDeparted({ symptoms, history }: MemberFailures): boolean {
  return (
    secondsOf(symptoms) <= GOSSIP_TO_DEAD_S &&
    symptoms.every((event) => event.signal === 'stream:refused' && hasPurpose(event, 'packet')) &&
    only(history.events, 'stream:ok').some(({ traits }) => traits.isLogged)
  )
}

function keepsFailing(memberFailures: MemberFailures): boolean {
  if (isGossipToDeparted(memberFailures)) return false
  const { symptoms, history } = memberFailures
  // A fallback ping is sent only after UDP has failed, so the whole probe failed.
  const pings = symptoms.filter((event) => event.traits.isLogged && hasPurpose(event, 'ping'))
  const unansweredConnections = only(symptoms, 'stream:connect-timeout', 'stream:no-route')
  const otherFailures = only(symptoms, 'stream:refused', 'stream:unresolved', 'probe:failed')
  // Older versions of Alertmanager do not say why a join failed.
  const joinsWithoutReason = history.products.has('alertmanager')
    ? only(symptoms, 'stream:failed').filter((event) => hasPurpose(event, 'join'))
    : []
  const stalledJoins = only(symptoms, 'stream:stalled').filter((event) => hasPurpose(event, 'join'))
  // Right after a start, a seed may refuse because it has not started yet.
  const refused = only(history.events, 'started', 'stream:ok').length > 0 ? [] : otherFailures
  const hasNotJoined =
    history.members.size === 1 &&
    unansweredConnections.concat(refused).some((event) => hasPurpose(event, 'join'))
  return (
    hasNotJoined ||
    Math.max(pings.length, unansweredConnections.length) > 1 ||
    (isLogExcerpt(memberFailures) &&
      pings.length + unansweredConnections.length + stalledJoins.length > 0) ||
    [otherFailures, joinsWithoutReason].some(
      (failures) => burstsOf(failures, SAME_SECOND_S).length >= ATTEMPTS_MIN,
    )
  )
}

/** The minimum number of failures. A restart or a port scan can break one or two connections. */
const OCCURRENCES_MIN = 3

/** Whether most fallback pings were accepted by a peer and then closed. That peer is running. */
function isHungUpOn({ symptoms }: MemberFailures): boolean {
  const closed = only(symptoms, 'stream:closed').filter(
    (event) => event.traits.isLogged && hasPurpose(event, 'ping'),
  )
  // Each may come with a missed direct ack and a suspicion.
  return closed.length > 1 && closed.length * 3 >= symptoms.length
}

/** The fallback for repeated failures that no other rule explains. */
export const unknown: Rule = {
  cause: 'unknown',
  detect(investigation) {
    return investigation.hubs
      .find(investigation.unexplained('rejection:garbage'))
      .filter(({ events }) => events.length >= OCCURRENCES_MIN)
      .map(({ member, events }) => {
        return { member, evidence: events, symptoms: [], variant: 'garbage', isCertain: false }
      })
  },
  classify(memberFailures) {
    const { member, history, symptoms } = memberFailures
    if (isHungUpOn(memberFailures))
      return { variant: 'hang-up', isCertain: false, evidence: symptoms }
    // Health checks and port scans come from outside the cluster.
    if (!history.members.has(member) && symptoms.every((event) => hasPurpose(event, 'inbound')))
      return undefined
    const evidence = only(symptoms, 'stream:failed', 'stream:closed', 'stream:stalled')
    const isRepeated = burstsOf(evidence, SAME_SECOND_S).length >= OCCURRENCES_MIN
    return isRepeated ? { isCertain: false, evidence } : undefined
  },
}
