/** One direction of a TCP connection: reassembles its first bytes and tracks their delivery. */
import { concatenate, NO_BYTES } from './bytes.ts'
import { type Packet, TCP_FLAGS } from './packet.ts'

const OUT_OF_ORDER_MAX = 256

export class TcpStream {
  /** Bytes sent, judging by sequence numbers, whether or not they were captured. */
  sent = 0
  /** Bytes captured without a gap. */
  contiguous = 0
  acknowledged = 0
  /** How often the first unacknowledged segment was sent again, and its length. */
  retransmissions = 0
  retransmittedBytes = 0
  isTruncated = false
  hasFin = false
  #base: number | undefined
  /** Undefined once the content is no longer needed. */
  #parts: Uint8Array[] | undefined = []
  #outOfOrder: { readonly offset: number; readonly packet: Packet }[] = []

  get isComplete(): boolean {
    return this.hasFin && this.contiguous >= this.sent
  }

  get isDiscarded(): boolean {
    return this.#parts === undefined
  }

  /** Whether a SYN with this sequence number belongs to this stream. */
  startsAt(sequence: number): boolean {
    return this.#base === sequence + 1
  }

  add(packet: Packet): void {
    const { flags, sequence, length, payload } = packet
    const start = flags & TCP_FLAGS.syn ? sequence + 1 : sequence
    this.#base ??= start
    const offset = (start - this.#base) | 0
    const isFin = (flags & TCP_FLAGS.fin) !== 0
    if (offset < 0 || (length === 0 && !isFin)) return
    this.hasFin ||= isFin
    this.isTruncated ||= payload.length < length
    if (length > 0 && offset === this.acknowledged && offset < this.contiguous) {
      this.retransmissions += 1
      this.retransmittedBytes = length
    }
    this.sent = Math.max(this.sent, offset + length)
    if (offset <= this.contiguous) this.#append(offset, packet)
    else if (this.#outOfOrder.length < OUT_OF_ORDER_MAX) {
      const payloadCopy = this.isDiscarded ? NO_BYTES : new Uint8Array(payload)
      const after = this.#outOfOrder.findLastIndex((other) => other.offset <= offset)
      this.#outOfOrder.splice(after + 1, 0, { offset, packet: { ...packet, payload: payloadCopy } })
    }
    const waiting = this.#outOfOrder
    for (let next = waiting[0]; next && next.offset <= this.contiguous; next = waiting[0]) {
      waiting.shift()
      this.#append(next.offset, next.packet)
    }
  }

  /** Takes an acknowledgement number from the other direction. */
  acknowledge(number: number): void {
    const offset = (number - (this.#base ?? number)) | 0
    if (offset <= this.acknowledged) return
    this.acknowledged = offset
    this.retransmissions = 0
  }

  content(): Uint8Array {
    if (this.#parts !== undefined && this.#parts.length > 1)
      this.#parts = [concatenate(this.#parts)]
    return this.#parts?.[0] ?? NO_BYTES
  }

  discard(): void {
    this.#parts = undefined
  }

  #append(offset: number, { payload, length }: Packet): void {
    if (offset + length <= this.contiguous) return
    this.#parts?.push(payload.subarray(this.contiguous - offset))
    this.contiguous = offset + length
  }
}
