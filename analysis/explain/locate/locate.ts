/**
 * Attributes failed probes, connections and deaths to members, before any rule names their cause. Each pass takes some
 * failures and marks them as explained, so later passes see only the rest. Stronger evidence therefore comes first.
 */
import { durationOf, type Episode, isRestart } from '../history/episodes.ts'
import {
  append,
  burstsOf,
  byTime,
  only,
  overlaps,
  peersIn,
  REFUSALS,
  spanOf,
  widened,
} from '../history/events.ts'
import type { Event, Span } from '../model/event.ts'
import { BULK, type Hub } from './hubs.ts'
import { type Investigation, isFailure } from './investigation.ts'
import { type MemberFailures, memberFailuresOf } from './member-failures.ts'
import { BRIEF_S, hasLostAllPeers, type Outages, takeOutages } from './outages.ts'
import { divergence, type Widespread, widespreadIn } from './widespread.ts'

export type Located = {
  readonly perMember: readonly MemberFailures[]
  readonly widespread: readonly Widespread[]
  /** Failures that are spread across the cluster and point to no particular member. */
  readonly scattered: readonly Event[]
}

/** By member: the failures attributed to it so far. */
type Symptoms = Map<string, Event[]>

const BURST_GAP_S = 10
/** Among fewer members, one of them takes part in most failures by chance. */
const BURST_MEMBERS_MIN = 4
/** Outdated suspicions and deaths circulate for this long after a member that was cut off returns. */
export const AFTERMATH_S = 45
/**
 * A TCP-only ack is reassigned to the peer if the peer has more than this many times as many. A member with blocked UDP
 * has TCP-only acks with all its peers, so it has at least three times as many as any one of them.
 */
const STRAY_FACTOR = 3

/** Attributes the unexplained failures. `disruptions` are the time spans of faults that were already found. */
export function locate(investigation: Investigation, disruptions: readonly Span[]): Located {
  // Members that went silent. Their failures and after-effects would otherwise look like a fault of the network.
  const outages = takeOutages(investigation)
  const { symptoms } = outages
  dropAftermath(investigation, outages, disruptions)

  // Faults of a place or the whole network. The search for hubs would otherwise divide them among healthy members.
  const widespread = widespreadIn(openFailures(investigation), investigation.history).map((fault) =>
    withBriefOutages(fault, outages, investigation),
  )

  // Members that run, but take part in most failures. A short fault shows only within its burst, so bursts come first.
  takeBursts(investigation, symptoms)
  takeRepeats(investigation, symptoms)
  takeHubs(investigation, symptoms)
  const scattered = openFailures(investigation)

  // Weak evidence, whose meaning depends on which members are now known to be faulty.
  reassignTcpOnlyAcks(symptoms)
  const networkSpans = [scattered, ...widespread.map((fault) => fault.symptoms)]
    .filter((failures) => failures.length > 0)
    .map(spanOf)
  takeFalseDeaths(investigation, symptoms, [...disruptions, ...networkSpans])
  takeHealthWarnings(investigation, symptoms)

  const perMember = [...symptoms.keys()].map((member) =>
    memberFailuresOf(member, outages, investigation.history),
  )
  return { perMember, widespread, scattered }
}

function openFailures(investigation: Investigation): Event[] {
  return investigation.unexplained().filter(isFailure)
}

/**
 * Marks second-hand suspicions after an outage as explained. When a member that was cut off returns, it gossips the
 * deaths that it declared meanwhile. Its peers repeat them as their own suspicions, without a failed probe.
 */
function dropAftermath(
  investigation: Investigation,
  outages: Outages,
  disruptions: readonly Span[],
): void {
  const { history } = investigation
  const candidates = investigation
    .unexplained('suspicion')
    .filter((event) => !history.isFirstHand(event))
  if (candidates.length === 0) return
  const spans = [...outages.episodes.values()]
    .flatMap((episodes) => episodes.filter(({ end }) => end !== undefined).map(durationOf))
    .concat(disruptions, [...outages.blackouts.values()].flat())
    .sort((one, other) => one.fromS - other.fromS)
  let [next, untilS] = [0, Number.NEGATIVE_INFINITY]
  for (const event of candidates) {
    for (let span = spans[next]; span && span.fromS <= event.atS; span = spans[++next]) {
      untilS = Math.max(untilS, span.toS + AFTERMATH_S)
    }
    if (event.atS <= untilS) investigation.explain([event])
  }
}

