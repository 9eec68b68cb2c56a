/** Running members cannot reach each other: two groups, one isolated member, or one link. */

import { durationOf } from '../history/episodes.ts'
import { byTime, during, MISSED_PINGS, only, peersIn, REFUSALS } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Investigation } from '../locate/investigation.ts'
import type { MemberFailures } from '../locate/member-failures.ts'
import { splitsOf } from '../locate/splits.ts'
import type { Event } from '../model/event.ts'
import type { Conclusion } from '../model/problem.ts'
import type { Detection, Rule } from './rule.ts'
import { unansweredConnections } from './streams.ts'

/**
 * A broken link takes this many failed direct probes. Under 30 % loss, four in a row fail less than once in ten times.
 */
const LINK_PROBES_MIN = 4
/** memberlist's longest suspicion timeout on a LAN, for up to about 20 members. */
const SUSPECTED_S = 30
/**
 * An isolated member must fail this many probes of its own. One is not enough: a paused process fails the probe that
 * was in flight when it resumes.
 */
const OWN_FAILURES_MIN = 2
/** After a pause, the probe that was in flight fails within this time of resuming. */
const RESUME_S = 2
/** In a cluster of two, the first probe of a new peer has failed by this time, also on a WAN. */
const FIRST_PROBE_S = 10
/** Gossip that a member sent before its death, or sends on its return, circulates for this long. */
const IN_TRANSIT_S = 5

export const partition: Rule = {
  cause: 'partition',
  detect: (investigation) => [
    ...separatedPair(investigation),
    ...splitsOf(investigation).flatMap(({ group, labels = [], span, isCertain }) =>
      group
        .map((member) => ({ member, evidence: investigation.failuresOf(member, span) }))
        .filter(({ evidence }) => evidence.length > 0)
        .map(({ member, evidence }, index) => {
          // Each side declares the other dead.
          const deaths =
            index > 0 ? [] : investigation.unexplained('membership:dead', 'membership:gone')
          const side = [...group, ...labels]
          const unnamedLogFailures =
            index > 0 ? [] : labels.flatMap((label) => investigation.failuresOf(label, span))
          const symptoms = during(deaths, span)
            .filter((death) => !isIndependent(death, side, investigation.history))
            .concat(unnamedLogFailures)
          return { member, group, isCertain, evidence, symptoms }
        }),
    ),
  ],
  classify: (memberFailures) =>
    isolated(memberFailures) ?? unansweredConnections(memberFailures) ?? brokenLink(memberFailures),
}

/**
 * Detects a cluster of two whose probes have failed in both directions since they joined. Neither end is more at fault
 * than the other, so this is one problem.
 */
function separatedPair(investigation: Investigation): Detection[] {
  const { history } = investigation
  const [member, peer, ...others] = [...history.members].sort()
  if (member === undefined || peer === undefined || others.length > 0) return []
  const evidence = investigation
    .unexplained('suspicion')
    .filter(({ traits }) => traits.kind === 'suspicion' && traits.isLogged)
  const failsSinceJoin = (observer: string): boolean => {
    const own = evidence.filter((event) => event.observer === observer)
    const [first] = own
    if (first === undefined || own.length < OWN_FAILURES_MIN) return false
    const before = history.by(observer, { fromS: first.atS - FIRST_PROBE_S, toS: first.atS })
    return only(before, 'membership:alive').some(({ subject }) => subject === first.subject)
  }
  // Failed connections, rejections and late acks say more, and are left to the rules that read them.
  const isPlain = investigation
    .unexplained()
    .every(
      ({ signal, traits }) =>
        signal === 'suspicion' || traits.kind === 'membership' || signal === 'probe:no-direct-ack',
    )
  if (!isPlain || !failsSinceJoin(member) || !failsSinceJoin(peer)) return []
  return [
    { member, variant: 'pair', isCertain: false, evidence, symptoms: investigation.unexplained() },
  ]
}

/**
 * Whether a death is unrelated to the partition, because peers on the dead member's own side also failed to probe it.
 */
function isIndependent(
  { subject, atS }: Event,
  group: readonly string[],
  history: History,
): boolean {
  const before = history.about(subject, { fromS: atS - SUSPECTED_S, toS: atS })
  const sameSide = only(before, 'suspicion').filter(
    (event) =>
      history.isFirstHand(event) && group.includes(event.observer) === group.includes(subject),
  )
  return peersIn(sameSide, subject).size >= 2
}

/** Detects an isolated member: its peers got no answer from it, while it kept probing them and got no answer either. */
function isolated(memberFailures: MemberFailures): Conclusion | undefined {
  const { member, outages, inbound, outbound, symptoms, blackouts, isCorroborated } = memberFailures
  if (only(symptoms, 'probe:tcp-only').length > 1) return undefined
  // A host that refuses connections is reachable.
  if (only(inbound, ...REFUSALS).length > 0 && only(outbound, ...REFUSALS).length === 0)
    return undefined
  const attempts = only(outbound, 'suspicion', 'probe:failed').filter(
    ({ signal, traits }) => signal === 'probe:failed' || traits.isLogged,
  )
  const spans =
    blackouts.length > 0
      ? blackouts
      : outages.map(durationOf).map(({ fromS, toS }) => ({ fromS, toS: toS - RESUME_S }))
  const failedProbes = spans.flatMap((span) => {
    const failed = during(attempts, span)
    return failed.length >= OWN_FAILURES_MIN ? failed : []
  })
  // If the member's suspicions still reach its peers after they declared it dead, only one direction is cut.
  const outboundSuspicions = only(outbound, 'suspicion')
  const stillReceived = outages
    .filter(({ end, next }) => end !== undefined || next === undefined)
    .flatMap((outage) =>
      during(outboundSuspicions, {
        fromS: (outage.death?.atS ?? 0) + IN_TRANSIT_S,
        toS: durationOf(outage).toS - IN_TRANSIT_S,
      }),
    )
  if (failedProbes.length + stillReceived.length === 0 || peersIn(inbound, member).size === 0)
    return undefined
  const evidence = [...new Set(failedProbes.concat(stillReceived, inbound))].sort(byTime)
  return { variant: 'isolated', isCertain: isCorroborated, evidence }
}

/** Every direct probe between two members fails, while relays reach both. */
function brokenLink({ member, symptoms, probes, outages }: MemberFailures): Conclusion | undefined {
  const evidence = only(symptoms, ...MISSED_PINGS)
  const [peer, ...others] = peersIn(evidence, member)
  if (peer === undefined || others.length > 0 || outages.length > 0) return undefined
  const relayed = only(evidence, 'probe:indirect').length
  const hasAck = peersIn(only(probes, 'probe:acked'), member).has(peer)
  if (relayed < LINK_PROBES_MIN || hasAck) return undefined
  return { variant: 'link', isCertain: false, evidence }
}
