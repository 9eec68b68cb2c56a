/**
 * A cache keyed by byte ranges, so that a name which occurs a million times is converted to a string only once. Its size
 * is bounded: once it is full, values for new keys are computed on every lookup.
 */
import { asciiText, matchesText } from '../../../readers/ascii.ts'

/** Slots per entry, so that most lookups succeed at the first probe. */
const SPARSENESS = 4
/** The limit on linear probing, because crafted input could make all keys collide. */
const PROBES_MAX = 32
/** Longer keys are not cached. */
const KEY_BYTES_MAX = 512

export class ByteTable<Value> {
  readonly #make: (text: string) => Value
  readonly #entriesMax: number
  /**
   * Each slot's entry index plus one, or 0 if empty. Allocated on first use, because in a short capture most tables are
   * unused.
   */
  #slots = new Uint16Array(0)
  readonly #texts: string[] = []
  readonly #values: Value[] = []

  /** `entriesMax` must be a power of two below 65,536. */
  constructor(entriesMax: number, make: (text: string) => Value) {
    this.#make = make
    this.#entriesMax = entriesMax
  }

  /** Returns the value for the bytes in [from, to), which are read as one character each. */
  get(bytes: Uint8Array, from: number, to: number): Value {
    if (this.#slots.length === 0) this.#slots = new Uint16Array(this.#entriesMax * SPARSENESS)
    const slots = this.#slots
    const mask = slots.length - 1
    let hash = to - from
    for (let at = from; at < to; at++) hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0
    let slot = (hash ^ (hash >>> 15)) & mask
    for (let probe = 0; probe < PROBES_MAX; probe++) {
      const entry = (slots[slot] as number) - 1
      if (entry < 0) return this.#add(slot, asciiText(bytes, from, to))
      const text = this.#texts[entry] as string
      if (text.length === to - from && matchesText(bytes, from, text))
        return this.#values[entry] as Value
      slot = (slot + 1) & mask
    }
    return this.#make(asciiText(bytes, from, to))
  }

  #add(slot: number, text: string): Value {
    const value = this.#make(text)
    if (this.#texts.length < this.#entriesMax && text.length <= KEY_BYTES_MAX) {
      this.#texts.push(text)
      this.#slots[slot] = this.#values.push(value)
    }
    return value
  }
}
