/**
 * Streams every packet to the harness as pcapng through a pipe. Forwarding never waits for the harness: if it reads too
 * slowly, or the capture file has reached its limit, packets are omitted and counted.
 */
import { nanoseconds } from '../../../agent/runtime/clock.ts'
import type { SwitchProcessOptions } from '../messages.ts'
import {
  type CapturedPacket,
  crossedBlock,
  interfaceBlock,
  PACKET_OVERHEAD_BYTES,
  sectionBlock,
  statisticsBlock,
  UNKEPT_PACKET,
  watermarkBlock,
  writePacket,
} from './pcapng.ts'
import type { SwitchClock } from './switch-clock.ts'
import { MSG_DONTWAIT, MSG_NOSIGNAL, send } from './system-calls.ts'

const BUFFER_BYTES = 4 * 1024 * 1024
/** Leaves buffer space for arrival records. Without its arrival record, a tunnelled packet would count as lost. */
const PACKET_BYTES_MAX = (BUFFER_BYTES * 3) / 4
/** Every write wakes the harness, so packets are batched: for this long, or until they fill `FLUSH_BYTES`. */
const FLUSH_INTERVAL_MS = 100
const FLUSH_BYTES = 64 * 1024
const HELD_NS_MAX = 0xffff_ffff
/** The retry delay when the pipe is full. */
const RETRY_MS = 1
/** Used instead of MSG_DONTWAIT for blocks that must not be omitted. */
export const WAIT_FOR_ROOM = 0

export class PacketLog {
  /** The time at which `flush` should next be called; Infinity if there is nothing to write. */
  nextMs = Number.POSITIVE_INFINITY
  readonly #fd: number
  readonly #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES)
  #bufferedBytes = 0
  /** The bytes that the capture file may still grow by. */
  #budgetBytes: number
  /** Whether the harness observes packets live, and so also needs those beyond the file's size limit. */
  readonly #isWatched: boolean
  /** Whether the harness merges this stream with those of other switches. */
  readonly #isMerged: boolean
  /** The total number of omitted packets, by interface. */
  readonly #omittedByInterface: number[] = []
  #losses = { unrecorded: 0, unobserved: 0 }

  constructor(
    fd: number,
    clock: SwitchClock,
    budgetBytes: number,
    { isWatched, listensAt }: Pick<SwitchProcessOptions, 'isWatched' | 'listensAt'>,
  ) {
    this.#fd = fd
    this.#budgetBytes = budgetBytes
    this.#isWatched = isWatched
    this.#isMerged = listensAt !== null
    this.#append(sectionBlock('swimbench', clock.epochNs()))
  }

  /** Divides the file's size limit equally among this many switches. */
  shareBudget(switchCount: number): void {
    this.#budgetBytes /= switchCount
  }

  /** Returns the number of the interface. */
  addInterface(name: string): number {
    this.#append(interfaceBlock(name))
    return this.#omittedByInterface.push(0) - 1
  }

  /** `comment` describes how the conditions affected the packet. `sentMs` is on the same clock as `nowMs`. */
  add(
    interfaceId: number,
    packet: CapturedPacket,
    comment: string,
    sentMs: number,
    nowMs: number,
    crossing?: number,
  ): void {
    const sizeMax = packet.sizeBytes + comment.length + PACKET_OVERHEAD_BYTES
    const isKept = sizeMax <= this.#budgetBytes
    const hasRoom = sizeMax <= PACKET_BYTES_MAX - this.#bufferedBytes
    if (!isKept || !hasRoom) {
      this.#losses.unrecorded++
      this.#omittedByInterface[interfaceId] = (this.#omittedByInterface[interfaceId] ?? 0) + 1
    }
    if (!hasRoom && this.#isWatched) this.#losses.unobserved++
    if (!hasRoom || !(isKept || this.#isWatched)) return
    const start = this.#bufferedBytes
    const heldNs = Math.min(HELD_NS_MAX, Math.round((nowMs - sentMs) * 1e6))
    const end = writePacket(this.#buffer, start, interfaceId, packet, heldNs, comment, crossing)
    this.#bufferedBytes = end
    if (isKept) this.#budgetBytes -= end - start
    else this.#buffer.writeUInt32LE(UNKEPT_PACKET, start)
    this.nextMs = Math.min(this.nextMs, nowMs + FLUSH_INTERVAL_MS)
    if (start < FLUSH_BYTES && FLUSH_BYTES <= end) this.nextMs = nowMs
  }

  /** Records a packet from another switch, which reaches its receiver at `arrivesMs`. */
  addCrossed(
    { from, number }: { readonly from: number; readonly number: number },
    arrivesMs: number,
    nowMs: number,
  ): void {
    const times = { atNs: nanoseconds(nowMs), arrivesNs: nanoseconds(arrivesMs) }
    if (!this.#tryAppend(crossedBlock({ from, number, ...times }))) this.#losses.unrecorded++
  }

  /** The number of packets since the last call that the harness should have observed live, but read too slowly. */
  /** The numbers of records omitted, and of packets not observed, since the last call. */
  takeLosses(): { unrecorded: number; unobserved: number } {
    const losses = this.#losses
    this.#losses = { unrecorded: 0, unobserved: 0 }
    return losses
  }

  flush(nowMs: number, flags = MSG_DONTWAIT): void {
    if (this.#isMerged) this.#tryAppend(watermarkBlock(nanoseconds(nowMs)))
    const bytes = this.#buffer
    const sent = Math.max(0, send(this.#fd, bytes, this.#bufferedBytes, flags | MSG_NOSIGNAL))
    bytes.copyWithin(0, sent, this.#bufferedBytes)
    this.#bufferedBytes -= sent
    const isDrained = this.#bufferedBytes === 0
    const idleMs = this.#isMerged ? nowMs + FLUSH_INTERVAL_MS : Number.POSITIVE_INFINITY
    this.nextMs = isDrained ? idleMs : nowMs + RETRY_MS
  }

  /** Writes the counts of omitted packets, and blocks until everything has been written. */
  close(): void {
    this.flush(0, WAIT_FOR_ROOM)
    const nowMs = Date.now()
    for (const [id, count] of this.#omittedByInterface.entries()) {
      this.#append(statisticsBlock(id, nowMs, count))
    }
    this.flush(0, WAIT_FOR_ROOM)
  }

  #tryAppend(block: Buffer): boolean {
    if (this.#bufferedBytes + block.length > BUFFER_BYTES) return false
    block.copy(this.#buffer, this.#bufferedBytes)
    this.#bufferedBytes += block.length
    return true
  }

  #append(block: Buffer): void {
    if (BUFFER_BYTES < this.#bufferedBytes + block.length) this.flush(0, WAIT_FOR_ROOM)
    this.#tryAppend(block)
    this.nextMs = 0
  }
}
