/**
 * Caches conversions between the wire and text forms of addresses. While a large cluster joins, a thread converts the
 * same few thousand addresses a hundred thousand times a second. The caches are bounded, so that unauthenticated peers
 * cannot exhaust memory.
 */
import type { Address } from '../protocol/message.ts'
import { addressBytes, addressFromBytes } from './address.ts'

const ENTRIES_MAX = 16_384

const bytesByAddress = new Map<Address, Uint8Array>()
const ipv4ByNumber = new Map<number, Address>()

/** As `addressBytes`, but the bytes are shared: do not change them. */
export function bytesOf(address: Address): Uint8Array | undefined {
  const cached = bytesByAddress.get(address)
  if (cached !== undefined) return cached
  const bytes = addressBytes(address)
  if (bytes === undefined) return undefined
  if (bytesByAddress.size >= ENTRIES_MAX) bytesByAddress.clear()
  bytesByAddress.set(address, bytes)
  return bytes
}

/** The text of an IPv4 address, given as one number: four bytes of host and two of port. */
export function ipv4Address(hostAndPort: number): Address {
  const cached = ipv4ByNumber.get(hostAndPort)
  if (cached !== undefined) return cached
  const bytes = Buffer.alloc(6)
  bytes.writeUIntBE(hostAndPort, 0, 6)
  const address = addressFromBytes(bytes)
  if (ipv4ByNumber.size >= ENTRIES_MAX) ipv4ByNumber.clear()
  ipv4ByNumber.set(hostAndPort, address)
  return address
}
