/**
 * Receives every IPv4 packet that any host sends, in the order in which the kernel got them. One packet socket listens
 * on the switch's ends of all links, and the kernel writes into a shared ring buffer (packet(7), PACKET_RX_RING,
 * version 2). Reading therefore needs no system call, however many packets arrive together.
 */
import {
  AF_PACKET,
  addressOf,
  bind,
  checked,
  MSG_DONTWAIT,
  mapShared,
  readOption,
  recv,
  SOCK_CLOEXEC,
  SOCK_DGRAM,
  SOL_SOCKET,
  setOption,
  setsockopt,
  socket,
} from './system-calls.ts'

const SOL_PACKET = 263
const PACKET_RX_RING = 5
const PACKET_STATISTICS = 6
const PACKET_COPY_THRESH = 7
const PACKET_VERSION = 10
const SO_RCVBUF = 8
const SO_ATTACH_FILTER = 26
const PACKET_IGNORE_OUTGOING = 23
const TPACKET_V2 = 1
/** ETH_P_IP and ETH_P_ALL, in network order. */
const IPV4 = 0x0008
const ALL_PROTOCOLS = 0x0300

/** Room for a packet of 1500 bytes and the header that the kernel writes before it. */
const FRAME_BYTES = 2048
/**
 * A block must be a multiple of the page size, which is up to 64 KiB on arm64. If the kernel finds no contiguous memory
 * for a block, it uses virtual memory.
 */
const BLOCK_BYTES = 65_536
/** Enough for a sixth of a second at 50,000 packets per second. */
export const FRAMES = 8192
/** An observer reads at this interval, or sooner if packets arrive fast enough to fill a batch. */
export const READING_MS = 100
export const BATCH_PACKETS = FRAMES / 16
/** A loopback interface carries packets of up to 64 KiB. Those that exceed a frame also wait in the socket's queue. */
const [LARGE_PACKET_BYTES, QUEUE_BYTES] = [65_600, 2 ** 23]
const FILTER_INSTRUCTION_BYTES = 8
/** Values of a frame's status. */
const [OWNED_BY_KERNEL, HAS_COPY_IN_QUEUE] = [0, 2]
/** Offsets in struct tpacket2_hdr, and in the sockaddr_ll behind it. */
const STATUS = 0
const CAPTURED = 8
const PACKET_AT = 14
const SECONDS = 16
const NANOSECONDS = 20
const PROTOCOL = 34
const INTERFACE = 36

/** How long an observer may sleep, if `count` packets have arrived in the last `elapsedMs`. */
export function readingDelayMs(count: number, elapsedMs: number): number {
  if (count < BATCH_PACKETS / 4) return READING_MS
  return Math.min(READING_MS, (elapsedMs * BATCH_PACKETS) / count)
}

export class PacketRing {
  readonly fd: number
  readonly bytes: Buffer
  /** The address of the ring in memory. */
  readonly #address: number
  readonly #words: Int32Array
  readonly #view: DataView
  /** The total number of packets taken, and how many of their frames have been returned to the kernel. */
  #takenCount = 0
  #releasedCount = 0

  /** The packet that was taken last: its position in `bytes`, and the kernel's metadata. */
  start = 0
  sizeBytes = 0
  /** 0, which no interface has, if it is not an IPv4 packet. */
  interfaceIndex = 0
  /** The packet's send time on CLOCK_REALTIME, in seconds and nanoseconds. */
  sentS = 0
  sentNs = 0

