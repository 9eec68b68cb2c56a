/**
 * The member list of a simulated agent. To save memory, it stores only its differences from the roster that all agents
 * share. A member whose status changes is copied into the base class, `MemberList`, which keeps its own probe and
 * gossip orders. The unchanged members stay in the roster, and their orders are computed instead of stored.
 */

import { KeyedOrder } from './keyed-order.ts'
import { asUpdate, type Member, newMember } from './member.ts'
import { MemberList } from './member-list.ts'
import type { Address, MemberUpdate, Status } from './message.ts'
import type { Random } from './random-choice.ts'
import type { Roster, SyncedState } from './roster.ts'
import type { RoundRobin } from './round-robin.ts'

export class RosterMemberList extends MemberList {
  readonly #roster: Roster
  /** This agent, and every member that has diverged from the roster, including those reaped since. */
  readonly #diverged: Set<Address>
  readonly #rosterProbeOrder: KeyedOrder
  readonly #rosterGossipOrder: KeyedOrder

  constructor(roster: Roster, self: Address, random: Random) {
    const { length } = roster.members
    super(random, length - 1)
    this.#roster = roster
    this.#diverged = new Set([self])
    this.#rosterProbeOrder = new KeyedOrder(length, random)
    this.#rosterGossipOrder = new KeyedOrder(length, random)
  }

  override get(address: Address): Member | undefined {
    const fromRoster = this.#diverged.has(address) ? undefined : this.#roster.get(address)
    return fromRoster ?? super.get(address)
  }

  override get gossipTargetCount(): number {
    return super.gossipTargetCount + this.#unchangedCount
  }

  override setStatus(member: Member, status: Status, incarnation: number): Member {
    return super.setStatus(this.#mutableCopy(member), status, incarnation)
  }

  override nextTarget(): Member | undefined {
    return this.#nextInterleaved(this.targets, this.#rosterProbeOrder)
  }

  override syncedState(): SyncedState {
    return {
      ...super.syncedState(),
      others: { roster: this.#roster, apart: new Set(this.#diverged) },
    }
  }

  /**
   * Returns the members that the peer lists explicitly, and the roster entries of members that this agent has reaped but
   * the peer holds unchanged. The peer's other unchanged members would change nothing here, and are skipped.
   */
  override updatesFrom(synced: SyncedState): readonly MemberUpdate[] {
    const { members, others } = synced
    if (others?.roster !== this.#roster) return super.updatesFrom(synced)
    const reaped = [...this.#diverged].filter(
      (address) => !others.apart.has(address) && super.get(address) === undefined,
    )
    return [...members, ...reaped.map((address) => asUpdate(this.#roster.get(address) as Member))]
  }

  protected override nextGossipTarget(): Member | undefined {
    return this.#nextInterleaved(this.gossipTargets, this.#rosterGossipOrder)
  }

  protected override anyActive(): Member | undefined {
    const { members } = this.#roster
    // One draw covers the roster (negative indexes) and the stored members. A diverged roster entry is a failed draw.
    const index = Math.floor(this.random() * (members.length + this.targets.size)) - members.length
    if (0 <= index) return this.targets.members[index]
    const member = members[index + members.length] as Member
    return this.#diverged.has(member.address) ? undefined : member
  }

  protected override active(): readonly Member[] {
    const fromRoster = this.#roster.members.filter(({ address }) => !this.#diverged.has(address))
    return [...super.active(), ...fromRoster]
  }

  get #unchangedCount(): number {
    return this.#roster.members.length - this.#diverged.size
  }

  /** Returns this agent's own mutable copy of a member, creating it on the first change. */
  #mutableCopy(member: Member): Member {
    if (this.#roster.get(member.address) !== member) return member
    this.#diverged.add(member.address)
    const copy = newMember(asUpdate(member))
    copy.isVerified = true
    this.insert(copy)
    return copy
  }

  /**
   * Picks the next member from either the stored order or the roster's order, at random in proportion to their remaining
   * turns. Both orders begin each round together, so every member has one turn per round.
   */
  #nextInterleaved(storedOrder: RoundRobin, rosterOrder: KeyedOrder): Member | undefined {
    if (this.#unchangedCount === 0) return storedOrder.next()
    for (;;) {
      const turnsLeft = storedOrder.left + rosterOrder.left
      if (turnsLeft === 0) {
        storedOrder.begin()
        rosterOrder.begin()
      } else if (0 < storedOrder.left && this.random() * turnsLeft < storedOrder.left) {
        return storedOrder.next()
      } else {
        const member = this.#roster.members[rosterOrder.next()] as Member
        if (!this.#diverged.has(member.address)) return member
      }
    }
  }
}
