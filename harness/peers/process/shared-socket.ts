/**
 * One UDP socket for the addresses of all peers. IP_PKTINFO tells to which address a datagram came, and sets the one
 * from which a datagram goes. `node:dgram` lacks it, and a socket for each peer would exceed many descriptor limits.
 * The kernel stamps the datagrams, so their times do not depend on when this process gets to run.
 */
import { promisify } from 'node:util'
import koffi from 'koffi'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { addressBytes } from '../../network/lan.ts'
import { internetAddress } from '../../network/switch/send-batch.ts'
import { SwitchClock } from '../../network/switch/switch-clock.ts'
import {
  AF_INET,
  addressOf,
  bind,
  checked,
  MSG_DONTWAIT,
  SOCK_CLOEXEC,
  SOCK_DGRAM,
  SOL_SOCKET,
  setOption,
  socket,
} from '../../network/switch/system-calls.ts'
import type { Datagram, ReceivedDatagram } from './transport.ts'

const c = koffi.load(null)
const recvmsg = c.func('long recvmsg(int, uintptr_t, int)')
const sendmsg = c.func('long sendmsg(int, uintptr_t, int)')
const poll = promisify(c.func('int poll(uintptr_t, ulong, int)').async)

const [IPPROTO_IP, IP_PKTINFO, SO_RCVBUF, POLLIN] = [0, 8, 8, 1]
const RECEIVE_BUFFER_BYTES = 4 * 2 ** 20
/** The process cannot exit while a thread waits in `poll`. */
const POLL_MS = 250
/** From linux/net_tstamp.h. The socket reports software stamps without a copy of the datagram, and a send can ask for one. */
const [SO_TIMESTAMPING, MSG_ERRQUEUE] = [37, 0x2000]
const STAMP = { received: 1 << 3, software: 1 << 4, sent: 1 << 8, withoutCopy: 1 << 11 }
/** Offsets in one block of memory: struct msghdr, iovec, sockaddr_in, pollfd, the control messages, and the payload. */
const [HEADER, VECTOR, NAME, POLLED, CONTROL, PAYLOAD] = [0, 56, 72, 88, 96, 352]
const [NAME_BYTES, CONTROL_BYTES, PAYLOAD_BYTES] = [16, PAYLOAD - CONTROL, 2 ** 16]
const CONTROL_LENGTH = HEADER + 40
/** The size of struct cmsghdr, and the space of the two control messages that a send can have. */
const [CMSG_BYTES, PKTINFO_SPACE, STAMP_SPACE] = [16, 32, 24]
/** The fields of in_pktinfo, and its size. */
const [INTERFACE, SOURCE, DESTINATION, PKTINFO_BYTES] = [0, 4, 8, 12]

export class SharedSocket {
  readonly #fd = checked(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), 'socket')
  readonly #memory = Buffer.alloc(PAYLOAD + PAYLOAD_BYTES)
  readonly #pointer = addressOf(this.#memory)
  readonly #clock = new SwitchClock()
  readonly #port: number