  /** Listens in the current namespace: for IPv4 on all interfaces, or for what passes a filter on one (0 for all). */
  constructor(only?: { readonly interfaceIndex: number; readonly filter: Buffer }) {
    // A socket without a protocol receives nothing until it is bound.
    this.fd = checked(socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, only ? 0 : IPV4), 'socket')
    setOption(this.fd, SOL_PACKET, PACKET_VERSION, TPACKET_V2)
    const blocks = (FRAMES * FRAME_BYTES) / BLOCK_BYTES
    setOption(this.fd, SOL_PACKET, PACKET_RX_RING, BLOCK_BYTES, blocks, FRAME_BYTES, FRAMES)
    const { address, buffer } = mapShared(this.fd, FRAMES * FRAME_BYTES)
    this.#address = address
    this.bytes = Buffer.from(buffer)
    this.#words = new Int32Array(buffer)
    this.#view = new DataView(buffer)
    if (only === undefined) return
    this.setFilter(only.filter)
    setOption(this.fd, SOL_PACKET, PACKET_COPY_THRESH, 1)
    setOption(this.fd, SOL_SOCKET, SO_RCVBUF, QUEUE_BYTES)
    // A loopback also shows each of its packets as an incoming one, but another interface does not.
    if (only.interfaceIndex !== 0) this.#ignoreOutgoing()
    this.#bindAllProtocols(only.interfaceIndex)
  }

  /** Replaces the socket's classic BPF program. */
  setFilter(program: Buffer): void {
    // A struct sock_fprog.
    const option = Buffer.alloc(16)
    option.writeUInt16LE(program.length / FILTER_INSTRUCTION_BYTES)
    option.writeBigUInt64LE(BigInt(addressOf(program)), 8)
    checked(setsockopt(this.fd, SOL_SOCKET, SO_ATTACH_FILTER, option, option.length), 'setsockopt')
  }

  /**
   * Receives packets before the kernel routes them. An IPv4 socket gets them afterwards, so the router must copy each
   * one to change its TTL. Does nothing before Linux 4.20, where a routed packet would then be received twice.
   */
  listenBeforeRouting(): void {
    if (this.#ignoreOutgoing()) this.#bindAllProtocols()
  }

  /** Returns whether the kernel can. */
  #ignoreOutgoing(): boolean {
    const isOn = Uint8Array.of(1, 0, 0, 0)
    return setsockopt(this.fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, isOn, isOn.length) === 0
  }

  /** The index 0 stands for all interfaces. */
  #bindAllProtocols(interfaceIndex = 0): void {
    // A struct sockaddr_ll.
    const address = Buffer.alloc(20)
    address.writeUInt16LE(AF_PACKET)
    address.writeUInt16LE(ALL_PROTOCOLS, 2)
    address.writeInt32LE(interfaceIndex, 4)
    checked(bind(this.fd, address, address.length), 'bind')
  }

  /** The memory address of the packet that was taken last, for system calls. */
  get pointer(): number {
    return this.#address + this.start
  }

  /** The packet that was taken last. It can be replaced by one of up to 1500 bytes. */
  get packet(): Buffer {
    return this.bytes.subarray(this.start, this.start + this.sizeBytes)
  }

  set packet(replacement: Buffer) {
    this.sizeBytes = replacement.copy(this.bytes, this.start)
  }

  /** The packet that was taken last, even if it exceeds a frame. Call it once for each packet. */
  wholePacket(): Buffer {
    const frame = ((this.#takenCount - 1) % FRAMES) * FRAME_BYTES
    if ((this.#view.getUint32(frame + STATUS, true) & HAS_COPY_IN_QUEUE) === 0) return this.packet
    const copy = Buffer.allocUnsafe(LARGE_PACKET_BYTES)
    const sizeBytes = recv(this.fd, copy, copy.length, MSG_DONTWAIT)
    return sizeBytes < 0 ? this.packet : copy.subarray(0, sizeBytes)
  }

  /** Whether `take` would find a packet. */
  get hasNext(): boolean {
    const frame = (this.#takenCount % FRAMES) * FRAME_BYTES
    // The load is atomic so that, once the kernel marks the frame as ready, its earlier writes are visible too.
    const isFrameReady = Atomics.load(this.#words, (frame + STATUS) / 4) !== OWNED_BY_KERNEL
    return isFrameReady && this.#takenCount - this.#releasedCount < FRAMES
  }

  /** Whether a quarter of the ring is waiting to be taken. Call it only when every packet has been released. */
  get isFillingUp(): boolean {
    const frame = ((this.#takenCount + FRAMES / 4) % FRAMES) * FRAME_BYTES
    return Atomics.load(this.#words, (frame + STATUS) / 4) !== OWNED_BY_KERNEL
  }

  /** Reads the next packet. Its bytes stay where they are until `release`. */
  take(): void {
    const frame = (this.#takenCount++ % FRAMES) * FRAME_BYTES
    const view = this.#view
    this.start = frame + view.getUint16(frame + PACKET_AT, true)
    this.sizeBytes = view.getUint32(frame + CAPTURED, true)
    const isIpv4 = view.getUint16(frame + PROTOCOL, true) === IPV4
    this.interfaceIndex = isIpv4 ? view.getInt32(frame + INTERFACE, true) : 0
    this.sentS = view.getUint32(frame + SECONDS, true)
    this.sentNs = view.getUint32(frame + NANOSECONDS, true)
  }

  /** Returns the frames of all packets read so far to the kernel, for reuse. */
  release(): void {
    while (this.#releasedCount < this.#takenCount) {
      const frame = (this.#releasedCount++ % FRAMES) * FRAME_BYTES
      Atomics.store(this.#words, (frame + STATUS) / 4, OWNED_BY_KERNEL)
    }
  }

  /** The number of packets dropped since the last call because the ring was full. */
  takeMissed(): number {
    return readOption(this.fd, SOL_PACKET, PACKET_STATISTICS, 4)
  }
}
