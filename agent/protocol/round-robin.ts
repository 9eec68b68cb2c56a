/**
 * Round-robin selection of members, in a new random order each round (SWIM paper, §4.3). Every member has one turn per
 * round, so two of its turns are at most 2n − 1 apart. New members get a random position. All operations are O(1).
 */

import type { Member } from './member.ts'
import type { Random } from './random-choice.ts'

export class RoundRobin {
  /** Members before `#next` have had their turn in this round. The rest are unordered. */
  readonly #members: Member[] = []
  /** The field of `Member` that holds its index in this order. */
  readonly #indexField: 'probeIndex' | 'gossipIndex'
  readonly #random: Random
  #next = 0

  constructor(indexField: 'probeIndex' | 'gossipIndex', random: Random) {
    this.#indexField = indexField
    this.#random = random
  }

  get size(): number {
    return this.#members.length
  }

  /** How many turns are left in this round. */
  get left(): number {
    return this.#members.length - this.#next
  }

  /** The members, in no particular order. */
  get members(): readonly Member[] {
    return this.#members
  }

  add(member: Member): void {
    if (0 <= member[this.#indexField]) return
    const waitsForNextRound = this.#random() * (this.#members.length + 1) < this.#next
    member[this.#indexField] = this.#members.length
    this.#members.push(member)
    if (waitsForNextRound) this.#swap(this.#next++, this.#members.length - 1)
  }

  remove(member: Member): void {
    let index = member[this.#indexField]
    if (index < 0) return
    if (index < this.#next) {
      this.#next--
      this.#swap(index, this.#next)
      index = this.#next
    }
    this.#swap(index, this.#members.length - 1)
    this.#members.pop()
    member[this.#indexField] = -1
  }

  begin(): void {
    this.#next = 0
  }

  /** The next member, or undefined if there are none. */
  next(): Member | undefined {
    const { length } = this.#members
    if (length === 0) return undefined
    if (length <= this.#next) this.begin()
    this.#swap(this.#next, this.#next + Math.floor(this.#random() * (length - this.#next)))
    return this.#members[this.#next++]
  }

  #swap(one: number, other: number): void {
    const first = this.#members[one] as Member
    const second = this.#members[other] as Member
    this.#members[one] = second
    this.#members[other] = first
    second[this.#indexField] = one
    first[this.#indexField] = other
  }
}