  constructor(port: number) {
    this.#port = port
    setOption(this.#fd, IPPROTO_IP, IP_PKTINFO, 1)
    setOption(this.#fd, SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_BYTES)
    const stamps = STAMP.received | STAMP.software | STAMP.withoutCopy
    setOption(this.#fd, SOL_SOCKET, SO_TIMESTAMPING, stamps)
    checked(bind(this.#fd, internetAddress('0.0.0.0', port).bytes, NAME_BYTES), 'bind')
    this.#memory.writeInt32LE(this.#fd, POLLED)
    this.#memory.writeInt16LE(POLLIN, POLLED + 4)
  }

  /** Returns false if the kernel refuses the datagram. `onSent` gets the time at which it left. */
  send({ from, to, bytes }: Datagram, onSent?: (atMs: number) => void): boolean {
    const memory = this.#memory
    memory.set(internetAddress(hostOf(to), portOf(to)).bytes.subarray(0, NAME_BYTES), NAME)
    this.#writeWords(CONTROL, [CMSG_BYTES + PKTINFO_BYTES, IPPROTO_IP + IP_PKTINFO * 2 ** 32])
    memory.writeInt32LE(0, CONTROL + CMSG_BYTES + INTERFACE)
    memory.set(addressBytes(hostOf(from)), CONTROL + CMSG_BYTES + SOURCE)
    const stampRequest = [CMSG_BYTES + 4, SOL_SOCKET + SO_TIMESTAMPING * 2 ** 32, STAMP.sent]
    if (onSent) this.#writeWords(CONTROL + PKTINFO_SPACE, stampRequest)
    memory.set(bytes, PAYLOAD)
    const header = this.#header(bytes.length, PKTINFO_SPACE + (onSent ? STAMP_SPACE : 0))
    if (sendmsg(this.#fd, header, MSG_DONTWAIT) < 0) return false
    onSent?.(this.#sentAtMs())
    return true
  }

  /** Undefined if no datagram is waiting. */
  receive(): ReceivedDatagram | undefined {
    const memory = this.#memory
    const header = this.#header(PAYLOAD_BYTES, CONTROL_BYTES)
    const sizeBytes: number = recvmsg(this.#fd, header, MSG_DONTWAIT)
    if (sizeBytes < 0) return undefined
    const hostAt = (offset: number): string => memory.subarray(offset, offset + 4).join('.')
    return {
      from: `${hostAt(NAME + 4)}:${memory.readUInt16BE(NAME + 2)}`,
      to: `${hostAt((this.#findControl(IPPROTO_IP, IP_PKTINFO) ?? 0) + DESTINATION)}:${this.#port}`,
      bytes: Buffer.from(memory.subarray(PAYLOAD, PAYLOAD + sizeBytes)),
      atMs: this.#stampMs(),
    }
  }

  /** Resolves when a datagram is waiting, or after a short time. */
  async readable(): Promise<void> {
    await poll(this.#pointer + POLLED, 1, POLL_MS)
  }

  /** A virtual link has no queue, so the stamp is in the socket's error queue as soon as the send has returned. */
  #sentAtMs(): number {
    const header = this.#header(0, CONTROL_BYTES)
    const isStamped = recvmsg(this.#fd, header, MSG_ERRQUEUE | MSG_DONTWAIT) >= 0
    return isStamped ? this.#stampMs() : this.#clock.nowMs()
  }

  /** The stamp of the message that was read last, or else the present time. */
  #stampMs(): number {
    const [at, nowMs] = [this.#findControl(SOL_SOCKET, SO_TIMESTAMPING), this.#clock.nowMs()]
    if (at === undefined) return nowMs
    const memory = this.#memory
    return this.#clock.monotonicMs(memory.readUInt32LE(at), memory.readUInt32LE(at + 8), nowMs)
  }

  /** The offset of a control message's data. */
  #findControl(level: number, type: number): number | undefined {
    const memory = this.#memory
    const end = CONTROL + memory.readUInt32LE(CONTROL_LENGTH)
    for (let at = CONTROL; at < end; at += Math.ceil(memory.readUInt32LE(at) / 8) * 8) {
      if (memory.readInt32LE(at + 8) === level && memory.readInt32LE(at + 12) === type)
        return at + CMSG_BYTES
    }
    return undefined
  }

  /** Fills in struct msghdr, which each `recvmsg` changes, and returns its address. */
  #header(payloadBytes: number, controlBytes: number): number {
    const base = this.#pointer
    this.#writeWords(HEADER, [
      base + NAME,
      NAME_BYTES,
      base + VECTOR,
      1,
      base + CONTROL,
      controlBytes,
    ])
    this.#writeWords(VECTOR, [base + PAYLOAD, payloadBytes])
    return base + HEADER
  }

  #writeWords(offset: number, words: readonly number[]): void {
    for (const [index, word] of words.entries()) {
      this.#memory.writeBigUInt64LE(BigInt(word), offset + 8 * index)
    }
  }
}
