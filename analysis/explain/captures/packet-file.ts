/** Reads the IP packets in a pcap or pcapng file. Never throws: damage ends the capture, and other frames are counted. */
import { concatenate } from '../../readers/packets/bytes.ts'
import { ipPacketIn, isKnownLinkType } from '../../readers/packets/link-types.ts'

export type CapturedPacket = {
  /** Seconds since 1970. */
  readonly atS: number
  /** The captured bytes, starting at the IP header. */
  readonly bytes: Uint8Array
}

/** A timestamp after the year 2200 is treated as invalid. */
const LATEST_S = 7.26e9
/** Larger than any packet together with its capture headers. */
const BLOCK_BYTES_MAX = 2 ** 24
const [PCAPNG, PCAP_MICROSECONDS, PCAP_NANOSECONDS] = [0x0a0d0d0a, 0xa1b2c3d4, 0xa1b23c4d]
const BYTE_ORDER = 0x1a2b3c4d
const [INTERFACE, SIMPLE_PACKET, PACKET] = [1, 3, 6]
/** `if_tsresol` and `if_tsoffset`. */
const [RESOLUTION_OPTION, OFFSET_OPTION] = [9, 14]
/** The size of the record header before each packet in a pcap file. */
const PACKET_HEADER_BYTES = 16

type Interface = { readonly linkType: number; readonly perSecond: number; readonly offsetS: number }

/** Whether these first bytes of a file are a pcap or pcapng signature. */
export function isPacketFile(head: Uint8Array): boolean {
  if (head.length < 4) return false
  const view = viewOf(head)
  const magics = [PCAPNG, PCAP_MICROSECONDS, PCAP_NANOSECONDS]
  return [true, false].some((isLittle) => magics.includes(view.getUint32(0, isLittle)))
}

export class PacketFileParser {
  /** Frames skipped, by unsupported link type. */
  readonly unknownLinkTypes = new Map<number, number>()
  /** The length of the last frame that the snap length cut short. */
  snapLength: number | undefined
  readonly #onPacket: (packet: CapturedPacket) => void
  #pendingBytes = new Uint8Array(0)
  #kind: 'pcap' | 'pcapng' | undefined
  #isLittle = true
  #interfaces: Interface[] = []
  /** Why nothing more can be read. */
  #damage: string | undefined
  #packets = 0
  #otherFrames = 0

  constructor(onPacket: (packet: CapturedPacket) => void) {
    this.#onPacket = onPacket
  }

  /** Frames so far. During `onPacket` this is the packet's number, as in Wireshark. */
  get frames(): number {
    return this.#packets + this.#otherFrames
  }

  /** Damage made the rest of the file unreadable. */
  get hasFailed(): boolean {
    return this.#damage !== undefined
  }

