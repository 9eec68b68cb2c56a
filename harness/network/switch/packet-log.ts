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

const WAITING_BYTES_MAX = 4 * 1024 * 1024
/** Leaves buffer space for arrival records. Without its arrival record, a tunnelled packet would count as lost. */
const PACKET_BYTES_MAX = (WAITING_BYTES_MAX * 3) / 4
/** Every write wakes the harness, so packets are batched: for this long, or until they fill `MANY_BYTES`. */
const FLUSH_INTERVAL_MS = 100
const MANY_BYTES = 64 * 1024
const HELD_NS_MAX = 0xffff_ffff
/** The retry delay when the pipe is full. */
const RETRY_MS = 1
/** Used instead of MSG_DONTWAIT for blocks that must not be omitted. */
const WAIT_FOR_ROOM = 0

export class PacketLog {
  /** When `flush` has something to do next; Infinity when nothing waits. */
  nextMs = Number.POSITIVE_INFINITY
  readonly #fd: number
  readonly #waiting = Buffer.allocUnsafeSlow(WAITING_BYTES_MAX)
  #waitingBytes = 0
  /** The bytes that the capture file may still grow by. */
  #budgetBytes: number
  readonly #isWatched: boolean
  /** Whether the harness merges this stream with those of other switches. */
  readonly #isMerged: boolean
  /** The total number of omitted packets, by interface. */
  readonly #leftOut: number[] = []
  #leftOutNow = 0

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
    return this.#leftOut.push(0) - 1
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
    const hasRoom = sizeMax <= PACKET_BYTES_MAX - this.#waitingBytes
    if (!isKept || !hasRoom) {
      this.#leftOutNow++
      this.#leftOut[interfaceId] = (this.#leftOut[interfaceId] ?? 0) + 1
    }
    if (!hasRoom || !(isKept || this.#isWatched)) return
    const start = this.#waitingBytes
    const heldNs = Math.min(HELD_NS_MAX, Math.round((nowMs - sentMs) * 1e6))
    const end = writePacket(this.#waiting, start, interfaceId, packet, heldNs, comment, crossing)
    this.#waitingBytes = end
    if (isKept) this.#budgetBytes -= end - start
    else this.#waiting.writeUInt32LE(UNKEPT_PACKET, start)
    this.nextMs = Math.min(this.nextMs, nowMs + FLUSH_INTERVAL_MS)
    if (start < MANY_BYTES && MANY_BYTES <= end) this.nextMs = nowMs
  }

  /** Records a packet from another switch, which reaches its receiver at `arrivesMs`. */
  addCrossed(
    { from, number }: { readonly from: number; readonly number: number },
    arrivesMs: number,
    nowMs: number,
  ): void {
    const times = { atNs: nanoseconds(nowMs), arrivesNs: nanoseconds(arrivesMs) }
    if (!this.#appendWhereRoom(crossedBlock({ from, number, ...times }))) this.#leftOutNow++
  }

  /** The number of records omitted since the last call. */
  takeLeftOut(): number {
    const leftOut = this.#leftOutNow
    this.#leftOutNow = 0
    return leftOut
  }

  flush(nowMs: number, flags = MSG_DONTWAIT): void {
    if (this.#isMerged) this.#appendWhereRoom(watermarkBlock(nanoseconds(nowMs)))
    const bytes = this.#waiting
    const sent = Math.max(0, send(this.#fd, bytes, this.#waitingBytes, flags | MSG_NOSIGNAL))
    bytes.copyWithin(0, sent, this.#waitingBytes)
    this.#waitingBytes -= sent
    const isQuiet = this.#waitingBytes === 0
    const idleMs = this.#isMerged ? nowMs + FLUSH_INTERVAL_MS : Number.POSITIVE_INFINITY
    this.nextMs = isQuiet ? idleMs : nowMs + RETRY_MS
  }

  /** Writes the counts of omitted packets, and blocks until everything has been written. */
  close(): void {
    this.flush(0, WAIT_FOR_ROOM)
    const nowMs = Date.now()
    for (const [id, count] of this.#leftOut.entries()) {
      this.#append(statisticsBlock(id, nowMs, count))
    }
    this.flush(0, WAIT_FOR_ROOM)
  }

  #appendWhereRoom(block: Buffer): boolean {
    if (this.#waitingBytes + block.length > WAITING_BYTES_MAX) return false
    block.copy(this.#waiting, this.#waitingBytes)
    this.#waitingBytes += block.length
    return true
  }

  #append(block: Buffer): void {
    if (WAITING_BYTES_MAX < this.#waitingBytes + block.length) this.flush(0, WAIT_FOR_ROOM)
    this.#appendWhereRoom(block)
    this.nextMs = 0
  }
}
