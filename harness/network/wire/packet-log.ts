/**
 * Tells the harness of every packet, as pcapng through a pipe. The wire never waits for it: when the harness
 * reads too slowly, or its file has as much as it wants, packets are left out and counted.
 */
import { nanoseconds } from '../../../agent/runtime/clock.ts'
import type { WireOptions } from '../messages.ts'
import {
  type CapturedPacket,
  crossedBlock,
  interfaceBlock,
  PACKET_OVERHEAD_BYTES,
  sectionBlock,
  statisticsBlock,
  toldBlock,
  UNKEPT_PACKET,
  writePacket,
} from './pcapng.ts'
import { MSG_DONTWAIT, MSG_NOSIGNAL, send } from './system-calls.ts'
import type { WireClock } from './wire-clock.ts'

const WAITING_BYTES_MAX = 4 * 1024 * 1024
/** Packets leave room for word of those that have arrived: without it, their senders' would count as lost. */
const PACKET_BYTES_MAX = (WAITING_BYTES_MAX * 3) / 4
/** Whatever is sent wakes the harness up: so packets go there together, after this long or when they are many. */
const EVERY_MS = 100
const MANY_BYTES = 64 * 1024
const HELD_NS_MAX = 0xffff_ffff
/** When the pipe is full. */
const AGAIN_MS = 1
/** In place of MSG_DONTWAIT, for what must not be left out. */
const WAIT_FOR_ROOM = 0

export class PacketLog {
  /** When `flush` has something to do next; Infinity when nothing waits. */
  nextMs = Number.POSITIVE_INFINITY
  readonly #fd: number
  readonly #waiting = Buffer.allocUnsafeSlow(WAITING_BYTES_MAX)
  #waitingBytes = 0
  /** What the file may still grow by. */
  #budgetBytes: number
  readonly #isWatched: boolean
  /** Whether what others tell has to be put together with this. */
  readonly #isOneOfMany: boolean
  /** How many were left out, ever, by interface. */
  readonly #leftOut: number[] = []
  #leftOutNow = 0

  constructor(
    fd: number,
    clock: WireClock,
    budgetBytes: number,
    { isWatched, listensAt }: Pick<WireOptions, 'isWatched' | 'listensAt'>,
  ) {
    this.#fd = fd
    this.#budgetBytes = budgetBytes
    this.#isWatched = isWatched
    this.#isOneOfMany = listensAt !== null
    this.#append(sectionBlock('swimbench', clock.epochNs()))
  }

  /** Each of so many wires may fill an equal part of the file. */
  shareBudget(wires: number): void {
    this.#budgetBytes /= wires
  }

  /** Returns the number of the interface. */
  addInterface(name: string): number {
    this.#append(interfaceBlock(name))
    return this.#leftOut.push(0) - 1
  }

  /** `comment` is what the conditions did to it, and `sentMs` when it was sent, on the clock of `nowMs`. */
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
    this.nextMs = Math.min(this.nextMs, nowMs + EVERY_MS)
    if (start < MANY_BYTES && MANY_BYTES <= end) this.nextMs = nowMs
  }

  /** A packet has come from another wire, and its receiver has it at `arrivesMs`. */
  addCrossed(
    { from, number }: { readonly from: number; readonly number: number },
    arrivesMs: number,
    nowMs: number,
  ): void {
    const times = { atNs: nanoseconds(nowMs), arrivesNs: nanoseconds(arrivesMs) }
    if (!this.#appendWhereRoom(crossedBlock({ from, number, ...times }))) this.#leftOutNow++
  }

  /** How many were left out since this was last called. */
  takeLeftOut(): number {
    const leftOut = this.#leftOutNow
    this.#leftOutNow = 0
    return leftOut
  }

  flush(nowMs: number, flags = MSG_DONTWAIT): void {
    if (this.#isOneOfMany) this.#appendWhereRoom(toldBlock(nanoseconds(nowMs)))
    const bytes = this.#waiting
    const sent = Math.max(0, send(this.#fd, bytes, this.#waitingBytes, flags | MSG_NOSIGNAL))
    bytes.copyWithin(0, sent, this.#waitingBytes)
    this.#waitingBytes -= sent
    const isQuiet = this.#waitingBytes === 0
    const idleMs = this.#isOneOfMany ? nowMs + EVERY_MS : Number.POSITIVE_INFINITY
    this.nextMs = isQuiet ? idleMs : nowMs + AGAIN_MS
  }

  /** Says what was left out, and waits until the harness has read everything. */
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
