/** Some packets to or from a member are lost, so failed and successful probes alternate. */
import { durationOf, isRestart } from '../history/episodes.ts'
import { during, MISSED_PINGS, only, widened } from '../history/events.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import { usesUdp } from '../products/profile.ts'
import type { Rule } from './rule.ts'

/** One or two failures happen in a healthy cluster. */
const FAILURES_MIN = 3
/** Healthy networks drop a packet now and then. */
const MISS_RATE_MIN = 0.02
/** Fewer failures could come from a few short stalls. */
const CERTAIN_FAILURES_MIN = 10
/**
 * The largest share of missed pings that may fall inside outages. Loss heavy enough to get a member declared dead also
 * fails probes between outages. The limit is lower after a restart, which suggests another cause.
 */
const [IN_OUTAGES_MAX, IN_RESTARTS_MAX] = [0.9, 0.5]
/** Outages are widened by this margin, to include the probes in flight at either end. */
const OUTAGE_MARGIN_S = 3
/**
 * The runs of consecutive missed probes must number at least this share of what independent losses would produce. It is
 * below 1 because real loss is somewhat bursty.
 */
const STREAKS_SHARE_MIN = 0.4
/** Each outage accounts for this many runs of missed probes: one at its start and one at its end. */
const STREAKS_PER_OUTAGE = 2
/**
 * Loss is assumed if there is at least one TCP-only ack per this many suspicions. Under heavy loss TCP still gets
 * through occasionally, whereas an unresponsive member answers over TCP only as its outage starts or ends.
 */
const SUSPICIONS_PER_RESCUE_MAX = 6
/**
 * Loss is assumed above this many missed direct acks per suspicion. An unresponsive member has one per suspicion,
 * whereas under loss at least a third of those probes succeed through a relay.
 */
const MISSES_PER_SUSPICION_MIN = 1.5

export const packetLoss: Rule = {
  cause: 'packet-loss',
  classify(memberFailures) {
    const { symptoms, missRate, isCorroborated } = memberFailures
    if (isMostlyInOutages(memberFailures)) return undefined
    const isLossy =
      missRate === undefined ? recoversByOtherPaths(memberFailures) : alternates(memberFailures)
    const evidence = only(symptoms, 'suspicion', ...MISSED_PINGS)
    const isCertain = isCorroborated && evidence.length >= CERTAIN_FAILURES_MIN
    return isLossy ? { isCertain, evidence } : undefined
  },
}

/** Loss makes probes fail all the time, not only around deaths. */
function isMostlyInOutages({ symptoms, outages }: MemberFailures): boolean {
  const missed = only(symptoms, ...MISSED_PINGS)
  const duringOutages = new Set(
    outages.flatMap((one) => during(missed, widened(durationOf(one), OUTAGE_MARGIN_S))),
  )
  const hasRestarted = outages.some(({ end }) => end !== undefined && isRestart(end))
  return duringOutages.size > (hasRestarted ? IN_RESTARTS_MAX : IN_OUTAGES_MAX) * missed.length
}

function alternates({ probes, outages, blackouts, missRate = 0 }: MemberFailures): boolean {
  const isAcked = (index: number): boolean =>
    (probes[index]?.signal ?? 'probe:acked') === 'probe:acked'
  const streaks = probes.filter((_, index) => !isAcked(index) && isAcked(index - 1)).length
  const missed = probes.filter((_, index) => !isAcked(index)).length
  // Independent losses come in streaks of 1 / (1 − rate) on average, outages in much longer ones.
  const isRandom = streaks >= STREAKS_SHARE_MIN * missed * (1 - missRate)
  const minStreaks = FAILURES_MIN + STREAKS_PER_OUTAGE * Math.max(outages.length, blackouts.length)
  // A single observer rarely probes the member, so it sees few streaks. Acks through relays still rule out an outage.
  const isRescued = streaks > 1 && only(probes, 'probe:indirect').length >= minStreaks
  return missRate >= MISS_RATE_MIN && isRandom && (streaks >= minStreaks || isRescued)
}

/**
 * Whether probes often succeed through a relay or TCP, which indicates loss. An unresponsive member fails on all paths.
 */
function recoversByOtherPaths({ symptoms, history }: MemberFailures): boolean {
  const suspicions = only(symptoms, 'suspicion').length
  const tcpOnlyAcks = only(symptoms, 'probe:tcp-only').length
  if (tcpOnlyAcks > 0 && tcpOnlyAcks * SUSPICIONS_PER_RESCUE_MAX >= suspicions)
    return usesUdp(history.profile)
  const missed = only(symptoms, 'probe:no-direct-ack')
  const [first, last] = [missed[0], missed.at(-1)]
  if (!first || !last || missed.length < FAILURES_MIN + MISSES_PER_SUSPICION_MIN * suspicions)
    return false
  const rounds = (last.atS - first.atS) / history.probeIntervalS(first) / history.members.size
  return missed.length >= MISS_RATE_MIN * rounds * history.writers.size
}
