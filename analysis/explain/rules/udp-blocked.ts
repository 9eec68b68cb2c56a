/** UDP does not pass while TCP does. A blocked port fails every UDP probe; packet loss fails only some. */
import { gapsOf, only, peersIn, spanOf, widened } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import type { Rule } from './rule.ts'
import { unansweredConnections } from './streams.ts'

/**
 * The minimum miss rate. A blocked port fails every probe; the margin allows for probes in flight when the block began.
 * Packet loss this heavy would break TCP too.
 */
const MISS_RATE_MIN = 0.85
/** The number of probes needed to confirm the problem: two rounds from each of three peers. */
const CERTAIN_PROBES_MIN = 6
/**
 * With fewer TCP-only acks per suspicion than this, TCP is failing too, because a working TCP fallback prevents
 * suspicions.
 */
const ACKS_PER_SUSPICION_MIN = 3
/**
 * The minimum share of missed direct acks (each logged at debug level) that end in a TCP-only ack. Under loss, most of
 * these probes succeed through a relay first.
 */
const OVER_TCP_SHARE_MIN = 0.7
/** Each round is shuffled, so two probes of one peer are at most two rounds apart. */
const ROUNDS_APART_MAX = 2
/**
 * Gaps between failures within this ratio of each other count as regular. Loss is random, so regular gaps mean that
 * every probe fails, at a longer probe interval than the default.
 */
const UNEVENNESS_MAX = 1.5
/**
 * After `ROUNDS_MAX` rounds every link has been probed twice, even with a slow start. A round's length is computed for
 * at least `ROUND_MEMBERS_MIN` members.
 */
const [ROUNDS_MAX, ROUND_MEMBERS_MIN] = [3, 10]
/**
 * In probe intervals: the most that Lifeguard's local health multiplier can extend a probe. A longer gap between the
 * member's own logged failures means that a probe succeeded.
 */
const OWN_GAP_MAX = 8
/** In probe intervals: the longest round that is assumed if the cluster's size is unknown. Few have more members. */
const UNKNOWN_ROUND_MAX = 600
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
      // In a log excerpt, ignore suspicions known only from the writer's refutations, because their cause is not shown.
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

/**
 * Whether every UDP probe fails. Logs omit successful probes, so this is inferred from the frequency of failures: each
 * member probes each peer once per round.
 */
function failsEveryRound(
  tcpOnlyAcks: readonly Event[],
  { member, symptoms, history }: MemberFailures,
): boolean {
  const missed = only(symptoms, 'probe:no-direct-ack').length
  if (missed > 0) return tcpOnlyAcks.length >= OVER_TCP_SHARE_MIN * missed
  const intervalS = history.probeIntervalS(tcpOnlyAcks[0] as Event)
  if (!history.hasRoster) {
    const acks = only(history.of(member), 'probe:tcp-only')
    const gapsS = gapsOf(acks).sort((one, other) => one - other)
    const typicalGapS = gapsS[gapsS.length >> 1] ?? 0
    return typicalGapS <= UNKNOWN_ROUND_MAX * intervalS
  }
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
    const maxGapS = OWN_GAP_MAX * intervalS
    if (outboundGapsS.some((gapS) => gapS > maxGapS)) return false
    // No link failed twice, which is plausible only if there was no time for another round.
    const { fromS, toS } = spanOf(tcpOnlyAcks)
    const observedS = (tcpOnlyAcks.length > 2 ? toS : history.span.toS) - fromS
    return observedS <= ROUNDS_MAX * Math.max(history.members.size, ROUND_MEMBERS_MIN) * intervalS
  }
  const quantile = (share: number): number => rounds[Math.floor(share * rounds.length)] ?? 0
  return (
    quantile(0.75) <= ROUNDS_APART_MAX ||
    (rounds.length > 1 && quantile(0.9) <= UNEVENNESS_MAX * quantile(0.1))
  )
}

/**
 * Whether the member's acks are all indirect. Run tables count a TCP ack as indirect, and if no peer gets a direct ack
 * then no relay does either, so these acks must have come over TCP.
 */
function hasOnlyIndirectAcks({ member, inbound, missRate = 0 }: MemberFailures): boolean {
  const answered = only(inbound, 'probe:indirect').filter(({ value }) => value === undefined)
  return (
    missRate > INDIRECT_MISS_RATE_MIN &&
    answered.length * 2 > inbound.length &&
    answered.length >= CERTAIN_PROBES_MIN &&
    peersIn(answered, member).size > 1
  )
}

/**
 * Whether the member misses all probes but still answers state syncs, as blocked UDP appears without a TCP fallback.
 */
function syncsWhileSilent(memberFailures: MemberFailures): boolean {
  const { member, history, probes, inbound, missRate = 0 } = memberFailures
  if (missRate < SILENT_MISS_RATE_MIN || probes.some(({ value }) => value !== undefined))
    return false
  if (only(inbound, 'late-ack').length > 0) return false
  return only(history.about(member, widened(spanOf(probes), -2)), 'stream:ok').length >= 2
}
