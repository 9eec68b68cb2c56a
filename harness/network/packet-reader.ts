/** Parses the virtual switch's pcapng stream, live or from a file. It does not read other pcapng files. */
import { transitMs } from './conditions/describe-fate.ts'
import { endsIn, type PacketEnds } from './loopback/packet-ends.ts'
import {
  CROSSED,
  type Crossing,
  INTERFACE,
  PACKET,
  readCrossed,
  SECTION,
  STATISTICS,
  UNKEPT_PACKET,
  WATERMARK,
} from './switch/pcapng.ts'

/** Times are nanoseconds of CLOCK_MONOTONIC. */
export type SeenPacket = {
  /** The time at which the sender's kernel sent the packet. */
  readonly sentNs: number
  /** When the switch delivers it to the receiver's kernel; null if it never does. */
  readonly arrivesNs: number | null
  /**
   * The packet's tunnel sequence number, if it is sent to another switch. That switch then reports the arrival time.
   */
  readonly crossing?: number
  /** Only on loopback, where the hosts in its header do not tell members apart. */
  readonly ends?: PacketEnds
  /** The packet from its IP header on. Valid only until the next packet is read. */
  readonly bytes: Buffer
}

/** A packet's entry in the capture file. */
export type Kept = {
  /** Undefined if the packet is not kept in the file. */
  readonly interfaceId: number | undefined
  /** Describes how the network conditions affected the packet. See `describeFate`. */
  readonly comment: string
}

export interface CaptureListener {
  packet?(packet: SeenPacket, kept: Kept): void
  /** An interface description block. Interfaces are numbered in the order of these blocks. */
  interface?(block: Buffer): void
  /** A block with the number of an interface's packets that were omitted. */
  statistics?(block: Buffer): void
  /** A packet has arrived from another switch. */
  crossed?(crossing: Crossing): void
  /** The switch has reported everything up to this time. */
  watermark?(untilNs: number): void
}

const HEADER_BYTES = 8
/** An empty block: its type, its length, and the length again. */
const BLOCK_BYTES_MIN = 12
const BLOCK_BYTES_MAX = 2 ** 17
const WORD = 2 ** 32
const STREAM_ONLY_BLOCKS: ReadonlySet<number> = new Set([UNKEPT_PACKET, CROSSED, WATERMARK])

export class PacketReader {
  /** The start of an incomplete block. */
  #partialBlock: Buffer = Buffer.alloc(0)
  /** The wall-clock time at which CLOCK_MONOTONIC was 0, as two 32-bit words, because a double would lose digits. */
  #epoch = { high: 0, low: 0 }

  /** Parses the next chunk, which may end anywhere. Returns the blocks that belong in a capture file. */
  take(piece: Buffer, listener: CaptureListener = {}): Buffer {
    const bytes =
      this.#partialBlock.length === 0 ? piece : Buffer.concat([this.#partialBlock, piece])
    const kept: Buffer[] = []
    let start = 0
    while (start + HEADER_BYTES <= bytes.length) {
      const type = bytes.readUInt32LE(start)
      const sizeBytes = bytes.readUInt32LE(start + 4)
      if (sizeBytes < BLOCK_BYTES_MIN || BLOCK_BYTES_MAX < sizeBytes) {
        throw new Error('this capture was not recorded on a swimbench virtual network')
      }
      if (bytes.length < start + sizeBytes) break
      const block = bytes.subarray(start, start + sizeBytes)
      start += sizeBytes
      if (!STREAM_ONLY_BLOCKS.has(type)) kept.push(block)
      if (type === SECTION) this.#epoch = epochOf(block)
      if (type === INTERFACE) listener.interface?.(block)
      if (type === STATISTICS) listener.statistics?.(block)
      if (type === PACKET || type === UNKEPT_PACKET) {
        listener.packet?.(...this.#packet(block, type === PACKET))
      }
      if (type === CROSSED) listener.crossed?.(readCrossed(block))
      if (type === WATERMARK) listener.watermark?.(block.readDoubleLE(HEADER_BYTES))
    }
    this.#partialBlock = bytes.subarray(start)
    return Buffer.concat(kept)
  }

  #packet(block: Buffer, isKept: boolean): [SeenPacket, Kept] {
    const { high, low } = this.#epoch
    const sentNs = (block.readUInt32LE(12) - high) * WORD + (block.readUInt32LE(16) - low)
    const sizeBytes = block.readUInt32LE(20)
    const options = 28 + Math.ceil(sizeBytes / 4) * 4
    const heldNs = block.readUInt32LE(options + 4)
    const isCrossing = block.readUInt16LE(options + 2) === 8
    const commentOption = options + (isCrossing ? 12 : 8)
    const commentBytes = block.readUInt16LE(commentOption + 2)
    const comment = block.toString('latin1', commentOption + 4, commentOption + 4 + commentBytes)
    const transitTimeMs = transitMs(comment)
    const ends = comment === '' ? undefined : endsIn(comment)
    const packet = {
      ...(ends && { ends }),
      sentNs,
      arrivesNs:
        transitTimeMs === null ? null : sentNs + Math.max(heldNs, Math.round(transitTimeMs * 1e6)),
      bytes: block.subarray(28, 28 + sizeBytes),
      ...(isCrossing && { crossing: block.readUInt32LE(options + 8) }),
    }
    return [packet, { interfaceId: isKept ? block.readUInt32LE(HEADER_BYTES) : undefined, comment }]
  }
}

function epochOf(section: Buffer): { readonly high: number; readonly low: number } {
  const [, digits = '0'] =
    /CLOCK_MONOTONIC was 0 at (\d+) ns/.exec(section.toString('latin1')) ?? []
  const epochNs = BigInt(digits)
  return { high: Number(epochNs >> 32n), low: Number(epochNs & 0xffff_ffffn) }
}