  push(piece: Uint8Array): void {
    // Completing the pending packet first avoids copying the whole piece.
    const hasHeader = this.#kind === 'pcap' && this.#pendingBytes.length >= PACKET_HEADER_BYTES
    const missingBytes = hasHeader
      ? PACKET_HEADER_BYTES +
        viewOf(this.#pendingBytes).getUint32(8, this.#isLittle) -
        this.#pendingBytes.length
      : 0
    if (missingBytes > 0) this.#parse(piece.subarray(0, missingBytes))
    this.#parse(missingBytes > 0 ? piece.subarray(missingBytes) : piece)
  }

  #parse(piece: Uint8Array): void {
    if (this.#damage !== undefined || piece.length === 0) return
    const bytes = this.#pendingBytes.length === 0 ? piece : concatenate([this.#pendingBytes, piece])
    const view = viewOf(bytes)
    let at = 0
    for (let size = 1; size > 0 && this.#damage === undefined; at += size) {
      size =
        this.#kind === 'pcap' ? this.#pcapPacket(bytes, view, at) : this.#take(bytes.subarray(at))
    }
    // The rest is copied because the caller may reuse its buffer.
    this.#pendingBytes = new Uint8Array(bytes.subarray(at))
  }

  /** `others`: packets that are not IP. */
  end(): {
    readonly packets: number
    readonly others: number
    readonly damage: string | undefined
  } {
    const damage =
      this.#damage ??
      (this.#pendingBytes.length > 0 ? 'it ends in the middle of a packet' : undefined)
    return { packets: this.#packets, others: this.#otherFrames, damage }
  }

  /** Returns the number of bytes consumed, or 0 if more input is needed. */
  #take(bytes: Uint8Array): number {
    if (bytes.length < 8) return 0
    const view = viewOf(bytes)
    return this.#kind === undefined ? this.#begin(view) : this.#block(bytes, view)
  }

  #begin(view: DataView): number {
    if (view.getUint32(0) === PCAPNG) {
      this.#kind = 'pcapng'
      return this.#block(new Uint8Array(view.buffer, view.byteOffset, view.byteLength), view)
    }
    if (view.byteLength < 24) return 0
    this.#isLittle = [PCAP_MICROSECONDS, PCAP_NANOSECONDS].includes(view.getUint32(0, true))
    const magic = view.getUint32(0, this.#isLittle)
    if (![PCAP_MICROSECONDS, PCAP_NANOSECONDS].includes(magic))
      return this.#fail('it is not a pcap or pcapng file')
    this.#kind = 'pcap'
    const linkType = view.getUint32(20, this.#isLittle) & 0xffff
    this.#interfaces = [{ linkType, perSecond: magic === PCAP_NANOSECONDS ? 1e9 : 1e6, offsetS: 0 }]
    return 24
  }

  /** Runs millions of times per capture, so it avoids unnecessary allocations. */
  #pcapPacket(bytes: Uint8Array, view: DataView, at: number): number {
    const start = at + PACKET_HEADER_BYTES
    if (bytes.length < start) return 0
    const size = view.getUint32(at + 8, this.#isLittle)
    if (size > BLOCK_BYTES_MAX) return this.#fail('a packet exceeds the limit of 16 MiB')
    if (bytes.length < start + size) return 0
    if (size < view.getUint32(at + 12, this.#isLittle)) this.snapLength = size
    const first = this.#interfaces[0] as Interface
    const seconds = view.getUint32(at, this.#isLittle)
    const fraction = view.getUint32(at + 4, this.#isLittle)
    this.#emit(first, seconds + fraction / first.perSecond, bytes.subarray(start, start + size))
    return PACKET_HEADER_BYTES + size
  }

  #block(bytes: Uint8Array, view: DataView): number {
    if (view.getUint32(0) === PCAPNG) {
      if (bytes.length < 12) return 0
      this.#isLittle = view.getUint32(8, true) === BYTE_ORDER
      this.#interfaces = []
    }
    const type = view.getUint32(0, this.#isLittle)
    const size = view.getUint32(4, this.#isLittle)
    if (size < 12 || size % 4 !== 0 || size > BLOCK_BYTES_MAX)
      return this.#fail('a block has an impossible size')
    if (bytes.length < size) return 0
    const body = viewOf(bytes.subarray(8, size - 4))
    if (type === INTERFACE && body.byteLength >= 8) this.#interfaces.push(this.#interface(body))
    if (type === PACKET && body.byteLength >= 20) this.#packet(body)
    // A simple packet block is meant for devices without a clock and has no timestamp, so it is skipped.
    if (type === SIMPLE_PACKET) this.#otherFrames += 1
    return size
  }

  #packet(body: DataView): void {
    const word = (at: number) => body.getUint32(at, this.#isLittle)
    const captureInterface = this.#interfaces[word(0)]
    if (captureInterface === undefined) {
      this.#otherFrames += 1
      return
    }
    // Whole seconds are split off first, because nanoseconds since 1970 exceed the precision of a double.
    const ticks = (BigInt(word(4)) << 32n) | BigInt(word(8))
    const perSecond = BigInt(captureInterface.perSecond)
    const atS = Number(ticks / perSecond) + Number(ticks % perSecond) / captureInterface.perSecond
    const size = Math.min(word(12), body.byteLength - 20)
    if (size < word(16)) this.snapLength = size
    this.#emit(
      captureInterface,
      atS + captureInterface.offsetS,
      new Uint8Array(body.buffer, body.byteOffset + 20, size),
    )
  }

  #interface(body: DataView): Interface {
    let perSecond = 1e6
    let offsetS = 0
    for (let at = 8; at + 4 <= body.byteLength;) {
      const [code, size] = [
        body.getUint16(at, this.#isLittle),
        body.getUint16(at + 2, this.#isLittle),
      ]
      if (code === 0) break
      if (code === RESOLUTION_OPTION && at + 4 < body.byteLength) {
        const value = body.getUint8(at + 4)
        perSecond = value & 0x80 ? 2 ** Math.min(value & 0x7f, 62) : 10 ** Math.min(value, 18)
      }
      if (code === OFFSET_OPTION && at + 12 <= body.byteLength) {
        offsetS = Number(body.getBigInt64(at + 4, this.#isLittle))
      }
      at += 4 + Math.ceil(size / 4) * 4
    }
    return { linkType: body.getUint16(0, this.#isLittle), perSecond, offsetS }
  }

  #emit({ linkType }: Interface, atS: number, frame: Uint8Array): void {
    const bytes = ipPacketIn(frame, linkType)
    if (bytes === undefined || atS < 0 || atS > LATEST_S) {
      if (!isKnownLinkType(linkType)) {
        this.unknownLinkTypes.set(linkType, (this.unknownLinkTypes.get(linkType) ?? 0) + 1)
      }
      this.#otherFrames += 1
      return
    }
    this.#packets += 1
    this.#onPacket({ atS, bytes })
  }

  #fail(damage: string): 0 {
    this.#damage = damage
    return 0
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
