/**
 * Reads big-endian numbers from bytes. Past their end it returns zeros and sets `failed`, so a decoder needs to check
 * only once, when it is done.
 */
export class Reader {
  readonly #source: Uint8Array
  #offset: number
  #failed = false

  constructor(source: Uint8Array, offset: number) {
    this.#source = source
    this.#offset = offset
  }

  get offset(): number {
    return this.#offset
  }

  /** Whether any read went past the end. */
  get failed(): boolean {
    return this.#failed
  }

  get atEnd(): boolean {
    return this.#source.length <= this.#offset
  }

  byte(): number {
    const value = this.#source[this.#offset]
    if (value === undefined) {
      this.#failed = true
      return 0
    }
    this.#offset++
    return value
  }

  u16(): number {
    return this.#number(2)
  }

  u32(): number {
    return this.#number(4)
  }

  /** Reads six bytes, the size of an IPv4 address with its port. */
  u48(): number {
    return this.#number(6)
  }

  /** A view into the bytes, not a copy. Empty when there are not that many left. */
  bytes(count: number): Uint8Array {
    if (this.#source.length - this.#offset < count) {
      this.#failed = true
      return this.#source.subarray(0, 0)
    }
    this.#offset += count
    return this.#source.subarray(this.#offset - count, this.#offset)
  }

  hex(count: number): string {
    let digits = ''
    for (const byte of this.bytes(count)) digits += byte.toString(16).padStart(2, '0')
    return digits
  }

  #number(sizeBytes: number): number {
    const end = this.#offset + sizeBytes
    if (this.#source.length < end) {
      this.#failed = true
      this.#offset = this.#source.length
      return 0
    }
    let value = 0
    for (let at = this.#offset; at < end; at++) value = value * 0x100 + (this.#source[at] as number)
    this.#offset = end
    return value
  }
}
