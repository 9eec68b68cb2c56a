/**
 * Reads the MessagePack map that is the body of a memberlist message. memberlist uses the old specification, in which
 * text and bytes are one type. @msgpack/msgpack can read that, but returns nothing for a map that a capture cut short.
 */
import { addressAt } from '../packets/address.ts'
import { hashBytes, textAt, uint8 } from '../packets/bytes.ts'

const NAMES = [
  'Addr',
  'Algo',
  'Buf',
  'Error',
  'From',
  'Incarnation',
  'Join',
  'Meta',
  'Name',
  'Node',
  'Nodes',
  'Payload',
  'Port',
  'SeqNo',
  'SourceAddr',
  'SourceNode',
  'SourcePort',
  'State',
  'Target',
  'UserMsgLen',
  'UserStateLen',
  'Vsn',
  // Serf's clock.
  'LTime',
  // Consul's tags.
  'dc',
  'role',
] as const

/** The slot of each field that is read. */
export const FIELD = Object.fromEntries(NAMES.map((name, slot) => [name, slot])) as Readonly<
  Record<(typeof NAMES)[number], number>
>
const SLOT_BY_HASH: ReadonlyMap<number, number> = new Map(
  NAMES.map((name, slot) => [hashBytes(new TextEncoder().encode(name), 0, name.length), slot]),
)

type Token = 'count' | 'bytes' | 'map' | 'list' | 'other' | 'invalid'

/** One instance is reused for many maps, so that reading allocates nothing. */
export class Fields {
  /** The offset after the map; undefined if it was cut short or invalid. */
  end: number | undefined
  #bytes: Uint8Array = new Uint8Array(0)
  #at = 0
  /** The value or length of the last token. */
  #value = 0
  /** Bit sets of the slots that hold a non-negative integer, and bytes. */
  #uintSlots = 0
  #byteSlots = 0
  readonly #values = new Float64Array(NAMES.length)
  readonly #ends = new Int32Array(NAMES.length)

  /** Reads as many fields as are intact. Returns false if no map starts there. */
  read(bytes: Uint8Array, start: number): boolean {
    this.#bytes = bytes
    this.#at = start
    this.#uintSlots = 0
    this.#byteSlots = 0
    this.end = undefined
    if (this.#next() !== 'map') return false
    for (let remaining = this.#value; remaining > 0; remaining--) {
      if (this.#next() !== 'bytes') return true
      const slot = SLOT_BY_HASH.get(hashBytes(bytes, this.#at - this.#value, this.#at))
      const token = this.#next()
      if (!this.#skipContents(token)) return true
      if (slot === undefined) continue
      const bit = 1 << slot
      this.#uintSlots = token === 'count' ? this.#uintSlots | bit : this.#uintSlots & ~bit
      this.#byteSlots = token === 'bytes' ? this.#byteSlots | bit : this.#byteSlots & ~bit
      this.#values[slot] = this.#value
      this.#ends[slot] = this.#at
    }
    this.end = this.#at
    return true
  }

  /** A non-negative integer. A boolean reads as 0 or 1. */
  uint(slot: number): number | undefined {
    return this.#uintSlots & (1 << slot) ? this.#values[slot] : undefined
  }

  bytes(slot: number): Uint8Array | undefined {
    const start = this.#start(slot)
    return start < 0 ? undefined : this.#bytes.subarray(start, this.#ends[slot])
  }

  /** If the map was cut short inside a text or byte string: the start of that string. */
  unread(): Uint8Array {
    return this.#bytes.subarray(this.#at)
  }

  text(slot: number): string | undefined {
    const start = this.#start(slot)
    return start < 0 ? undefined : textAt(this.#bytes, start, this.#ends[slot] as number)
  }

  address(hostSlot: number, portSlot: number): string | undefined {
    const start = this.#start(hostSlot)
    const length = this.#values[hostSlot]
    const port = this.uint(portSlot)
    if (start < 0 || port === undefined || (length !== 4 && length !== 16)) return undefined
    return addressAt(this.#bytes, start, length, port)
  }

  #start(slot: number): number {
    if ((this.#byteSlots & (1 << slot)) === 0) return -1
    return ((this.#ends[slot] as number) - (this.#values[slot] as number)) | 0
  }

  /** Iterative instead of recursive, because the sender controls the nesting depth. */
  #skipContents(first: Token): boolean {
    let remaining = 0
    for (let token = first; token !== 'invalid'; token = this.#next()) {
      if (token === 'map') remaining += 2 * this.#value
      if (token === 'list') remaining += this.#value
      if (remaining-- === 0) return true
    }
    return false
  }

  #next(): Token {
    if (this.#at >= this.#bytes.length) return 'invalid'
    const token = this.#header(uint8(this.#bytes, this.#at++))
    const end = token === 'bytes' ? this.#at + this.#value : this.#at
    if (end > this.#bytes.length) return 'invalid'
    this.#at = end | 0
    return token
  }

  #header(head: number): Token {
    if (head <= 0x7f) return this.#fixed('count', head)
    if (head <= 0x9f) return this.#fixed(head <= 0x8f ? 'map' : 'list', head & 0x0f)
    if (head <= 0xbf) return this.#fixed('bytes', head & 0x1f)
    if (head === 0xc0 || head >= 0xe0) return 'other'
    if (head >= 0xdc) return this.#sized(head >= 0xde ? 'map' : 'list', 2 << (head & 1))
    if (head >= 0xd9) return this.#sized('bytes', 1 << (head - 0xd9))
    return head >= 0xca ? this.#number(head) : this.#booleanOrBinary(head)
  }

  #number(head: number): Token {
    if (head > 0xd3) return 'invalid'
    const isFloat = head <= 0xcb
    const isNegative = head >= 0xd0 && uint8(this.#bytes, this.#at) >= 0x80
    return this.#sized(isFloat || isNegative ? 'other' : 'count', 1 << (head & 3))
  }

  #booleanOrBinary(head: number): Token {
    if (head === 0xc2 || head === 0xc3) return this.#fixed('count', head & 1)
    return head >= 0xc4 && head <= 0xc6 ? this.#sized('bytes', 1 << (head & 3)) : 'invalid'
  }

  #fixed(token: Token, value: number): Token {
    this.#value = value
    return token
  }

  #sized(token: Token, sizeBytes: number): Token {
    let value = 0
    for (let remaining = sizeBytes; remaining > 0; remaining--)
      value = value * 256 + uint8(this.#bytes, this.#at++)
    return this.#fixed(value > Number.MAX_SAFE_INTEGER ? 'other' : token, value)
  }
}