/**
 * Adds brief outages to a widespread fault, because heavy loss also causes false deaths, which members refute at once.
 */
function withBriefOutages(
  fault: Widespread,
  outages: Outages,
  investigation: Investigation,
): Widespread {
  const { history } = investigation
  const span = widened(spanOf(fault.symptoms), AFTERMATH_S)
  const isBrief = (episode: Episode): boolean =>
    (episode.end === undefined || !isRestart(episode.end)) &&
    Math.min(durationOf(episode).toS, history.span.toS) - (episode.death?.atS ?? 0) <= BRIEF_S
  const symptoms = [...fault.symptoms]
  for (const [member, memberSymptoms] of outages.symptoms) {
    const episodes = outages.episodes.get(member) ?? []
    const duringFault = memberSymptoms.filter(({ atS }) => span.fromS <= atS && atS <= span.toS)
    const isOwnFault =
      only(duringFault, ...REFUSALS).length > 0 ||
      episodes.some((episode) => overlaps(episode, span) && !isBrief(episode)) ||
      outages.blackouts
        .get(member)
        ?.some((blackout) => overlaps(blackout, span) && blackout.toS - blackout.fromS > BRIEF_S)
    if (duringFault.length === 0 || isOwnFault) continue
    for (const event of duringFault) symptoms.push(event)
    const movedEvents = new Set(duringFault)
    outages.symptoms.set(
      member,
      memberSymptoms.filter((event) => !movedEvents.has(event)),
    )
    if (duringFault.length === memberSymptoms.length) outages.symptoms.delete(member)
    outages.episodes.set(
      member,
      episodes.filter((episode) => !overlaps(episode, span)),
    )
  }
  investigation.explain(symptoms)
  return { ...fault, symptoms: symptoms.sort(byTime) }
}

/** Attributes each burst of failures to the member that takes part in nearly all of it. */
function takeBursts(investigation: Investigation, symptoms: Symptoms): void {
  // With only one log, its writer is part of every failure, so a burst is not evidence against it.
  if (investigation.history.writers.size === 1) return
  for (const burst of burstsOf(openFailures(investigation), BURST_GAP_S)) {
    if (peersIn(burst, undefined).size < BURST_MEMBERS_MIN) continue
    const [hub] = investigation.hubs.find(burst)
    if (hub !== undefined && hub.events.length >= BULK * burst.length)
      attribute(hub, investigation, symptoms)
  }
}

/**
 * Attributes further TCP-only acks to a member that already has them at that time, so that they do not count against
 * the peer.
 */
function takeRepeats(investigation: Investigation, symptoms: Symptoms): void {
  for (const [member, memberSymptoms] of symptoms) {
    const tcpOnlyAcks = only(memberSymptoms, 'probe:tcp-only').sort(byTime)
    if (tcpOnlyAcks.length === 0) continue
    const repeats = only(investigation.failuresOf(member, spanOf(tcpOnlyAcks)), 'probe:tcp-only')
    if (repeats.length >= tcpOnlyAcks.length) continue
    investigation.explain(repeats)
    for (const event of repeats) memberSymptoms.push(event)
  }
}

/** Attributes the remaining failures of the whole input to the members that stand out in them. */
function takeHubs(investigation: Investigation, symptoms: Symptoms): void {
  const failures = openFailures(investigation)
  for (const hub of distinctHubs(investigation.hubs.find(failures), failures))
    attribute(hub, investigation, symptoms)
}

/**
 * Keeps only the statistically significant hubs. If every link loses packets, some member has the most failures by
 * chance.
 */
