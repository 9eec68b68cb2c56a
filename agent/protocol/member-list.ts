/**
 * Every other member that this agent has heard of, with their number by status, their turns to be probed and
 * told news, and random choice among them. What news means is decided in `membership.ts`.
 */

import { type Random, sample } from './chance.ts'
import { asUpdate, isActive, isLost, type Member, newMember } from './member.ts'
import type { Address, MemberUpdate, Status } from './message.ts'
import { allOf, type Told } from './roster.ts'
import { RoundRobin } from './round-robin.ts'

/** So many members are tried at random before all are looked at. Most that are looked for are common. */
const TRIES = 8
/** One of them is enough to find the others again. */
const FORMER_MAX = 64

export class MemberList {
  readonly #byAddress = new Map<Address, Member>()
  readonly #counts: Record<Status, number>
  /** The dead, and those who have left. */
  readonly #gone = new Set<Member>()
  /** Those who were lost when they were forgotten, the last ones. */
  readonly #former = new Set<Address>()
  /** Whose turn it is to be probed, among the active members. */
  protected readonly targets: RoundRobin
  /** Whose turn it is to be told news, among those of them that have spoken, in another order. */
  protected readonly listeners: RoundRobin
  protected readonly random: Random

  /** `alive`: how many there are at first. */
  constructor(random: Random, alive = 0) {
    this.random = random
    this.#counts = { alive, suspect: 0, dead: 0, left: 0 }
    this.targets = new RoundRobin('probeTurn', random)
    this.listeners = new RoundRobin('newsTurn', random)
  }

  get(address: Address): Member | undefined {
    return this.#byAddress.get(address)
  }

  /** Some member that has never sent anything. */
  anySilent(): Member | undefined {
    for (const member of this.#byAddress.values()) if (!member.hasSpoken) return member
    return undefined
  }

  get former(): ReadonlySet<Address> {
    return this.#former
  }

  /** What an exchange tells of all of them. */
  told(): Told {
    return { members: Array.from(this.#byAddress.values(), asUpdate) }
  }

  /** What there is to hear in that when somebody else has told it. */
  toHear(told: Told): readonly MemberUpdate[] {
    return allOf(told)
  }

  get size(): number {
    const { alive, suspect, dead, left } = this.#counts
    return alive + suspect + dead + left
  }

  get counts(): Readonly<Record<Status, number>> {
    return this.#counts
  }

  /** Alive and suspect members and this agent itself: the n of the protocol's formulas. */
  get activeCount(): number {
    return this.#counts.alive + this.#counts.suspect + 1
  }

  /** How many members can be told news. */
  get listenerCount(): number {
    return this.listeners.size
  }

  add(update: MemberUpdate): Member {
    const member = newMember(update)
    this.#counts.alive++
    this.enlist(member)
    return member
  }

  setSpoken(member: Member): void {
    member.hasSpoken = true
    if (isActive(member)) this.listeners.add(member)
  }

  /** What this agent thinks of a member from now on. Returns the member, which may be another object. */
  setStatus(member: Member, status: Status, incarnation: number): Member {
    this.#counts[member.status]--
    this.#counts[status]++
    member.status = status
    member.incarnation = incarnation
    if (isActive(member)) {
      this.#gone.delete(member)
      this.targets.add(member)
      if (member.hasSpoken) this.listeners.add(member)
    } else {
      this.#gone.add(member)
      this.#endTurns(member)
    }
    return member
  }

  remove(member: Member): void {
    this.#byAddress.delete(member.address)
    this.#counts[member.status]--
    this.#gone.delete(member)
    this.#endTurns(member)
    if (!isLost(member)) return
    this.#former.add(member.address)
    const [oldest] = this.#former
    if (oldest !== undefined && FORMER_MAX < this.#former.size) this.#former.delete(oldest)
  }

  /** The next member to probe, or undefined when there is none. */
  nextTarget(): Member | undefined {
    return this.targets.next()
  }

  /** Up to `count` different members to tell news, in turn. */
  nextListeners(count: number): Member[] {
    const listeners = new Array<Member>(Math.min(count, this.listenerCount))
    for (let found = 0; found < listeners.length; ) {
      const next = this.nextListener() as Member
      if (!listeners.includes(next)) listeners[found++] = next
    }
    return listeners
  }

  /** Up to `count` random active members for which `passes` returns true. */
  choose(count: number, passes: (member: Member) => boolean): Member[] {
    const chosen = new Set<Member>()
    for (let tries = 0; tries < TRIES * count && chosen.size < count; tries++) {
      const member = this.anyActive()
      if (member !== undefined && passes(member)) chosen.add(member)
    }
    if (chosen.size === count) return [...chosen]
    const others = this.active().filter((member) => !chosen.has(member) && passes(member))
    return [...chosen, ...sample(others, count - chosen.size, this.random)]
  }

  /** A random one of those who are dead or have left, for which `passes` returns true. */
  chooseGone(passes: (member: Member) => boolean): Member | undefined {
    return this.#gone.size === 0
      ? undefined
      : sample([...this.#gone].filter(passes), 1, this.random)[0]
  }

  /** A member that is counted already takes its place among the others. */
  protected enlist(member: Member): void {
    this.#byAddress.set(member.address, member)
    this.#former.delete(member.address)
    this.targets.add(member)
    if (member.hasSpoken) this.listeners.add(member)
  }

  protected nextListener(): Member | undefined {
    return this.listeners.next()
  }

  protected anyActive(): Member | undefined {
    const { members } = this.targets
    return members[Math.floor(this.random() * members.length)]
  }

  protected active(): readonly Member[] {
    return this.targets.members
  }

  #endTurns(member: Member): void {
    this.targets.remove(member)
    this.listeners.remove(member)
  }
}
