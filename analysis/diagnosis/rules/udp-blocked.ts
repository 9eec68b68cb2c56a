/** UDP does not pass while TCP does. A blocked port fails every UDP probe; packet loss fails only some. */
import { gapsOf, only, peersIn, spanOf, widened } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import { unansweredConnections } from './inbound.ts'
import type { Rule } from './rule.ts'

/** A blocked port fails every probe; the margin is for those in flight when it began. Loss that heavy would break TCP too. */
const MISS_RATE_MIN = 0.85
/** Two rounds of three peers. */
const CERTAIN_PROBES_MIN = 6
/** The TCP fallback prevents suspicions. With one for every three TCP-only acks, TCP suffers too. */
const ACKS_PER_SUSPICION_MIN = 3
/** A debug log has a line for each missed direct ack. Under loss, relays rescue most of them before TCP does. */
const OVER_TCP_SHARE_MIN = 0.7
/** Each round is shuffled, so two probes of one peer are at most two rounds apart. */
const ROUNDS_APART_MAX = 2
/** Evenly spaced failures mean a longer probe interval than the default; loss is random. */
const UNEVENNESS_MAX = 1.5
/** By then every link has been probed twice, even with a slow start. Small clusters get the time of ten members. */
const [ROUNDS_MAX, ROUND_MEMBERS_MIN] = [3, 10]
/** In probe intervals: the longest that local health stretches a probe. After a longer gap in its own log, a probe has worked. */
const OWN_GAP_MAX = 8
/** Without a TCP-only ack, other causes are ruled out only if next to no probe gets a direct ack. */
const [INDIRECT_MISS_RATE_MIN, SILENT_MISS_RATE_MIN] = [0.95, 0.98]

export const udpBlocked: Rule = {
  cause: 'udp-blocked',
  classify(memberFailures) {
    const { symptoms, history, missRate, isCorroborated } = memberFailures
    if (!usesUdp(history.profile) || unansweredConnections(memberFailures) !== undefined)
      return undefined
    const evidence = only(symptoms, 'probe:tcp-only')
    if (evidence.length === 0) {
      return syncsWhileSilent(memberFailures) || hasOnlyIndirectAcks(memberFailures)
        ? { isCertain: false, evidence: symptoms }
        : undefined
    }
    const suspicions = only(symptoms, 'suspicion').filter(
      // An excerpt does not show why a peer suspected its writer.
      ({ traits }) =>
        history.hasRoster ||
        traits.kind !== 'refutation' ||
        evidence.length < ACKS_PER_SUSPICION_MIN,
    )
    const isTcpLossy = suspicions.length * ACKS_PER_SUSPICION_MIN > evidence.length
    if (isTcpLossy && (missRate !== 1 || evidence.length < CERTAIN_PROBES_MIN)) return undefined
    const failsEveryProbe =
      missRate === undefined
        ? failsEveryRound(evidence, memberFailures)
        : missRate >= MISS_RATE_MIN && evidence.length > 1
    const isCertain = isCorroborated && evidence.length >= CERTAIN_PROBES_MIN
    return failsEveryProbe ? { isCertain, evidence } : undefined
  },
}

/** Logs omit successful probes, but each member probes each peer once per round. */
function failsEveryRound(
  tcpOnlyAcks: readonly Event[],
  { member, symptoms, history }: MemberFailures,
): boolean {
  const missed = only(symptoms, 'probe:no-direct-ack').length
  if (missed > 0) return tcpOnlyAcks.length >= OVER_TCP_SHARE_MIN * missed
  if (!history.hasRoster) return true
  const links = Map.groupBy(
    tcpOnlyAcks,
    (one) => `${one.observer} ${one.subject} ${one.traits.isWan}`,
  )
  const rounds = [...links.values()]
    .flatMap((linkAcks) => {
      const roundS = (history.members.size - 1) * history.probeIntervalS(linkAcks[0] as Event)
      return gapsOf(linkAcks).map((gapS) => gapS / roundS)
    })
    .sort((one, other) => one - other)
  if (rounds.length === 0) {
    const outboundGapsS = gapsOf(tcpOnlyAcks.filter(({ observer }) => observer === member))
    const maxGapS = OWN_GAP_MAX * history.probeIntervalS(tcpOnlyAcks[0] as Event)
    if (outboundGapsS.some((gapS) => gapS > maxGapS)) return false
    // No link failed twice, which is plausible only if there was no time for another round.
    const { fromS, toS } = spanOf(tcpOnlyAcks)
    const observedS = (tcpOnlyAcks.length > 2 ? toS : history.span.toS) - fromS
    return (
      observedS <=
      ROUNDS_MAX *
        Math.max(history.members.size, ROUND_MEMBERS_MIN) *
        history.probeIntervalS(tcpOnlyAcks[0] as Event)
    )
  }
  const quantile = (share: number): number => rounds[Math.floor(share * rounds.length)] ?? 0
  return (
    quantile(0.75) <= ROUNDS_APART_MAX ||
    (rounds.length > 1 && quantile(0.9) <= UNEVENNESS_MAX * quantile(0.1))
  )
}

/** Run tables count an ack over TCP as indirect. If no peer gets a direct ack, no relay does either. */
function hasOnlyIndirectAcks({ member, inbound, missRate = 0 }: MemberFailures): boolean {
  const answered = only(inbound, 'probe:indirect').filter(({ value }) => value === undefined)
  return (
    missRate > INDIRECT_MISS_RATE_MIN &&
    answered.length * 2 > inbound.length &&
    answered.length >= CERTAIN_PROBES_MIN &&
    peersIn(answered, member).size > 1
  )
}

/** Without a TCP fallback, the member misses all probes and still answers state syncs. */
function syncsWhileSilent({
  member,
  history,
  probes,
  inbound,
  missRate = 0,
}: MemberFailures): boolean {
  if (missRate < SILENT_MISS_RATE_MIN || probes.some(({ value }) => value !== undefined))
    return false
  if (only(inbound, 'late-ack').length > 0) return false
  const streams = only(history.of(member, widened(spanOf(probes), -2)), 'stream:ok')
  return streams.filter(({ subject }) => subject === member).length >= 2
}