function distinctHubs(hubs: readonly Hub[], events: readonly Event[]): readonly Hub[] {
  const members = peersIn(events, undefined).size
  // If one member had failures with all its peers, it would be the hub. Hubs with a single peer need no further test.
  if (hubs.every(({ member, events: hubEvents }) => peersIn(hubEvents, member).size <= 1))
    return hubs
  const topTwo = (hubs[0]?.events.length ?? 0) + (hubs[1]?.events.length ?? 0)
  // Among four members, any two take part in five of the six links.
  if (topTwo >= (members > 4 ? BULK : 0.97) * events.length) return hubs
  let remaining = events.length
  const isSignificant = hubs.map(({ events: { length } }, index) => {
    const [share, expectedShare] = [length / remaining, 2 / (members - index)]
    // A failed probe and its suspicion count as one sample, so the number of events is halved.
    const surprise = (remaining / 2) * divergence(share, expectedShare)
    remaining -= length
    return index < members / 2 && share > 1.5 * expectedShare && surprise > Math.log(members) + 2
  })
  return hubs.slice(0, isSignificant.lastIndexOf(true) + 1)
}

/** Attributes a hub's failures to it, or to its peer if they are all on one link and that peer was faulty at the time. */
function attribute(
  { member, events }: Hub,
  investigation: Investigation,
  symptoms: Symptoms,
): void {
  const [peer = '', ...otherPeers] = peersIn(events, member)
  const peerSymptoms =
    otherPeers.length === 0 && !symptoms.has(member) ? symptoms.get(peer) : undefined
  const culprit = peerSymptoms && coincide(peerSymptoms.sort(byTime), events) ? peer : member
  investigation.explain(events)
  for (const event of events) append(symptoms, culprit, event)
}

/**
 * Reassigns TCP-only acks to the peer that has them with all members. This is needed because an outage is first
 * assigned all failures around its time, including TCP-only acks that the peer caused.
 */
function reassignTcpOnlyAcks(symptoms: Symptoms): void {
  const counts = new Map(
    [...symptoms].map(([member, memberSymptoms]) => [
      member,
      only(memberSymptoms, 'probe:tcp-only').length,
    ]),
  )
  for (const [member, memberSymptoms] of symptoms) {
    const limit = STRAY_FACTOR * (counts.get(member) ?? 0)
    const kept = memberSymptoms.filter((event) => {
      const peer = event.observer === member ? event.subject : event.observer
      const isStray = event.signal === 'probe:tcp-only' && (counts.get(peer) ?? 0) > limit
      if (isStray) append(symptoms, peer, event)
      return !isStray
    })
    if (kept.length > 0) symptoms.set(member, kept)
    else symptoms.delete(member)
  }
}

/**
 * Attributes deaths without an outage to a faulty reporter or an earlier problem. A death that has neither is kept as a
 * symptom.
 */
function takeFalseDeaths(
  investigation: Investigation,
  symptoms: Symptoms,
  disruptions: readonly Span[],
): void {
  for (const episode of investigation.episodes) {
    const { member, death, suspicions } = episode
    if (death === undefined || !investigation.isUnexplained(death)) continue
    investigation.explain([death])
    const culprit = [member, ...[death, ...suspicions].map(({ observer }) => observer)].find(
      (one) => symptoms.has(one),
    )
    if (culprit === member || culprit === death.observer) append(symptoms, culprit, death)
    if (
      culprit !== undefined ||
      disruptions.some((span) => overlaps(widened(span, AFTERMATH_S), episode))
    )
      continue
    append(symptoms, hasLostAllPeers(death, investigation.history) ? death.observer : member, death)
  }
}

/**
 * Attributes local health warnings to their writer, unless it is involved in a faulty peer's failures: a member's
 * health score also rises when a peer fails.
 */
function takeHealthWarnings(investigation: Investigation, symptoms: Symptoms): void {
  const warnings = investigation.unexplained('degraded')
  if (warnings.length === 0) return
  const involved = peersIn([...symptoms.values()].flat(), undefined)
  investigation.explain(warnings)
  for (const event of warnings) {
    if (symptoms.has(event.observer) || !involved.has(event.observer))
      append(symptoms, event.observer, event)
  }
}

/** Whether two lists of events happened at about the same time. */
export function coincide(one: readonly Event[], other: readonly Event[]): boolean {
  return overlaps(widened(spanOf(one), AFTERMATH_S), spanOf(other))
}
