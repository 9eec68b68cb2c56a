/**
 * Translates between the script's incarnations and foca's identities.
 *
 * In the script, a higher incarnation overrides a death. In foca, down is final for an identity, and the member returns with
 * a new one, whose incarnations start again at 0. Each identity therefore stands for a range of the script's incarnations.
 * A peer takes a new identity with its first incarnation after a death that a real member has seen.
 */
import { isActive } from '../../../agent/protocol/member.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { isPeerAddress } from '../../network/lan.ts'
import type { FocaMember, Identity } from './foca-codec.ts'

/** The newest identity of an address, and its range of the script's incarnations so far. */
type Life = {
  readonly id: Identity
  readonly first: number
  latest: number
  /** Whether a real member has seen it down. */
  isDown: boolean
}

/** Any time of this century takes as many bytes as a real start time. */
const PEER_STARTED_MS = Date.UTC(2025, 0)

export class FocaIdentities {
  readonly #lives = new Map<Address, Life>()

  /** The identity and incarnation for a message's header. */
  current(address: Address): FocaMember {
    const { id, first, latest } = this.#lifeOf(address)
    return { id, incarnation: latest - first, state: 'alive' }
  }

  /** Whether a header says nothing new about its sender. */
  isCurrent({ id, incarnation }: FocaMember): boolean {
    const life = this.#lives.get(id.address)
    if (life === undefined) return false
    return compare(id, life.id) === 0 && life.first + incarnation <= life.latest
  }

  /** Call `markSent` too if the result goes into a message. */
  write({ member, status, incarnation }: MemberUpdate): FocaMember {
    let life = this.#lifeOf(member)
    if (life.isDown && incarnation > life.latest && isPeerAddress(member)) {
      life = this.#begin({ ...life.id, renewals: life.id.renewals + 1 }, incarnation)
    }
    life.latest = Math.max(life.latest, incarnation)
    const state = status === 'alive' || status === 'suspect' ? status : 'down'
    return { id: life.id, incarnation: Math.max(0, incarnation - life.first), state }
  }

  markSent(update: MemberUpdate): void {
    if (!isActive(update)) this.#lifeOf(update.member).isDown = true
  }

  /** Undefined for an identity that has been replaced. */
  read({ id, incarnation, state }: FocaMember): MemberUpdate | undefined {
    const member = id.address
    const isPeer = isPeerAddress(member)
    let life = this.#lifeOf(member, isPeer ? undefined : id)
    if (!isPeer && compare(id, life.id) > 0) life = this.#begin(id, life.latest + 1)
    if (compare(id, life.id) !== 0) return undefined
    const inScript = life.first + incarnation
    life.latest = Math.max(life.latest, inScript)
    if (state !== 'down') return { member, status: state, incarnation: inScript }
    life.isDown = true
    // Down overrides every incarnation of its identity.
    return { member, status: 'dead', incarnation: life.latest }
  }

  #begin(id: Identity, first: number): Life {
    const life = { id, first, latest: first, isDown: false }
    this.#lives.set(id.address, life)
    return life
  }

  #lifeOf(address: Address, firstId?: Identity): Life {
    return getOrInsert(this.#lives, address, () =>
      this.#begin(firstId ?? { address, startedMs: PEER_STARTED_MS, renewals: 0 }, 1),
    )
  }
}

/** Positive if `one` is the newer identity of an address. */
function compare(one: Identity, other: Identity): number {
  return one.startedMs - other.startedMs || one.renewals - other.renewals
}
