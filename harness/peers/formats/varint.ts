/** Unsigned integers with seven bits in each byte, the lowest first, as in Protocol Buffers, Snappy and postcard. */

/** Returns a binary string, like the writers in `msgpack.ts`. */
export function varint(value: number): string {
  return value < 128 ? String.fromCharCode(value) : varints([value])
}

export function varints(values: Iterable<number>): string {
  const bytes: number[] = []
  for (let rest of values) {
    for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128))
    bytes.push(rest)
  }
  return String.fromCharCode(...bytes)
}

/** Reads bytes in order. Beyond the end it returns zeros and sets `isCutOff`, so that a parser has to check only once. */
export class ByteReader {
  isCutOff = false
  readonly #bytes: Uint8Array
  #offset = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get leftBytes(): number {
    return this.#bytes.length - this.#offset
  }

  byte(): number {
    if (this.leftBytes > 0) return this.#bytes[this.#offset++] as number
    this.isCutOff = true
    return 0
  }

  take(length: number): Uint8Array {
    const taken = this.#bytes.subarray(this.#offset, this.#offset + length)
    this.#offset += taken.length
    this.isCutOff ||= taken.length < length
    return taken
  }

  bigEndian(length: number): number {
    return this.take(length).reduce((value, byte) => 256 * value + byte, 0)
  }

  littleEndian(length: number): number {
    return this.take(length).reduceRight((value, byte) => 256 * value + byte, 0)
  }

  /** Exact up to 53 bits. */
  varint(): number {
    let value = 0
    for (let weight = 1; weight < 2 ** 64; weight *= 128) {
      const byte = this.byte()
      value += weight * (byte & 127)
      if (byte < 128) break
    }
    return value
  }
}
