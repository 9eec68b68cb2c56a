/** Reads the messages in a memberlist datagram. Never throws, and takes time linear in the decompressed size. */
import { uint32 } from '../packets/bytes.ts'
import { crc32 } from './crc32.ts'
import { decompress, decrypt, labelOf, type Unseal, withoutLabel } from './envelope.ts'
import { type MemberlistMessage, readMessage, TYPES } from './message.ts'

export type MemberlistDatagram = {
  readonly messages: readonly MemberlistMessage[]
  /** Why the first unreadable part could not be read. */
  readonly problem?: string
}

/** As large as memberlist's own buffer for datagrams. */
export const UNPACKED_BYTES_MAX = 65_536
/** The type and a CRC-32. */
export const CHECKSUM_HEADER_BYTES = 5

export function readMemberlistDatagram(bytes: Uint8Array, unseal?: Unseal): MemberlistDatagram {
  const body = withoutLabel(bytes)
  return readPlaintext(decrypt(body, labelOf(bytes), unseal) ?? body)
}

/** Reads a datagram whose label and encryption have been removed. */
export function readPlaintext(bytes: Uint8Array): MemberlistDatagram {
  if (bytes[0] !== TYPES.checked) return readParts(bytes)
  const checked = bytes.subarray(CHECKSUM_HEADER_BYTES)
  return checked.length > 0 && uint32(bytes, 1) === crc32(checked)
    ? readParts(checked)
    : { messages: [], problem: 'wrong checksum' }
}

function readParts(datagram: Uint8Array): MemberlistDatagram {
  if (datagram[0] !== TYPES.compound && datagram[0] !== TYPES.compressed) {
    const result = readMessage(datagram)
    return typeof result === 'string' ? { messages: [], problem: result } : { messages: [result] }
  }
  const messages: MemberlistMessage[] = []
  const problems: string[] = []
  let remainingBytes = UNPACKED_BYTES_MAX
  // Uses a stack instead of recursion, because the sender controls the nesting depth.
  const parts = [datagram]
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
    if (part[0] === TYPES.compound) {
      const { inner, isWhole } = partsOf(part)
      if (!isWhole) problems.push('cut off')
      for (const each of inner.reverse()) parts.push(each)
    } else if (part[0] === TYPES.compressed) {
      const unpacked = decompress(part, remainingBytes)
      remainingBytes -= unpacked?.length ?? 0
      if (unpacked === undefined) problems.push('wrongly compressed')
      else parts.push(unpacked)
    } else {
      const result = readMessage(part)
      if (typeof result === 'string') problems.push(result)
      else messages.push(result)
    }
  }
  const problem = problems[0] ?? (messages.length === 0 ? 'empty' : undefined)
  return problem === undefined ? { messages } : { messages, problem }
}

/** A compound message is a count, that many lengths, and the parts. */
export function partsOf(bytes: Uint8Array): { inner: Uint8Array[]; isWhole: boolean } {
  const count = bytes[1] ?? 0
  const inner: Uint8Array[] = []
  let start = 2 + 2 * count
  for (let number = 0; number < count; number++) {
    const at = 2 + 2 * number
    const end = start + (bytes[at] ?? 0) * 0x100 + (bytes[at + 1] ?? 0)
    if (bytes.length < end) return { inner, isWhole: false }
    inner.push(bytes.subarray(start, end))
    start = end
  }
  return { inner, isWhole: bytes.length > 1 }
}
