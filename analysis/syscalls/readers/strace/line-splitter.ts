/**
 * Splits byte chunks of any size into lines. A line within one chunk is passed on in place. Only
 * a line that continues in the next chunk is copied.
 */

import { NEWLINE } from '../../../readers/ascii.ts'

/**
 * An overlong line loses its middle, because the call's name is at the start and its result at the end. No datagram is
 * this long, even in hexadecimal.
 */
const HEAD_BYTES = 896 * 1024
const TAIL_BYTES = 64 * 1024
const LINE_BYTES_MAX = HEAD_BYTES + 2 * TAIL_BYTES
const REST_BYTES = 2048

/** `bytes[to]` exists but is not part of the line. The bytes are valid until `push` returns. */
export type OnLine = (bytes: Uint8Array, from: number, to: number) => void

export class LineSplitter {
  readonly #onLine: OnLine
  /** The incomplete line, with space for one more byte after it. */
  #pendingLine = new Uint8Array(REST_BYTES)
  #length = 0

  constructor(onLine: OnLine) {
    this.#onLine = onLine
  }

  push(chunk: Uint8Array): void {
    // Lines are always passed on as a plain Uint8Array, because polymorphic code would read them at half the speed. The
    // search for line breaks uses the original chunk, because Node's Buffer has a faster `indexOf`.
    const bytes = new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length)
    let from = 0
    if (this.#length > 0) {
      const end = chunk.indexOf(NEWLINE)
      if (end < 0) {
        this.#appendPending(bytes, 0, bytes.length)
        return
      }
      this.#appendPending(bytes, 0, end)
      this.end(this.#onLine)
      from = end + 1
    }
    for (let to = chunk.indexOf(NEWLINE, from); to >= 0; to = chunk.indexOf(NEWLINE, from)) {
      this.#onLine(bytes, from, to)
      from = to + 1
    }
    if (from < bytes.length) this.#appendPending(bytes, from, bytes.length)
  }

  /** Passes on the pending line, which has no final line break. */
  end(onLine: OnLine): void {
    if (this.#length === 0) return
    const line = this.#pendingLine
    const length = this.#length
    // The buffer is replaced and not reused, because the line must stay valid until the end of the push.
    this.#pendingLine = new Uint8Array(REST_BYTES)
    this.#length = 0
    line[length] = NEWLINE
    onLine(line, 0, length)
  }

  #appendPending(chunk: Uint8Array, from: number, to: number): void {
    let first = from
    if (this.#length + (to - from) > LINE_BYTES_MAX) first = this.#dropMiddle(chunk, from, to)
    const length = this.#length + (to - first)
    if (length >= this.#pendingLine.length) {
      const larger = new Uint8Array(Math.min(2 * length, LINE_BYTES_MAX + 1))
      larger.set(this.#pendingLine.subarray(0, this.#length))
      this.#pendingLine = larger
    }
    this.#pendingLine.set(chunk.subarray(first, to), this.#length)
    this.#length = length
  }

  /** Keeps only the head and tail of the line. Returns the index in the chunk from which bytes belong to the tail. */
  #dropMiddle(chunk: Uint8Array, from: number, to: number): number {
    const missingHeadBytes = HEAD_BYTES - this.#length
    if (missingHeadBytes > 0) {
      this.#appendPending(chunk, from, from + missingHeadBytes)
      return Math.max(from + missingHeadBytes, to - TAIL_BYTES)
    }
    const keptTailBytes = Math.max(0, TAIL_BYTES - (to - from))
    const keptFrom = Math.max(HEAD_BYTES, this.#length - keptTailBytes)
    this.#pendingLine.copyWithin(HEAD_BYTES, keptFrom, this.#length)
    this.#length = HEAD_BYTES + (this.#length - keptFrom)
    return Math.max(from, to - TAIL_BYTES)
  }
}
