/** Finds the members that can be held responsible for slow probes. Any member takes part in some of them by chance. */
import type { SlowCycle } from '../../../records/run-record.ts'
import type { SlowCause } from '../../../records/slow-cause.ts'
import { binomialTail } from '../../../statistics/binomial.ts'

export type Delayed = SlowCycle & { readonly cause: SlowCause }

/** Only `nodes` send probes. Scripted peers are further targets. */
export type ClusterSize = { readonly nodes: number; readonly peers?: number | undefined }

/** A null `member` stands for the network. */
export type DelayGroup = { readonly member: string | null; readonly cycles: readonly Delayed[] }

/** For one test of all members. The tests overlap, and together name a member by chance in under one run of twenty. */
const CHANCE_MAX = 0.02
/** Probes that lost this many times as much as the least delayed one are also tested by themselves. */
const OUTLIER_FACTOR = 10

/** The groups with a known cause, and those that are clearly too large for chance. The most time lost comes first. */
export function delayGroups(delayed: readonly Delayed[], size: ClusterSize): DelayGroup[] {
  const leastS = Math.min(...delayed.map((cycle) => lostS([cycle])))
  const outliers = delayed.filter((cycle) => lostS([cycle]) > OUTLIER_FACTOR * leastS)
  const groups = [...new Set(delayed.flatMap(placesOf))].flatMap((member) => {
    const located = delayed.filter((one) => isLocated(one) && placesOf(one).includes(member))
    const hasCause = located.some(({ cause }) => cause.kind !== 'unknown')
    const unlikely = [delayed, outliers].flatMap((cycles) => beyondChance(member, cycles, size))
    const chosen = new Set([...(hasCause || unlikely.length > 0 ? located : []), ...unlikely])
    return chosen.size === 0 ? [] : { member, cycles: [...chosen] }
  })
  // The sort is stable, so a tie goes to the target of the slower probe.
  return groups.sort((one, other) => lostS(other.cycles) - lostS(one.cycles))
}

export function lostS(cycles: readonly Delayed[]): number {
  return cycles.reduce((sum, { cause, answerS }) => sum + (cause.delayS ?? answerS ?? 0), 0)
}

/** The member's probes in each role in which it has too many: as the target, as the prober, or as either. */
function beyondChance(
  member: string | null,
  cycles: readonly Delayed[],
  { nodes, peers = 0 }: ClusterSize,
): Delayed[] {
  if (member === null) return []
  const own = cycles.filter((cycle) => placesOf(cycle).includes(member))
  const [asTarget, asProber] = [1 / (nodes + peers), 1 / nodes]
  // A delay that is known to lie in one of the two members counts only for that one.
  const eitherChances = cycles.map((cycle) => asProber + (isLocated(cycle) ? 0 : asTarget))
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

function isLocated(cycle: Delayed): boolean {
  return placesOf(cycle).length === 1
}

/** The members that may have delayed a probe. Null stands for the network. */
function placesOf({ cause, agent, target }: Delayed): (string | null)[] {
  if (cause.kind !== 'unknown') return [cause.member]
  return cause.delayedBy === undefined ? [target, agent] : [cause.delayedBy]
}
