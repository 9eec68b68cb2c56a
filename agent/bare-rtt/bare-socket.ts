/**
 * One endpoint of the baseline RTT measurement: a UDP socket that waits, receives and sends with the fast transport's
 * system calls, without any protocol.
 */

import { bindUdp, type UdpSocket } from '../transport/linux/bind-udp.ts'
import { Epoll } from '../transport/linux/epoll.ts'
import { type Libc, loadLibc } from '../transport/linux/libc.ts'
import { libcClock } from '../transport/linux/libc-clock.ts'
import { ReceiveBatch } from '../transport/linux/receive-batch.ts'
import { SendBatch } from '../transport/linux/send-batch.ts'
import {
  IPV4_ADDRESS_BYTES,
  type SocketAddress,
  SocketAddresses,
} from '../transport/linux/socket-address.ts'
import { requestPriority } from '../transport/linux/thread-priority.ts'
import { HEADER_BYTES } from '../wire/codec.ts'

/** The size of a ping without updates or trace context. */
export const BARE_DATAGRAM_BYTES = HEADER_BYTES

export type Opened<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly reason: string }

/** `isRealtime` requests real-time priority (SCHED_FIFO). On failure, `reason` says what is missing. */
export function openBareSocket(host: string, isRealtime = false): Opened<BareSocket> {
  const loaded = loadLibc()
  if (!loaded.ok) return loaded
  try {
    const socket = new BareSocket(host, loaded.libc, loaded.addressOf)
    const priority = { backgroundThread: undefined, isRealtime }
    const refusal = requestPriority(loaded.libc, loaded.addressOf, priority)
    if (refusal === undefined) return { ok: true, value: socket }
    socket.close()
    return { ok: false, reason: refusal }
  } catch (error) {
    return { ok: false, reason: (error as Error).message }
  }
}

export class BareSocket {
  /** CLOCK_MONOTONIC, read as the fast transport reads it. */
  readonly nowMs: () => number
  readonly #socket: UdpSocket
  readonly #addresses: SocketAddresses
  readonly #receiveBatch: ReceiveBatch
  readonly #sendBatch: SendBatch
  readonly #epoll: Epoll

  constructor(host: string, libc: Libc, addressOf: (bytes: Uint8Array) => number) {
    this.nowMs = libcClock(libc, addressOf)
    this.#addresses = new SocketAddresses(addressOf)
    this.#receiveBatch = new ReceiveBatch(libc, addressOf)
    this.#sendBatch = new SendBatch(libc, addressOf, BARE_DATAGRAM_BYTES)
    this.#epoll = new Epoll(libc, addressOf)
    this.#socket = bindUdp(host, 0, { libc, addressOf, socketAddresses: this.#addresses })
    this.#epoll.add(this.#socket.fd)
  }

  get port(): number {
    return this.#socket.port
  }

  /** Converts `host:port` to the socket address that system calls take. */
  address(text: string): SocketAddress {
    return this.#addresses.of(text) as SocketAddress
  }

  /** Sets the deadline of `wait`. Call it before `send`, so that nothing runs between sending and waiting. */
  waitUntil(untilMs: number): void {
    this.#epoll.arm(untilMs, this.nowMs())
  }

  /** Blocks until a datagram arrives. Returns false if the deadline came first. */
  wait(): boolean {
    return this.#epoll.wait() > 0
  }

  /** Returns the number of datagrams received. Read them with `datagram`, then `release` them. */
  receive(): number {
    return Math.max(0, this.#receiveBatch.receive(this.#socket.fd))
  }

  datagram(slot: number): Uint8Array {
    return this.#receiveBatch.datagram(slot)
  }

  release(count: number): void {
    this.#receiveBatch.release(count)
  }

  send(bytes: Uint8Array, to: SocketAddress): void {
    this.#sendTo(bytes, to.pointer, to.sizeBytes)
  }

  /** Replies to the sender of the datagram in `slot`. Call it before releasing that slot. */
  answer(slot: number, bytes: Uint8Array): void {
    const { names } = this.#receiveBatch
    this.#sendTo(bytes, names.address + this.#receiveBatch.nameOffset(slot), IPV4_ADDRESS_BYTES)
  }

  close(): void {
    this.#socket.close()
    this.#epoll.close()
  }

  #sendTo(bytes: Uint8Array, name: number, nameBytes: number): void {
    this.#sendBatch.buffer().set(bytes)
    this.#sendBatch.add(bytes.length, name, nameBytes)
    this.#sendBatch.send(this.#socket.fd, throwSendError)
  }
}

/** A send fails only if the machine or the route is broken, and then nothing can be measured. */
function throwSendError(code: string): void {
  throw new Error(`sendto failed (${code})`)
}
