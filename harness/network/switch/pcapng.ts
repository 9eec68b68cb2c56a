/**
 * Encodes the blocks of a pcapng file, as Wireshark reads them (draft-ietf-opsawg-pcapng). Packets are raw IP without a
 * link-layer header, and times are nanoseconds. All numbers are little-endian.
 */

export const SECTION = 0x0a0d0d0a
export const INTERFACE = 1
export const STATISTICS = 5
export const PACKET = 6
/** A packet that is reported to the harness but not kept in the file. pcapng reserves this range for local use. */
export const UNKEPT_PACKET = 0x8000_0006
/**
 * `CROSSED` reports the arrival of a packet from another switch. `WATERMARK` gives a time up to which the switch has
 * reported everything. Neither block is written to the file.
 */
export const CROSSED = 0x8000_0007
export const WATERMARK = 0x8000_0008
const BYTE_ORDER = 0x1a2b3c4d
/** LINKTYPE_IPV4. With LINKTYPE_RAW, tcpdump stops reading at the second host's interface. */
const IPV4 = 228
const COMMENT = 1
const APPLICATION = 4
const NAME = 2
const RESOLUTION = 9
const DROPPED = 5
/** A local option: the nanoseconds that the packet spent in the switch, and its number if it was tunnelled. */
const HELD = 0x8001
const NANOSECONDS = 9
const WORD = 0x1_0000_0000

/** The largest size of a packet's block, apart from the packet and its comment. */
export const PACKET_OVERHEAD_BYTES = 60

/** `epochNs`: when CLOCK_MONOTONIC was 0, in nanoseconds since 1970. Packets have the times of CLOCK_REALTIME. */
export function sectionBlock(application: string, epochNs: bigint): Buffer {
  // The section's length is unknown while it is being written, which is encoded as all bits set.
  const version = Buffer.alloc(16, 0xff)
  version.writeUInt32LE(BYTE_ORDER)
  version.writeUInt16LE(1, 4)
  version.writeUInt16LE(0, 6)
  const comment = option(COMMENT, Buffer.from(`CLOCK_MONOTONIC was 0 at ${epochNs} ns`))
  return block(SECTION, version, comment, option(APPLICATION, Buffer.from(application)))
}

/** Interfaces are numbered in the order of their blocks, from 0. */
export function interfaceBlock(name: string): Buffer {
  const linkType = Buffer.alloc(8)
  linkType.writeUInt16LE(IPV4)
  const resolution = option(RESOLUTION, Uint8Array.of(NANOSECONDS))
  return block(INTERFACE, linkType, option(NAME, Buffer.from(name)), resolution)
}

/** Records, at the end of a file, how many of an interface's packets were omitted. */
export function statisticsBlock(interfaceId: number, atMs: number, leftOut: number): Buffer {
  const header = Buffer.alloc(12)
  header.writeUInt32LE(interfaceId)
  writeTime(header, 4, Math.floor(atMs / 1000), (atMs % 1000) * 1e6)
  const count = Buffer.alloc(8)
  count.writeBigUInt64LE(BigInt(leftOut))
  return block(STATISTICS, header, option(DROPPED, count))
}

/** The arrival of a tunnelled packet from another switch. Times are nanoseconds of CLOCK_MONOTONIC. */
export type Crossing = {
  /** The index of the sending switch, and the packet's number there. */
  readonly from: number
  readonly number: number
  /** When the packet reached this switch, and when it reaches its receiver. */
  readonly atNs: number
  readonly arrivesNs: number
}

export function crossedBlock({ from, number, atNs, arrivesNs }: Crossing): Buffer {
  const body = Buffer.alloc(24)
  body.writeUInt32LE(from)
  body.writeUInt32LE(number, 4)
  body.writeDoubleLE(atNs, 8)
  body.writeDoubleLE(arrivesNs, 16)
  return block(CROSSED, body)
}

export function readCrossed(bytes: Buffer): Crossing {
  return {
    from: bytes.readUInt32LE(8),
    number: bytes.readUInt32LE(12),
    atNs: bytes.readDoubleLE(16),
    arrivesNs: bytes.readDoubleLE(24),
  }
}

