/**
 * The member list of a simulated agent, which stores only its differences from the shared roster. Unchanged members
 * are probed and gossiped to in a computed order. When a member's status changes, it is copied into the ordinary list.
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
  readonly #targets: KeyedOrder
  readonly #gossipTargets: KeyedOrder

  constructor(roster: Roster, self: Address, random: Random) {
    const { length } = roster.members
    super(random, length - 1)
    this.#roster = roster
    this.#diverged = new Set([self])
    this.#targets = new KeyedOrder(length, random)
    this.#gossipTargets = new KeyedOrder(length, random)
  }

  override get(address: Address): Member | undefined {
    const fromRoster = this.#diverged.has(address) ? undefined : this.#roster.get(address)
    return fromRoster ?? super.get(address)
  }

  override get gossipTargetCount(): number {
    return super.gossipTargetCount + this.#unchanged
  }

  override setStatus(member: Member, status: Status, incarnation: number): Member {
    return super.setStatus(this.#mutableCopy(member), status, incarnation)
  }

  override nextTarget(): Member | undefined {
    return this.#next(this.targets, this.#targets)
  }

  override syncedState(): SyncedState {
    return {
      ...super.syncedState(),
      others: { roster: this.#roster, apart: new Set(this.#diverged) },
    }
  }

  /** Skips members that are unchanged from the roster on both sides, because they would yield no update. */
  override updatesFrom(synced: SyncedState): readonly MemberUpdate[] {
    const { members, others } = synced
    if (others?.roster !== this.#roster) return super.updatesFrom(synced)
    const reaped = [...this.#diverged].filter(
      (address) => !others.apart.has(address) && super.get(address) === undefined,
    )
    return [...members, ...reaped.map((address) => asUpdate(this.#roster.get(address) as Member))]
  }

  protected override nextGossipTarget(): Member | undefined {
    return this.#next(this.gossipTargets, this.#gossipTargets)
  }

  protected override anyActive(): Member | undefined {
    const { members } = this.#roster
    const at = Math.floor(this.random() * (members.length + this.targets.size)) - members.length
    if (0 <= at) return this.targets.members[at]
    const member = members[at + members.length] as Member
    return this.#diverged.has(member.address) ? undefined : member
  }

  protected override active(): readonly Member[] {
    const fromRoster = this.#roster.members.filter(({ address }) => !this.#diverged.has(address))
    return [...super.active(), ...fromRoster]
  }

  get #unchanged(): number {
    return this.#roster.members.length - this.#diverged.size
  }

  /** Returns this agent's own mutable copy of a member, creating it on the first change. */
  #mutableCopy(member: Member): Member {
    if (this.#roster.get(member.address) !== member) return member
    this.#diverged.add(member.address)
    const own = newMember(asUpdate(member))
    own.isVerified = true
    this.insert(own)
    return own
  }

  /** Interleaves the stored and the computed order. They begin rounds together, so each member has one turn a round. */
  #next(own: RoundRobin, fromRoster: KeyedOrder): Member | undefined {
    if (this.#unchanged === 0) return own.next()
    for (;;) {
      const turns = own.left + fromRoster.left
      if (turns === 0) {
        own.begin()
        fromRoster.begin()
      } else if (0 < own.left && this.random() * turns < own.left) {
        return own.next()
      } else {
        const member = this.#roster.members[fromRoster.next()] as Member
        if (!this.#diverged.has(member.address)) return member
      }
    }
  }
}
