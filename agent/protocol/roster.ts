/**
 * The initial member list shared by all members of a simulated cluster, which therefore need not join. Each member
 * stores and syncs only its differences from the roster (see `roster-member-list.ts`).
 */
import { asUpdate, type Member, newMember } from './member.ts'
import type { Address, MemberUpdate } from './message.ts'

function rosterMember(address: Address): Member {
  const member = {
    ...newMember({ member: address, status: 'alive', incarnation: 0 }),
    isVerified: true,
  }
  return Object.freeze(member)
}

export class Roster {
  readonly members: readonly Member[]
  readonly #byAddress: ReadonlyMap<Address, Member>

  constructor(addresses: readonly Address[]) {
    this.members = addresses.map(rosterMember)
    this.#byAddress = new Map(this.members.map((member) => [member.address, member]))
  }

  get(address: Address): Member | undefined {
    return this.#byAddress.get(address)
  }
}

/** The member list sent in a state sync. */
export type SyncedState = {
  readonly members: readonly MemberUpdate[]
  /** The members not listed in `members` are as in the roster, except those in `apart`, which have diverged from it. */
  readonly others?: { readonly roster: Roster; readonly apart: ReadonlySet<Address> }
}

/** Expands a synced member list into one update per member. */
export function expandState({ members, others }: SyncedState): readonly MemberUpdate[] {
  if (others === undefined) return members
  const { roster, apart } = others
  return [...members, ...roster.members.filter(({ address }) => !apart.has(address)).map(asUpdate)]
}
