/**
 * Stores every other member that this agent knows. It counts them by status, keeps the round-robin orders for probes
 * and gossip, and picks random members. `membership.ts` decides how updates change the list.
 */

import { asUpdate, isActive, isVerifiedDead, type Member, newMember } from './member.ts'
import type { Address, MemberUpdate, Status } from './message.ts'
import { type Random, sample } from './random-choice.ts'
import { expandState, type SyncedState } from './roster.ts'
import { RoundRobin } from './round-robin.ts'

/** Random draws per wanted member before falling back to a full scan. Most filters match most members. */
const DRAWS_PER_MEMBER = 8
/** The number of reaped addresses to keep. Reaching one of them is enough to rediscover the whole cluster. */
const REAPED_ADDRESSES_MAX = 64

export class MemberList {
  readonly #byAddress = new Map<Address, Member>()
  readonly #counts: Record<Status, number>
  /** Members that are dead or have left. */
  readonly #gone = new Set<Member>()
  /** The addresses of the most recently reaped members that were verified and dead. */
  readonly #reapedAddresses = new Set<Address>()
  /** The probe order of the active members. */
  protected readonly targets: RoundRobin
  /** The gossip order of the active, verified members. It is independent of the probe order. */
  protected readonly gossipTargets: RoundRobin
  protected readonly random: Random

  /** `alive` is the initial count of alive members, for a subclass that stores them elsewhere. */
  constructor(random: Random, alive = 0) {
    this.random = random
    this.#counts = { alive, suspect: 0, dead: 0, left: 0 }
    this.targets = new RoundRobin('probeIndex', random)
    this.gossipTargets = new RoundRobin('gossipIndex', random)
  }

  get(address: Address): Member | undefined {
    return this.#byAddress.get(address)
  }

  /** Returns any member from which no message has been received. */
  anyUnverified(): Member | undefined {
    for (const member of this.#byAddress.values()) if (!member.isVerified) return member
    return undefined
  }

  get former(): ReadonlySet<Address> {
    return this.#reapedAddresses
  }

  /** The list as it is sent in a state sync. */
  syncedState(): SyncedState {
    return { members: Array.from(this.#byAddress.values(), asUpdate) }
  }

  /** The updates to apply from a list received in a state sync. */
  updatesFrom(synced: SyncedState): readonly MemberUpdate[] {
    return expandState(synced)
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

  /** The number of members that can receive gossip. */
  get gossipTargetCount(): number {
    return this.gossipTargets.size
  }

  add(update: MemberUpdate): Member {
    const member = newMember(update)
    this.#counts.alive++
    this.insert(member)
    return member
  }

  setVerified(member: Member): void {
    member.isVerified = true
    if (isActive(member)) this.gossipTargets.add(member)
  }

  /** Changes a member's status. Returns the member, which a subclass may have replaced with a copy. */
  setStatus(member: Member, status: Status, incarnation: number): Member {
    this.#counts[member.status]--
    this.#counts[status]++
    member.status = status
    member.incarnation = incarnation
    if (isActive(member)) {
      this.#gone.delete(member)
      this.targets.add(member)
      if (member.isVerified) this.gossipTargets.add(member)
    } else {
      this.#gone.add(member)
      this.#removeFromOrders(member)
    }
    return member
  }

  remove(member: Member): void {
    this.#byAddress.delete(member.address)
    this.#counts[member.status]--
    this.#gone.delete(member)
    this.#removeFromOrders(member)
    if (!isVerifiedDead(member)) return
    this.#reapedAddresses.add(member.address)
    const [oldest] = this.#reapedAddresses
    if (oldest !== undefined && REAPED_ADDRESSES_MAX < this.#reapedAddresses.size)
      this.#reapedAddresses.delete(oldest)
  }

  /** The next member to probe, or undefined when there is none. */
  nextTarget(): Member | undefined {
    return this.targets.next()
  }

  /** The next `count` distinct gossip targets, or fewer if there are not enough. */
  nextGossipTargets(count: number): Member[] {
    const gossipTargets = new Array<Member>(Math.min(count, this.gossipTargetCount))
    for (let filled = 0; filled < gossipTargets.length;) {
      const next = this.nextGossipTarget() as Member
      if (!gossipTargets.includes(next)) gossipTargets[filled++] = next
    }
    return gossipTargets
  }

  /** Up to `count` random active members for which `filter` returns true. */
  choose(count: number, filter: (member: Member) => boolean): Member[] {
    const chosen = new Set<Member>()
    for (let tries = 0; tries < DRAWS_PER_MEMBER * count && chosen.size < count; tries++) {
      const member = this.anyActive()
      if (member !== undefined && filter(member)) chosen.add(member)
    }
    if (chosen.size === count) return [...chosen]
    const candidates = this.active().filter((member) => !chosen.has(member) && filter(member))
    return [...chosen, ...sample(candidates, count - chosen.size, this.random)]
  }

  /** A random dead or departed member for which `filter` returns true. */
  chooseGone(filter: (member: Member) => boolean): Member | undefined {
    return this.#gone.size === 0
      ? undefined
      : sample([...this.#gone].filter(filter), 1, this.random)[0]
  }

  /** Adds a member to the index and the round-robin orders. The caller has already counted it. */
  protected insert(member: Member): void {
    this.#byAddress.set(member.address, member)
    this.#reapedAddresses.delete(member.address)
    this.targets.add(member)
    if (member.isVerified) this.gossipTargets.add(member)
  }

  protected nextGossipTarget(): Member | undefined {
    return this.gossipTargets.next()
  }

  protected anyActive(): Member | undefined {
    const { members } = this.targets
    return members[Math.floor(this.random() * members.length)]
  }

  protected active(): readonly Member[] {
    return this.targets.members
  }

  #removeFromOrders(member: Member): void {
    this.targets.remove(member)
    this.gossipTargets.remove(member)
  }
}
