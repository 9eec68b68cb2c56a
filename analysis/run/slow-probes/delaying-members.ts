/** Finds the member that has more slow probes than chance explains. Any member takes part in some of them by chance. */
import type { AgentRecord, SlowCycle } from '../../records/run-record.ts'
import type { SlowCause } from '../../records/slow-cause.ts'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { binomialTail } from '../../statistics/binomial.ts'

export type Delayed = SlowCycle & { readonly cause: SlowCause }

/** Only `nodes` send probes. Scripted peers are further targets. */
export type ClusterSize = {
  readonly nodes: number
  readonly peers?: number | undefined
  readonly members?: readonly Pick<AgentRecord, 'agent' | 'probes' | 'probed'>[]
}

export type DelayGroup = { readonly member: string; readonly cycles: readonly Delayed[] }

/** For one test of all members. The tests overlap, and together name a member by chance in under one run of twenty. */
const CHANCE_MAX = 0.02
/** Probes that lost this many times as much as the least delayed one are also tested by themselves. */
const OUTLIER_FACTOR = 10

/** Finds the member whose probes lost the most time, among those that have too many slow probes for chance. */
export function outstandingMember(
  delayed: readonly Delayed[],
  size: ClusterSize,
): DelayGroup | undefined {
  const ofMembers = delayed.filter(({ cause }) => cause.kind !== 'network')
  const leastS = Math.min(...delayed.map((cycle) => lostS([cycle])))
  const outliers = ofMembers.filter((cycle) => lostS([cycle]) > OUTLIER_FACTOR * leastS)
  const members = new Set(ofMembers.flatMap(placesOf).filter((one) => one !== UNKNOWN_MEMBER))
  const groups = [...members].flatMap((member) => {
    const unlikely = [ofMembers, outliers].flatMap((cycles) => beyondChance(member, cycles, size))
    return unlikely.length === 0 ? [] : { member, cycles: [...new Set(unlikely)] }
  })
  // The sort is stable, so a tie goes to the target of the slower probe.
  return groups.sort((one, other) => lostS(other.cycles) - lostS(one.cycles))[0]
}

export function lostS(cycles: readonly Delayed[]): number {
  return cycles.reduce((sum, { cause, answerS }) => sum + (cause.delayS ?? answerS ?? 0), 0)
}

/** The member's probes in each role in which it has too many: as the target, as the prober, or as either. */
function beyondChance(member: string, cycles: readonly Delayed[], size: ClusterSize): Delayed[] {
  const { nodes, peers = 0 } = size
  const own = cycles.filter((cycle) => placesOf(cycle).includes(member))
  const { asTarget, asProber } = sharesOf(member, size)
  // A delay that is known to lie in one of the two members counts only for that one.
  const eitherChances = cycles.map((cycle) =>
    isLocated(cycle) ? Math.max(asProber, asTarget) : asProber + asTarget,
  )
  const asEither = eitherChances.reduce((sum, chance) => sum + chance, 0) / cycles.length
  const roles = [
    { hits: own.filter(({ target }) => target === member), chance: asTarget },
    { hits: own.filter(({ agent }) => agent === member), chance: asProber },
    { hits: own, chance: Math.min(1, asEither) },
  ]
  return roles.flatMap(({ hits, chance }) =>
    binomialTail(hits.length, cycles.length, chance) * (nodes + peers) <= CHANCE_MAX ? hits : [],
  )
}

/** The member's share of all probes in each role, and at least an even one. The seed of a star is the target of most. */
function sharesOf(
  member: string,
  { nodes, peers = 0, members = [] }: ClusterSize,
): { readonly asTarget: number; readonly asProber: number } {
  const own = members.find(({ agent }) => agent === member)
  const shareOf = (countOf: (one: (typeof members)[number]) => number): number =>
    own && countOf(own) > 0 ? countOf(own) / members.reduce((sum, one) => sum + countOf(one), 0) : 0
  return {
    asTarget: Math.max(1 / (nodes + peers), peers > 0 ? 0 : shareOf(({ probed }) => probed ?? 0)),
    asProber: Math.max(
      1 / nodes,
      shareOf(({ probes }) => probes.sent ?? 0),
    ),
  }
}

function isLocated(cycle: Delayed): boolean {
  return placesOf(cycle).length === 1
}

/** The members that may have delayed a probe. */
function placesOf({ cause, agent, target }: Delayed): string[] {
  const member = cause.member ?? cause.delayedBy
  return member === undefined ? [target, agent] : [member]
}
