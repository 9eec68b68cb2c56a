/**
 * Tunnels packets between this switch and those on other machines. Each packet travels in one UDP datagram over the
 * real network, authenticated with the switches' shared key. Datagrams with an invalid tag are ignored.
 */
import { SipHash } from '../../../agent/wire/siphash.ts'
import type { TunnelAddress } from '../messages.ts'
import { internetAddress, type LinkAddress, SENDS_MAX, SendBatch } from './send-batch.ts'
import {
  AF_INET,
  addressOf,
  bind,
  checked,
  ioctlAt,
  MSG_DONTWAIT,
  readOption,
  recvAt,
  SOCK_CLOEXEC,
  SOCK_DGRAM,
  SOL_SOCKET,
  setOption,
  socket,
} from './system-calls.ts'

const SO_RCVBUF = 8
const SO_MEMINFO = 55
/** The ioctl that returns the arrival time of the last datagram read. */
const SIOCGSTAMPNS = 0x8907
const IPPROTO_IP = 0
const IP_MTU_DISCOVER = 10
/** Room for about 2000 packets. The system may allow less. */
const RECEIVE_BYTES = 4 * 1024 * 1024
const SLOT_BYTES = 1536
/**
 * The size of the header before each packet. Its fields are the authentication tag, the index of the sending switch,
 * the number of copies, whether later packets may overtake this one, the sequence number, and the remaining delay.
 */
const HEADER_BYTES = 24
const AUTHENTICATED_AT = 8

/** The members' MTU. With the IP, UDP and tunnel headers added, a packet still fits into the usual 1500 bytes. */
export const TUNNEL_MTU = 1500 - 28 - HEADER_BYTES

/** The `Fate` of a packet that arrives. */
type Arrival = { readonly atMs: number; readonly copies: number; readonly isHeldBack: boolean }

export class Tunnel {
  readonly fd: number
  /** The packet that was taken last: its position in `bytes`, and the fields of its tunnel header. */
  readonly bytes = Buffer.alloc(SENDS_MAX * SLOT_BYTES)
  start = 0
  sizeBytes = 0
  from = 0
  number = 0
  waitMs = 0
  copies = 1
  isHeldBack = false
  /** When this machine's kernel received the packet, on CLOCK_REALTIME. */
  cameS = 0
  cameNs = 0
  readonly #address = addressOf(this.bytes)
  readonly #frames = Buffer.alloc(SENDS_MAX * SLOT_BYTES)
  readonly #framesAt = addressOf(this.#frames)
  /** The datagrams waiting to be sent to other switches. */
  readonly batch: SendBatch
  /** struct timespec. */
  readonly #time = new Uint32Array(4)
  readonly #timeAt = addressOf(new Uint8Array(this.#time.buffer))
  #takenCount = 0
  #lastSentNumber = 0
  #missedTotal = 0
  #switches: readonly LinkAddress[] = []
  #ownIndex = 0
  #key: SipHash | undefined

  /** Listens in the current namespace, and stays in it. */
  constructor({ address, port }: TunnelAddress) {
    this.fd = checked(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), 'socket')
    setOption(this.fd, SOL_SOCKET, SO_RCVBUF, RECEIVE_BYTES)
    // Allow fragmentation, in case the path's MTU is smaller.
    setOption(this.fd, IPPROTO_IP, IP_MTU_DISCOVER, 0)
    const local = internetAddress(address, port)
    checked(bind(this.fd, local.bytes, local.bytes.length), `bind to ${address}, UDP port ${port},`)
    this.batch = new SendBatch(this.fd)
  }

  /** Sets the peer switches and the key. Until then, nothing is sent or accepted. */
  join(switches: readonly TunnelAddress[], ownIndex: number, key: Uint8Array): void {
    this.#switches = switches.map(({ address, port }) => internetAddress(address, port))
    this.#ownIndex = ownIndex
    this.#key = new SipHash(key)
  }

  /** The memory address of the packet that was taken last, for system calls. */
  get pointer(): number {
    return this.#address + this.start
  }

  /** Adds a packet to `batch` and returns its number. The receiving switch applies the rest of its delay. */
  send(
    to: number,
    packet: { readonly bytes: Buffer; readonly start: number; readonly sizeBytes: number },
    { atMs, copies, isHeldBack }: Arrival,
    nowMs: number,
  ): number {
    const at = this.batch.count * SLOT_BYTES
    const frame = this.#frames
    const end = at + HEADER_BYTES + packet.sizeBytes
    this.#lastSentNumber = (this.#lastSentNumber + 1) >>> 0
    const number = this.#lastSentNumber
    frame.writeUInt16LE(this.#ownIndex, at + 8)
    frame.writeUInt8(copies, at + 10)
    frame.writeUInt8(isHeldBack ? 1 : 0, at + 11)
    frame.writeUInt32LE(number, at + 12)
    frame.writeDoubleLE(Math.max(0, atMs - nowMs), at + 16)
    packet.bytes.copy(frame, at + HEADER_BYTES, packet.start, packet.start + packet.sizeBytes)
    const receiver = this.#switches[to]
    if (receiver === undefined || this.#key === undefined) return number
    this.#key.run(this.#ownIndex, to, frame, at + AUTHENTICATED_AT, end)
    frame.writeInt32LE(this.#key.low, at)
    frame.writeInt32LE(this.#key.high, at + 4)
    this.batch.add(receiver, this.#framesAt + at, end - at, atMs)
    return number
  }

  /**
   * Reads the next packet. Returns false if there is none, or if the datagram fails authentication. The packet's bytes
   * stay valid until `SENDS_MAX` more packets have been read.
   */
  take(): boolean {
    const at = (this.#takenCount % SENDS_MAX) * SLOT_BYTES
    const sizeBytes = recvAt(this.fd, this.#address + at, SLOT_BYTES, MSG_DONTWAIT)
    if (!this.#isAuthentic(at, at + sizeBytes)) return false
    this.#takenCount++
    this.start = at + HEADER_BYTES
    this.sizeBytes = sizeBytes - HEADER_BYTES
    this.from = this.bytes.readUInt16LE(at + 8)
    this.copies = this.bytes.readUInt8(at + 10)
    this.isHeldBack = this.bytes.readUInt8(at + 11) === 1
    checked(ioctlAt(this.fd, SIOCGSTAMPNS, this.#timeAt), 'ioctl')
    this.cameS = this.#time[0] as number
    this.cameNs = this.#time[2] as number
    this.number = this.bytes.readUInt32LE(at + 12)
    this.waitMs = this.bytes.readDoubleLE(at + 16)
    return true
  }

  /** The number of datagrams dropped since the last call because the receive buffer was full. */
  takeMissed(): number {
    const missed = readOption(this.fd, SOL_SOCKET, SO_MEMINFO, 32)
    const newlyMissed = missed - this.#missedTotal
    this.#missedTotal = missed
    return newlyMissed
  }

  #isAuthentic(at: number, end: number): boolean {
    // The payload must hold at least an IP header.
    if (end - at < HEADER_BYTES + 20 || this.#key === undefined) return false
    this.#key.run(
      this.bytes.readUInt16LE(at + 8),
      this.#ownIndex,
      this.bytes,
      at + AUTHENTICATED_AT,
      end,
    )
    const { low, high } = this.#key
    return ((this.bytes.readInt32LE(at) ^ low) | (this.bytes.readInt32LE(at + 4) ^ high)) === 0
  }
}
