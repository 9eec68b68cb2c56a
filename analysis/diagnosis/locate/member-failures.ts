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
  /** Episodes in which it was silent until it was declared dead. */
  readonly outages: readonly Episode[]
  /** Times at which every probe to and from it failed. */
  readonly blackouts: readonly Span[]
  /** Captured or recorded probes to and from it, between the first and the last one that failed. */
  readonly probes: readonly Event[]
  /** The share of those without a direct ack. Undefined for logs, which omit successful probes. */
  readonly missRate: number | undefined
  /** Several peers, none of them faulty itself, failed to reach it. */
  readonly isCorroborated: boolean
  /** Whether failures were attributed to another member too. */
  readonly isFaulty: (peer: string) => boolean
}

export function memberFailuresOf(
  member: string,
  faults: Outages,
  history: History,
): MemberFailures {
  const { symptoms, episodes, blackouts } = faults
  return describe((symptoms.get(member) ?? []).sort(byTime), {
    member,
    history,
    isFaulty: (peer) => symptoms.has(peer),
    blackouts: blackouts.get(member) ?? [],
    outages: (episodes.get(member) ?? []).toSorted((one, other) => one.fromS - other.fromS),
  })
}

/** Restricts a member's failures to the given symptoms. */
export function narrowed(whole: MemberFailures, symptoms: readonly Event[]): MemberFailures {
  const isAmong = (span: Span): boolean => {
    const [from, to] = rangeOf(symptoms, span)
    return to > from
  }
  return describe(symptoms, {
    ...whole,
    blackouts: whole.blackouts.filter(isAmong),
    outages: whole.outages.filter(({ fromS, death }) =>
      isAmong({ fromS, toS: death?.atS ?? fromS }),
    ),
  })
}

function describe(
  symptoms: readonly Event[],
  {
    member,
    history,
    isFaulty,
    blackouts,
    outages,
  }: Pick<MemberFailures, 'member' | 'history' | 'isFaulty' | 'blackouts' | 'outages'>,
): MemberFailures {
  const inbound = symptoms.filter(({ subject }) => subject === member)
  const missed = only(symptoms, ...MISSED_PINGS).filter(({ traits }) => !traits.isLogged)
  const isMissed = new Set(missed)
  const probes = (missed.length === 0 ? [] : history.of(member, spanOf(missed))).filter(
    (event) => event.signal === 'probe:acked' || isMissed.has(event),
  )
  const acked = (probes.length - missed.length) * history.successWeight
  const firstHand = inbound.filter(({ traits }) => traits.kind !== 'membership')
  const healthyReporters = [...peersIn(firstHand, member)].filter((peer) => !isFaulty(peer))
  return {
    member,
    history,
    symptoms,
    inbound,
    outbound: symptoms.filter(({ subject }) => subject !== member),
    isFaulty,
    blackouts,
    outages,
    probes,
    missRate: missed.length === 0 ? undefined : missed.length / (missed.length + acked),
    isCorroborated: healthyReporters.length >= (history.members.size <= 4 ? 2 : 3),
  }
}
