/** The failures attributed to one member, with the subsets and statistics that rules need. */
import type { Episode } from '../history/episodes.ts'
import { byTime, MISSED_PINGS, only, peersIn, rangeOf, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'
import type { Outages } from './outages.ts'

export type MemberFailures = {
  readonly member: string
  readonly history: History
  /** In time order, like all lists here. */
  readonly symptoms: readonly Event[]
  /** Peers failed to reach the member. */
  readonly inbound: readonly Event[]
  /** The member failed to reach peers. */
  readonly outbound: readonly Event[]
  /** Episodes in which the member was silent until it was declared dead. */
  readonly outages: readonly Episode[]
  /** Times at which every probe to and from the member failed. */
  readonly blackouts: readonly Span[]
  /** Captured or recorded probes to and from the member, between the first and the last failed probe. */
  readonly probes: readonly Event[]
  /** The share of `probes` without a direct ack. Undefined for logs, which omit successful probes. */
  readonly missRate: number | undefined
  /** Whether several healthy peers failed to reach the member. */
  readonly isCorroborated: boolean
  /** Whether failures were also attributed to the given peer. */
  readonly isFaulty: (peer: string) => boolean
}

export function memberFailuresOf(
  member: string,
  faults: Outages,
  history: History,
): MemberFailures {
  const { symptoms, episodes, blackouts } = faults
  return summarizeFailures((symptoms.get(member) ?? []).sort(byTime), {
    member,
    history,
    isFaulty: (peer) => symptoms.has(peer),
    blackouts: blackouts.get(member) ?? [],
    outages: (episodes.get(member) ?? []).toSorted((one, other) => one.fromS - other.fromS),
  })
}

/** Restricts a member's failures to the given symptoms. */
export function narrowed(allFailures: MemberFailures, symptoms: readonly Event[]): MemberFailures {
  const containsSymptom = (span: Span): boolean => {
    const [from, to] = rangeOf(symptoms, span)
    return to > from
  }
  return summarizeFailures(symptoms, {
    ...allFailures,
    blackouts: allFailures.blackouts.filter(containsSymptom),
    outages: allFailures.outages.filter(({ fromS, death }) =>
      containsSymptom({ fromS, toS: death?.atS ?? fromS }),
    ),
  })
}

function summarizeFailures(
  symptoms: readonly Event[],
  context: Pick<MemberFailures, 'member' | 'history' | 'isFaulty' | 'blackouts' | 'outages'>,
): MemberFailures {
  const { member, history, isFaulty } = context
  const inbound = symptoms.filter(({ subject }) => subject === member)
  const missedPings = only(symptoms, ...MISSED_PINGS).filter(({ traits }) => !traits.isLogged)
  const isMissed = new Set(missedPings)
  const probes = (missedPings.length === 0 ? [] : history.of(member, spanOf(missedPings))).filter(
    (event) => event.signal === 'probe:acked' || isMissed.has(event),
  )
  const acked = (probes.length - missedPings.length) * history.successWeight
  const firstHand = inbound.filter(({ traits }) => traits.kind !== 'membership')
  const healthyReporters = [...peersIn(firstHand, member)].filter((peer) => !isFaulty(peer))
  return {
    ...context,
    symptoms,
    inbound,
    outbound: symptoms.filter(({ subject }) => subject !== member),
    probes,
    missRate:
      missedPings.length === 0 ? undefined : missedPings.length / (missedPings.length + acked),
    isCorroborated: healthyReporters.length >= (history.members.size <= 4 ? 2 : 3),
  }
}
