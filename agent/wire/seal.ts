/**
 * The authentication tag of a datagram, which cannot be computed without the cluster key. It covers the message and the
 * source address, so a copy replayed from another address is rejected.
 */
import { bytesOf } from './address-cache.ts'
import type { SipHash } from './siphash.ts'

/** The tag's offset. The bytes before it are the same in every message, and those after it are authenticated. */
const TAG_AT = 2
export const SEALED_AT = 10

/** An address as the two numbers that start a tag's input. For IPv4 they are the host, big-endian, and the port. */
export type Origin = { readonly host: number; readonly port: number }

/** An IPv6 address does not fit into an `Origin`, so its hash is used instead. */
export function originOf(address: string, key: SipHash): Origin {
  const bytes = bytesOf(address)
  if (bytes === undefined) return { host: 0, port: 0 }
  if (bytes.length === 6) {
    return { host: bigEndian(bytes, 0), port: ((bytes[4] as number) << 8) | (bytes[5] as number) }
  }
  key.run(0, 0, bytes, 0, bytes.length)
  return { host: key.low, port: key.high }
}

/** Writes the tag of the first `sizeBytes`, which must be complete apart from the tag. */
export function seal(bytes: Uint8Array, sizeBytes: number, { host, port }: Origin, key: SipHash) {
  key.run(host, port, bytes, SEALED_AT, sizeBytes)
  putBigEndian(bytes, TAG_AT, key.low)
  putBigEndian(bytes, TAG_AT + 4, key.high)
}

export function isSealed(bytes: Uint8Array, host: number, port: number, key: SipHash): boolean {
  key.run(host, port, bytes, SEALED_AT, bytes.length)
  // Compare both halves at once, so that timing does not reveal how much of a forged tag is correct.
  const tagDifference =
    (bigEndian(bytes, TAG_AT) ^ key.low) | (bigEndian(bytes, TAG_AT + 4) ^ key.high)
  return tagDifference === 0
}

function bigEndian(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  )
}

function putBigEndian(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24
  bytes[at + 1] = value >>> 16
  bytes[at + 2] = value >>> 8
  bytes[at + 3] = value
}
