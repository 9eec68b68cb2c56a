/** Reads the packets that the wire tells of, while it does or from their file. It reads no other pcapng files. */
import { underWayMs } from './conditions/describe-fate.ts'
import {
  CROSSED,
  type Crossing,
  INTERFACE,
  PACKET,
  readCrossed,
  SECTION,
  STATISTICS,
  TOLD,
  UNKEPT_PACKET,
} from './wire/pcapng.ts'

/** Times are nanoseconds of CLOCK_MONOTONIC. */
export type SeenPacket = {
  /** When its sender's kernel sent it. */
  readonly sentNs: number
  /** When the wire hands it over to its receiver's; null when it never does. */
  readonly arrivesNs: number | null
  /** Its number, if it goes to another wire: that one knows when it arrives. */
  readonly crossing?: number
  /** From its IP header on; only to be read until the next packet comes. */
  readonly bytes: Buffer
}

/** How a packet stands in its file. */
export type Kept = {
  /** Undefined for one that is not to be in the file. */
  readonly interfaceId: number | undefined
  /** What the conditions did to it. */
  readonly comment: string
}

export interface WireListener {
  packet?(packet: SeenPacket, kept: Kept): void
  /** The block of an interface: they are numbered as they come. */
  interface?(block: Buffer): void
  /** How many packets of an interface were left out. */
  statistics?(block: Buffer): void
  /** One that another wire has sent. */
  crossed?(crossing: Crossing): void
  /** Everything that happened until then has been told. */
  told?(untilNs: number): void
}

const HEADER_BYTES = 8
/** Type and length, the length again, and not even a body between them. */
const BLOCK_BYTES_MIN = 12
const BLOCK_BYTES_MAX = 2 ** 17
const WORD = 2 ** 32
const NOT_FOR_FILES: ReadonlySet<number> = new Set([UNKEPT_PACKET, CROSSED, TOLD])

export class PacketReader {
  /** The beginning of a block. */
  #rest: Buffer = Buffer.alloc(0)
  /** When CLOCK_MONOTONIC was 0, in words of 32 bits: as a number it would lose its last digits. */
  #epoch = { high: 0, low: 0 }

  /** Takes the next bytes, wherever they end. Returns those that belong into a file. */
  take(piece: Buffer, listener: WireListener = {}): Buffer {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece])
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
      if (!NOT_FOR_FILES.has(type)) kept.push(block)
      if (type === SECTION) this.#epoch = epochOf(block)
      if (type === INTERFACE) listener.interface?.(block)
      if (type === STATISTICS) listener.statistics?.(block)
      if (type === PACKET || type === UNKEPT_PACKET) {
        listener.packet?.(...this.#packet(block, type === PACKET))
      }
      if (type === CROSSED) listener.crossed?.(readCrossed(block))
      if (type === TOLD) listener.told?.(block.readDoubleLE(HEADER_BYTES))
    }
    this.#rest = bytes.subarray(start)
    return Buffer.concat(kept)
  }

  #packet(block: Buffer, isKept: boolean): [SeenPacket, Kept] {
    const { high, low } = this.#epoch
    const sentNs = (block.readUInt32LE(12) - high) * WORD + (block.readUInt32LE(16) - low)
    const sizeBytes = block.readUInt32LE(20)
    const options = 28 + Math.ceil(sizeBytes / 4) * 4
    const heldNs = block.readUInt32LE(options + 4)
    const isCrossing = block.readUInt16LE(options + 2) === 8
    const afterHeld = options + (isCrossing ? 12 : 8)
    const commentBytes = block.readUInt16LE(afterHeld + 2)
    const comment = block.toString('latin1', afterHeld + 4, afterHeld + 4 + commentBytes)
    const wayMs = underWayMs(comment)
    const packet = {
      sentNs,
      arrivesNs: wayMs === null ? null : sentNs + Math.max(heldNs, Math.round(wayMs * 1e6)),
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
