/**
 * False accusations: a member was suspected or declared dead although it was up. One accusation is what one
 * accuser says about one incarnation of a member. Agents that only repeat it do not add another, but what
 * they think in the end decides how it ends.
 *
 * Old news is no false accusation: for a while after an outage, members that have not yet heard of the
 * restarted member's new incarnation rightly call the old one suspect or dead.
 *
 * Changes are judged as they come and then forgotten, because a restless cluster makes millions of them.
 */
import type { Accusation, RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { IncarnationHistory } from './incarnation-history.ts'
import { excuses, type Outage } from './outages.ts'
import { ToldLives } from './told-lives.ts'

/** All are counted, and so many are told of. */
const LISTED_MAX = 10_000
/** Nobody repeats what was said of an incarnation when there have been so many newer ones. */
const INCARNATIONS_MAX = 64

/** Who goes down thinks nothing of anybody any more. */
const ENDS_VIEWS: ReadonlySet<Outage['kind']> = new Set(['crash', 'leave'])

type Change = ViewChange & { readonly incarnation: number }

type Case = {
  readonly member: string
  readonly incarnation: number
  readonly by: string
  readonly startedAtS: number
  /** Agents that suspect the member at the moment, because of this accusation. */
  readonly holders: Set<string>
  confirmedAtS: number | undefined
  refutedAtS: number | undefined
  endedAtS: number
}

export class Accusations {
  readonly #graceS: number
  readonly #listedMax: number
  /** Earlier suspicions are not counted. */
  readonly #fromS: number
  #suspicions = 0
  #deaths = 0
  readonly #listed: Case[] = []
  /** By member, then by incarnation, then by accuser. */
  readonly #cases = new Map<string, Map<number, Map<string, Case>>>()
  /** By agent, then by member. */
  readonly #heldBy = new Map<string, Map<string, Case>>()
  readonly #incarnations: IncarnationHistory
  readonly #lives = new ToldLives()

  /** `graceS`: how long after an outage old news may still travel: a suspicion and a few probe intervals. */
  constructor(graceS: number, listedMax = LISTED_MAX, fromS = 0) {
    this.#fromS = fromS
    this.#graceS = graceS
    this.#listedMax = listedMax
    this.#incarnations = new IncarnationHistory(graceS)
  }

  /**
   * More changes, in the order of their times, with all outages until then. Only accusations that begin at or
   * after zero and before `endS` count, because that is the measured part.
   */
  take(
    changes: readonly ViewChange[],
    outages: readonly Outage[],
    endS = Number.POSITIVE_INFINITY,
  ): void {
    const outagesOf = Map.groupBy(outages, ({ member }) => member)
    for (const change of changes) {
      this.#incarnations.take(change)
      const incarnation = this.#lives.of(change)
      this.#judge({ ...change, incarnation }, outagesOf.get(change.member) ?? [], endS)
    }
  }

  /** In the order of their beginnings; those that are not listed are counted all the same. */
  conclude(outages: readonly Outage[]): Pick<RunRecord, 'accusations' | 'falsePositives'> {
    return {
      accusations: this.#listed.map((entry) => concluded(entry, outages)),
      falsePositives: { suspicions: this.#suspicions, deaths: this.#deaths },
    }
  }

  #judge(change: Change, outages: readonly Outage[], endS: number): void {
    const { agent, member, status, incarnation, atS } = change
    const heldBy = mapIn(this.#heldBy, agent)
    const held = heldBy.get(member)
    if (held !== undefined && !(status === 'suspect' && incarnation === held.incarnation)) {
      heldBy.delete(member)
      this.#settle(held, change, outages)
    }
    if (status !== 'suspect' && status !== 'dead') return
    if (status === 'dead' && held?.incarnation === incarnation) return
    if (atS < this.#fromS || atS >= endS || !this.#isFalse(change, outages)) return
    const accusation = this.#findOrOpen(change)
    if (status === 'dead') {
      this.#confirm(accusation, atS)
      accusation.endedAtS = Math.max(accusation.endedAtS, atS)
    } else {
      accusation.holders.add(agent)
      heldBy.set(member, accusation)
    }
  }

  #settle(held: Case, change: Change, outages: readonly Outage[]): void {
    held.holders.delete(change.agent)
    held.endedAtS = Math.max(held.endedAtS, change.atS)
    if (change.status === 'alive') held.refutedAtS ??= change.atS
    // A member that has gone down in the meantime is rightly declared dead.
    const confirms = change.status === 'dead' && change.incarnation === held.incarnation
    const isExcused = outages.some(
      (one) => one.fromS <= change.atS && change.atS < one.toS && excuses(one, change.agent),
    )
    if (confirms && !isExcused) this.#confirm(held, change.atS)
  }

  #confirm(entry: Case, atS: number): void {
    if (entry.confirmedAtS !== undefined) return
    entry.confirmedAtS = atS
    this.#deaths += 1
  }

  /**
   * The accusation that this change repeats, or a new one. A dead verdict belongs to any accusation of the same
   * incarnation.
   */
  #findOrOpen({ agent, by, member, incarnation, status, atS }: Change): Case {
    const accuser = by ?? agent
    const ofMember = mapIn(this.#cases, member)
    const about = mapIn(ofMember, incarnation)
    const [first] = status === 'dead' ? about.values() : []
    const known = about.get(accuser) ?? first
    if (known !== undefined) return known
    const opened: Case = {
      member,
      incarnation,
      by: accuser,
      startedAtS: atS,
      holders: new Set(),
      confirmedAtS: undefined,
      refutedAtS: undefined,
      endedAtS: atS,
    }
    about.set(accuser, opened)
    this.#suspicions += 1
    if (this.#listed.length < this.#listedMax) this.#listed.push(opened)
    const [oldest] = ofMember.keys()
    if (ofMember.size > INCARNATIONS_MAX && oldest !== undefined) ofMember.delete(oldest)
    return opened
  }

  /** `outages` are those of the member. */
  #isFalse(change: Change, outages: readonly Outage[]): boolean {
    const { agent, by, member, atS, incarnation } = change
    return !outages.some((outage) => {
      const { fromS, toS } = outage
      if (fromS <= atS && atS < toS) return excuses(outage, agent)
      // There are no stale updates about a member that has just joined for the first time.
      const isOldNews = Number.isFinite(fromS) && toS <= atS && atS < toS + this.#graceS
      if (!isOldNews || !excuses(outage, by ?? agent)) return false
      // Where nobody tells incarnations, nobody can say that it is new.
      if (!this.#incarnations.isTold(member)) return true
      return incarnation <= this.#incarnations.highestBefore(member, toS)
    })
  }
}

function mapIn<K, L, V>(maps: Map<K, Map<L, V>>, key: K): Map<L, V> {
  let map = maps.get(key)
  if (map === undefined) {
    map = new Map()
    maps.set(key, map)
  }
  return map
}

function concluded(entry: Case, outages: readonly Outage[]): Accusation {
  const { member, by, startedAtS } = entry
  // The suspicion of an agent that goes down ends with it.
  const isHeld = [...entry.holders].some(
    (agent) =>
      !outages.some((o) => o.member === agent && ENDS_VIEWS.has(o.kind) && o.fromS >= startedAtS),
  )
  const down = outages.find(
    (o) => o.member === member && o.kind !== 'apart' && o.fromS >= startedAtS,
  )
  if (entry.confirmedAtS !== undefined) {
    return { member, by, startedAtS, endedAtS: entry.confirmedAtS, outcome: 'confirmed' }
  }
  if (down !== undefined && (isHeld || down.fromS < entry.endedAtS)) {
    return { member, by, startedAtS, endedAtS: down.fromS, outcome: 'superseded' }
  }
  if (isHeld) return { member, by, startedAtS, endedAtS: null, outcome: 'open' }
  const outcome = entry.refutedAtS === undefined ? 'superseded' : 'refuted'
  return { member, by, startedAtS, endedAtS: entry.endedAtS, outcome }
}
