/**
 * Counts false positives: a member was suspected or declared dead although it was running. An `Accusation` is one
 * reporter's suspicion of one incarnation of a member. Agents that only learn of the suspicion through gossip do not
 * add to the count, but their final views determine its outcome.
 *
 * Stale updates are not false positives. For a while after an outage, members that have not yet received the restarted
 * member's new incarnation are right to call the old one suspect or dead.
 *
 * Changes are processed as a stream and not stored, because an unstable cluster produces millions of them.
 */
import type { Accusation, RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { IncarnationHistory, InferredIncarnations } from './incarnations.ts'
import { excuses, type Outage } from './outages.ts'
import { Relapses } from './relapses.ts'

/** All accusations are counted, but only this many are listed. */
const LISTED_MAX = 10_000
/** An incarnation is forgotten once there are this many newer ones, because no agent still repeats updates about it. */
const INCARNATIONS_MAX = 64

/** After these outages, a member has lost its view of its peers, including any suspicions. */
const ENDS_VIEWS: ReadonlySet<Outage['kind']> = new Set(['crash', 'leave'])

type Change = ViewChange & { readonly incarnation: number }

type TrackedAccusation = {
  readonly member: string
  readonly incarnation: number
  /** The reporter: the agent that raised the suspicion. */
  readonly by: string
  readonly startedAtS: number
  /** The agents that currently suspect the member as a result of this reporter's suspicion. */
  readonly holders: Set<string>
  confirmedAtS: number | undefined
  refutedAtS: number | undefined
  endedAtS: number
}

export class Accusations {
  readonly relapses: Relapses
  readonly #graceS: number
  readonly #listedMax: number
  /** Earlier suspicions are not counted. */
  readonly #fromS: number
  #suspicions = 0
  #deaths = 0
  readonly #listed: TrackedAccusation[] = []
  /** By member, then by incarnation, then by reporter. */
  readonly #accusationsByMember = new Map<string, Map<number, Map<string, TrackedAccusation>>>()
  /** The accusation behind each current suspicion, by agent and then by suspected member. */
  readonly #activeByAgent = new Map<string, Map<string, TrackedAccusation>>()
  readonly #incarnations: IncarnationHistory
  readonly #inferredIncarnations = new InferredIncarnations()

  /** `graceS` is how long stale updates may circulate after an outage: a suspicion timeout plus a few probe intervals. */
  constructor(graceS: number, listedMax = LISTED_MAX, fromS = 0) {
    this.#fromS = fromS
    this.#graceS = graceS
    this.#listedMax = listedMax
    this.#incarnations = new IncarnationHistory(graceS)
    this.relapses = new Relapses(graceS)
  }

  /**
   * Processes further changes in time order, given all outages up to then. Only accusations that begin within the
   * measurement, at or after `fromS` and before `endS`, are counted.
   */
  take(
    changes: readonly ViewChange[],
    outages: readonly Outage[],
    endS = Number.POSITIVE_INFINITY,
  ): void {
    const outagesOf = Map.groupBy(outages, ({ member }) => member)
    for (const change of changes) {
      this.#incarnations.take(change)
      const incarnation = this.#inferredIncarnations.of(change)
      const ofMember = outagesOf.get(change.member) ?? []
      this.#judge({ ...change, incarnation }, ofMember, endS)
      if (change.atS < endS && !this.#incarnations.hasIncarnations(change.member))
        this.relapses.take(change, ofMember)
    }
  }

  /** Lists the accusations by start time. The counts also include those beyond the list's limit. */
  conclude(outages: readonly Outage[]): Pick<RunRecord, 'accusations' | 'falsePositives'> {
    return {
      accusations: this.#listed.map((entry) => concluded(entry, outages)),
      falsePositives: { suspicions: this.#suspicions, deaths: this.#deaths },
    }
  }

  #judge(change: Change, outages: readonly Outage[], endS: number): void {
    const { agent, member, status, incarnation, atS } = change
    const activeByMember = mapIn(this.#activeByAgent, agent)
    const active = activeByMember.get(member)
    if (active !== undefined && !(status === 'suspect' && incarnation === active.incarnation)) {
      activeByMember.delete(member)
      this.#settle(active, change, outages)
    }
    if (status !== 'suspect' && status !== 'dead') return
    if (status === 'dead' && active?.incarnation === incarnation) return
    if (atS < this.#fromS || atS >= endS || !this.#isFalse(change, outages)) return
    const accusation = this.#findOrOpen(change)
    if (status === 'dead') {
      this.#confirm(accusation, atS)
      accusation.endedAtS = Math.max(accusation.endedAtS, atS)
    } else {
      accusation.holders.add(agent)
      activeByMember.set(member, accusation)
    }
  }

  #settle(active: TrackedAccusation, change: Change, outages: readonly Outage[]): void {
    active.holders.delete(change.agent)
    active.endedAtS = Math.max(active.endedAtS, change.atS)
    if (change.status === 'alive') active.refutedAtS ??= change.atS
    // A member that has gone down in the meantime is rightly declared dead.
    const confirms = change.status === 'dead' && change.incarnation === active.incarnation
    const isExcused = outages.some(
      (one) => one.fromS <= change.atS && change.atS < one.toS && excuses(one, change.agent),
    )
    if (confirms && !isExcused) this.#confirm(active, change.atS)
  }

  #confirm(entry: TrackedAccusation, atS: number): void {
    if (entry.confirmedAtS !== undefined) return
    entry.confirmedAtS = atS
    this.#deaths += 1
  }

  /**
   * Returns the accusation that this change repeats, or opens a new one. A `dead` status joins any existing accusation of
   * the same incarnation.
   */
  #findOrOpen({ agent, by, member, incarnation, status, atS }: Change): TrackedAccusation {
    const accuser = by ?? agent
    const ofMember = mapIn(this.#accusationsByMember, member)
    const byAccuser = mapIn(ofMember, incarnation)
    const [first] = status === 'dead' ? byAccuser.values() : []
    const existing = byAccuser.get(accuser) ?? first
    if (existing !== undefined) return existing
    const created: TrackedAccusation = {
      member,
      incarnation,
      by: accuser,
      startedAtS: atS,
      holders: new Set(),
      confirmedAtS: undefined,
      refutedAtS: undefined,
      endedAtS: atS,
    }
    byAccuser.set(accuser, created)
    this.#suspicions += 1
    if (this.#listed.length < this.#listedMax) this.#listed.push(created)
    const [oldest] = ofMember.keys()
    if (ofMember.size > INCARNATIONS_MAX && oldest !== undefined) ofMember.delete(oldest)
    return created
  }

  /** Whether the change is a false positive. `outages` are the outages of the suspected member. */
  #isFalse(change: Change, outages: readonly Outage[]): boolean {
    const { agent, by, member, atS, incarnation } = change
    return !outages.some((outage) => {
      const { fromS, toS } = outage
      if (fromS <= atS && atS < toS) return excuses(outage, agent)
      // There are no stale updates about a member that has just joined for the first time.
      const mayBeStale = Number.isFinite(fromS) && toS <= atS && atS < toS + this.#graceS
      if (!mayBeStale || !excuses(outage, by ?? agent)) return false
      // If the implementation reports no incarnations, a stale update cannot be ruled out.
      if (!this.#incarnations.hasIncarnations(member)) return true
      return incarnation <= this.#incarnations.highestBefore(member, toS)
    })
  }
}

function mapIn<K, L, V>(maps: Map<K, Map<L, V>>, key: K): Map<L, V> {
  if (!maps.has(key)) maps.set(key, new Map())
  return maps.get(key) as Map<L, V>
}

function concluded(entry: TrackedAccusation, outages: readonly Outage[]): Accusation {
  const { member, by, startedAtS } = entry
  // An agent that crashed or left no longer suspects anyone.
  const isStillSuspected = [...entry.holders].some(
    (agent) =>
      !outages.some((o) => o.member === agent && ENDS_VIEWS.has(o.kind) && o.fromS >= startedAtS),
  )
  const nextOutage = outages.find(
    (o) => o.member === member && o.kind !== 'apart' && o.fromS >= startedAtS,
  )
  if (entry.confirmedAtS !== undefined) {
    return { member, by, startedAtS, endedAtS: entry.confirmedAtS, outcome: 'confirmed' }
  }
  if (nextOutage !== undefined && (isStillSuspected || nextOutage.fromS < entry.endedAtS)) {
    return { member, by, startedAtS, endedAtS: nextOutage.fromS, outcome: 'superseded' }
  }
  if (isStillSuspected) return { member, by, startedAtS, endedAtS: null, outcome: 'open' }
  const outcome = entry.refutedAtS === undefined ? 'superseded' : 'refuted'
  return { member, by, startedAtS, endedAtS: entry.endedAtS, outcome }
}
