/** Writes big-endian fields into a buffer that the caller has made large enough. */
export class Writer {
  readonly #buffer: Uint8Array
  #offset: number

  constructor(buffer: Uint8Array, offset: number) {
    this.#buffer = buffer
    this.#offset = offset
  }

  get offset(): number {
    return this.#offset
  }

  byte(value: number): void {
    if (this.#buffer.length <= this.#offset) throw tooLarge()
    this.#buffer[this.#offset++] = value
  }

  /** Leaves room for what is written later. */
  skip(count: number): void {
    this.#offset += count
  }

  u16(value: number): void {
    this.byte((value >>> 8) & 0xff)
    this.byte(value & 0xff)
  }

  u32(value: number): void {
    const at = this.#offset
    if (this.#buffer.length < at + 4) throw tooLarge()
    this.#buffer[at] = value >>> 24
    this.#buffer[at + 1] = value >>> 16
    this.#buffer[at + 2] = value >>> 8
    this.#buffer[at + 3] = value
    this.#offset = at + 4
  }

  bytes(bytes: Uint8Array): void {
    if (this.#buffer.length < this.#offset + bytes.length) throw tooLarge()
    this.#buffer.set(bytes, this.#offset)
    this.#offset += bytes.length
  }

  hex(digits: string): void {
    for (let at = 0; at < digits.length; at += 2) {
      this.byte(Number.parseInt(digits.slice(at, at + 2), 16))
    }
  }
}

function tooLarge(): RangeError {
  return new RangeError('message larger than its buffer')
}
