/**
 * Yields the numbers below `size` in a new random order each round. The order is computed from a key instead of being
 * stored, so that each of 100,000 simulated members can have its own order of 100,000. A Feistel network permutes the
 * numbers below the next power of four, and results that are too large are permuted again (cycle walking).
 */
import type { Random } from './random-choice.ts'

/** With fewer rounds, the permutations of small clusters are noticeably biased. */
const FEISTEL_ROUNDS = 8

export class KeyedOrder {
  readonly size: number
  readonly #random: Random
  readonly #halfBits: number
  #key = 0
  #turn: number

  constructor(size: number, random: Random) {
    this.size = size
    this.#random = random
    this.#halfBits = Math.ceil(Math.log2(Math.max(2, size)) / 2)
    this.#turn = size
  }

  /** How many turns are left in this round. */
  get left(): number {
    return this.size - this.#turn
  }

  begin(): void {
    this.#turn = 0
    this.#key = Math.floor(this.#random() * 0x1_0000_0000)
  }

  next(): number {
    if (this.#turn === this.size) this.begin()
    let number = this.#turn++
    do number = this.#permute(number)
    while (this.size <= number)
    return number
  }

  #permute(number: number): number {
    const bits = this.#halfBits
    const mask = (1 << bits) - 1
    let left = number >>> bits
    let right = number & mask
    for (let round = 1; round <= FEISTEL_ROUNDS; round++) {
      const nextRight = left ^ (keyedHash(right + (round << bits), this.#key) & mask)
      left = right
      right = nextRight
    }
    return (left << bits) | right
  }
}

/** Hashes a value with a key, in the manner of MurmurHash3's finalizer. */
function keyedHash(value: number, key: number): number {
  let bits = Math.imul(value ^ key, 0x85ebca6b)
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
  return bits ^ (bits >>> 16)
}
