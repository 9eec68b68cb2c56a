/**
 * Round-robin selection of members, in a new random order each round (SWIM paper, §4.3). Every member has one turn per
 * round, so two of its turns are at most 2n − 1 apart. New members get a random position. All operations are O(1).
 */

import type { Member } from './member.ts'
import type { Random } from './random-choice.ts'

export class RoundRobin {
  /** The members before `#nextIndex` have had their turn in this round. The remaining members are unordered. */
  readonly #members: Member[] = []
  /** The field of `Member` that holds its index in this order. */
  readonly #indexField: 'probeIndex' | 'gossipIndex'
  readonly #random: Random
  #nextIndex = 0

  constructor(indexField: 'probeIndex' | 'gossipIndex', random: Random) {
    this.#indexField = indexField
    this.#random = random
  }

  get size(): number {
    return this.#members.length
  }

  /** How many turns are left in this round. */
  get left(): number {
    return this.#members.length - this.#nextIndex
  }

  /** The members, in no particular order. */
  get members(): readonly Member[] {
    return this.#members
  }

  add(member: Member): void {
    if (0 <= member[this.#indexField]) return
    const waitsForNextRound = this.#random() * (this.#members.length + 1) < this.#nextIndex
    member[this.#indexField] = this.#members.length
    this.#members.push(member)
    if (waitsForNextRound) this.#swap(this.#nextIndex++, this.#members.length - 1)
  }

  remove(member: Member): void {
    let index = member[this.#indexField]
    if (index < 0) return
    if (index < this.#nextIndex) {
      this.#nextIndex--
      this.#swap(index, this.#nextIndex)
      index = this.#nextIndex
    }
    this.#swap(index, this.#members.length - 1)
    this.#members.pop()
    member[this.#indexField] = -1
  }

  begin(): void {
    this.#nextIndex = 0
  }

  /** The next member, or undefined if there are none. */
  next(): Member | undefined {
    const { length } = this.#members
    if (length === 0) return undefined
    if (length <= this.#nextIndex) this.begin()
    this.#swap(
      this.#nextIndex,
      this.#nextIndex + Math.floor(this.#random() * (length - this.#nextIndex)),
    )
    return this.#members[this.#nextIndex++]
  }

  #swap(firstIndex: number, secondIndex: number): void {
    const first = this.#members[firstIndex] as Member
    const second = this.#members[secondIndex] as Member
    this.#members[firstIndex] = second
    this.#members[secondIndex] = first
    second[this.#indexField] = firstIndex
    first[this.#indexField] = secondIndex
  }
}