/** A watermark: everything that the switch reports later happened after `untilNs`. */
export function watermarkBlock(untilNs: number): Buffer {
  const body = Buffer.alloc(8)
  body.writeDoubleLE(untilNs)
  return block(WATERMARK, body)
}

export type CapturedPacket = {
  /** The packet occupies `sizeBytes` of `bytes`, from `start`. */
  readonly bytes: Buffer
  readonly start: number
  readonly sizeBytes: number
  /** The send time, as seconds since 1970 and nanoseconds. */
  readonly sentS: number
  readonly sentNs: number
}

/**
 * Writes a packet's block directly into `target`, and returns the offset of the next block. The comment is ASCII, or
 * empty for none. `heldNs` must fit into 32 bits. `crossing` is the packet's number if it is tunnelled.
 */
export function writePacket(
  target: Buffer,
  start: number,
  interfaceId: number,
  packet: CapturedPacket,
  heldNs: number,
  comment: string,
  crossing?: number,
): number {
  const { sizeBytes } = packet
  target.writeUInt32LE(PACKET, start)
  target.writeUInt32LE(interfaceId, start + 8)
  writeTime(target, start + 12, packet.sentS, packet.sentNs)
  target.writeUInt32LE(sizeBytes, start + 20)
  target.writeUInt32LE(sizeBytes, start + 24)
  let at = start + 28
  packet.bytes.copy(target, at, packet.start, packet.start + sizeBytes)
  at = pad(target, at, at + sizeBytes)
  target.writeUInt16LE(HELD, at)
  target.writeUInt16LE(crossing === undefined ? 4 : 8, at + 2)
  target.writeUInt32LE(heldNs, at + 4)
  at += 8
  if (crossing !== undefined) at = target.writeUInt32LE(crossing, at)
  if (comment !== '') {
    target.writeUInt16LE(COMMENT, at)
    target.writeUInt16LE(comment.length, at + 2)
    target.write(comment, at + 4, 'latin1')
    at = pad(target, at, at + 4 + comment.length)
  }
  target.writeUInt32LE(0, at)
  at += 4
  const lengthBytes = at + 4 - start
  target.writeUInt32LE(lengthBytes, at)
  target.writeUInt32LE(lengthBytes, start + 4)
  return start + lengthBytes
}

/** Pads with zeros to a 32-bit boundary, and returns the offset after the padding. */
function pad(target: Buffer, start: number, end: number): number {
  const next = start + Math.ceil((end - start) / 4) * 4
  for (let at = end; at < next; at++) target[at] = 0
  return next
}

/**
 * Writes nanoseconds since 1970 as two 32-bit words, the upper one first. The value is computed in parts, because a
 * double cannot hold it exactly.
 */
function writeTime(target: Buffer, at: number, s: number, ns: number): void {
  const upper = Math.floor(s / 0x1_0000) * 1e9
  const lower = (s % 0x1_0000) * 1e9 + ns
  const low = (upper % 0x1_0000) * 0x1_0000 + (lower % WORD)
  const carried = Math.floor(lower / WORD) + Math.floor(low / WORD)
  target.writeUInt32LE(Math.floor(upper / 0x1_0000) + carried, at)
  target.writeUInt32LE(low % WORD, at + 4)
}

function option(code: number, value: Uint8Array): Buffer {
  const bytes = Buffer.alloc(4 + Math.ceil(value.length / 4) * 4)
  bytes.writeUInt16LE(code)
  bytes.writeUInt16LE(value.length, 2)
  bytes.set(value, 4)
  return bytes
}

/** A block: its type and length, its content, the end-of-options marker, and the length again. */
function block(type: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  const bytes = Buffer.alloc(8 + body.length + 8)
  bytes.writeUInt32LE(type)
  bytes.writeUInt32LE(bytes.length, 4)
  bytes.set(body, 8)
  bytes.writeUInt32LE(bytes.length, bytes.length - 4)
  return bytes
}
