/**
 * Caches conversions between the wire and text forms of addresses. While a large cluster joins, a thread converts the
 * same few thousand addresses a hundred thousand times a second. The caches are bounded, so that unauthenticated peers
 * cannot exhaust memory.
 */
import type { Address } from '../protocol/message.ts'
import { addressBytes, addressFromBytes } from './address.ts'

const ENTRIES_MAX = 16_384

const bytesBy = new Map<Address, Uint8Array>()
const ipv4By = new Map<number, Address>()

/** As `addressBytes`, but the bytes are shared: do not change them. */
export function bytesOf(address: Address): Uint8Array | undefined {
  const known = bytesBy.get(address)
  if (known !== undefined) return known
  const bytes = addressBytes(address)
  if (bytes === undefined) return undefined
  if (bytesBy.size >= ENTRIES_MAX) bytesBy.clear()
  bytesBy.set(address, bytes)
  return bytes
}

/** The text of an IPv4 address, given as one number: four bytes of host and two of port. */
export function ipv4Address(hostAndPort: number): Address {
  const known = ipv4By.get(hostAndPort)
  if (known !== undefined) return known
  const bytes = new Uint8Array(6)
  for (let at = 5, rest = hostAndPort; at >= 0; at--, rest = Math.floor(rest / 256)) {
    bytes[at] = rest % 256
  }
  const address = addressFromBytes(bytes)
  if (ipv4By.size >= ENTRIES_MAX) ipv4By.clear()
  ipv4By.set(hostAndPort, address)
  return address
}
