/**
 * Decodes wire version 1, which raw captures of release 0.1.0 contain:
 *
 *     byte 0      bits 0–3 kind, bit 4 has trace context, bits 5–7 version
 *     bytes 1–4   checksum of the rest, seeded with the cluster name and byte 0
 *     bytes 5–8   sequence number
 *
 * The rest is as in version 2, except that an incarnation takes four bytes.
 */
import type { MemberUpdate } from '../protocol/message.ts'
import { type DatagramDescription, describeMessage } from './describe-datagram.ts'
import { Reader } from './reader.ts'
import { readFormedAddress, readUpdate } from './update-codec.ts'

export type Describer = (bytes: Uint8Array, sizeBytes?: number) => DatagramDescription | undefined

const KINDS = ['ping', 'ack', 'nack', 'ping-req', 'gossip'] as const
const HAS_CONTEXT = 0x10
const CONTEXT_BYTES = 25
const CHECKED_FROM = 5
const HEADER_BYTES = 9
const DEFAULT_CLUSTER = 'swimbench'
const CANDIDATES_MAX = 1024

/**
 * Version 1 has no magic number, so a datagram is recognized by the seed of its checksum: the seed must belong to the
 * default cluster name, or also appear in a different datagram. A truncated datagram cannot be verified. It is decoded
 * only if an earlier datagram was recognized.
 */
export function version1Describer(): Describer {
  const seeds = new Set([seedOfName(DEFAULT_CLUSTER)])
  const firstChecksums = new Map<number, number>()
  let expectsVersion1 = false
  return (bytes, sizeBytes = bytes.length) => {
    const head = bytes[0] ?? 0
    if (bytes.length < HEADER_BYTES || head >> 5 !== 1) return undefined
    if (sizeBytes > bytes.length) return expectsVersion1 ? describe(bytes, false) : undefined
    const checksum = new Reader(bytes, 1).u32()
    const seed = (recoverSeed(checksum, bytes.subarray(CHECKED_FROM)) ^ head) >>> 0
    if (!seeds.has(seed) && (firstChecksums.get(seed) ?? checksum) === checksum) {
      if (firstChecksums.size < CANDIDATES_MAX) firstChecksums.set(seed, checksum)
      return undefined
    }
    seeds.add(seed)
    expectsVersion1 = true
    return describe(bytes, true)
  }
}

function describe(bytes: Uint8Array, isWhole: boolean): DatagramDescription | undefined {
  const head = bytes[0] ?? 0
  const kind = KINDS[head & 0x0f]
  const reader = new Reader(bytes, CHECKED_FROM)
  const sequence = reader.u32()
  if ((head & HAS_CONTEXT) !== 0) reader.bytes(CONTEXT_BYTES)
  const target = kind === 'ping-req' ? readFormedAddress(reader) : ''
  if (kind === undefined || target === undefined || (isWhole && reader.failed)) return undefined
  const updates: MemberUpdate[] = []
  while (!reader.atEnd && !reader.failed) {
    const update = readUpdate(reader, '', () => reader.u32())
    if (update !== undefined) updates.push(update)
    else if (isWhole) return undefined
    else break
  }
  return describeMessage({ kind, sequence, target, updates }, isWhole)
}

/** The checksum function: FNV-1a with MurmurHash3's finalizer. */
function seedOfName(name: string): number {
  const bytes = new TextEncoder().encode(name)
  let state = bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5)
  state = Math.imul(state ^ (state >>> 16), 0x85ebca6b)
  state = Math.imul(state ^ (state >>> 13), 0xc2b2ae35)
  return (state ^ (state >>> 16)) >>> 0
}

/** Runs the checksum function backwards, with the inverses of its factors modulo 2³². */
function recoverSeed(checksum: number, bytes: Uint8Array): number {
  let state = Math.imul(checksum ^ (checksum >>> 16), 0x7ed1b41d)
  state = Math.imul(state ^ (state >>> 13) ^ (state >>> 26), 0xa5cb9243)
  state ^= state >>> 16
  return bytes.reduceRight((hash, byte) => Math.imul(hash, 0x359c449b) ^ byte, state)
}
