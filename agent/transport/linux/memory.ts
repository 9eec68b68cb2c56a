/**
 * Memory shared with the kernel: a buffer that V8 does not move, and its address. Keep a reference to it for as long as
 * a system call may use it. The offsets of 32-bit and 64-bit numbers must be multiples of four.
 *
 * Numbers are read through typed arrays. With a DataView and an array destructuring on the path, a ping after a second
 * of sleep was answered about 4 µs later.
 * To check: have `getU32`, `getPort` and `getHost` read through a DataView, then
 * `swimbench compare HEAD --probe-interval 1s` ("the peer's handling").
 */
export class Memory {
  readonly bytes: Uint8Array
  readonly address: number
  readonly #words: Uint32Array

  constructor(sizeBytes: number, addressOf: (bytes: Uint8Array) => number) {
    const buffer = new ArrayBuffer(sizeBytes)
    this.bytes = new Uint8Array(buffer)
    this.#words = new Uint32Array(buffer, 0, sizeBytes >>> 2)
    this.address = addressOf(this.bytes)
  }

  /** Writes 64 bits. All numbers here are little-endian unless noted. */
  setPointer(offset: number, value: number): void {
    this.setU32(offset, value % 0x1_0000_0000)
    this.setU32(offset + 4, Math.floor(value / 0x1_0000_0000))
  }

  setU32(offset: number, value: number): void {
    this.#words[offset >>> 2] = value
  }

  getU32(offset: number): number {
    return this.#words[offset >>> 2] as number
  }

  getI32(offset: number): number {
    return this.getU32(offset) | 0
  }

  setU16(offset: number, value: number): void {
    this.bytes[offset] = value
    this.bytes[offset + 1] = value >>> 8
  }

  getU16(offset: number): number {
    return (this.bytes[offset] as number) | ((this.bytes[offset + 1] as number) << 8)
  }

  /** Big-endian, as ports are. */
  getPort(offset: number): number {
    return ((this.bytes[offset] as number) << 8) | (this.bytes[offset + 1] as number)
  }

  /** Big-endian, as IPv4 addresses are. */
  getHost(offset: number): number {
    return (this.getPort(offset) << 16) | this.getPort(offset + 2)
  }
}
