/** Socket addresses as text: `10.0.0.1:7946`, `[fd00::1]:7946`. */
import ipaddr from 'ipaddr.js'
import { cachedText, mix, uint8, uint16, uint32 } from './bytes.ts'

/** IPv4 addresses are cached by value, which is faster than by bytes. */
const IPV4_SLOTS = 4096
const ipv4 = new Array<{ host: number; port: number; text: string } | undefined>(IPV4_SLOTS)
/** The port, then the host. */
const scratch = new Uint8Array(18)
const format = cachedText((bytes) => `${formatHost(bytes.subarray(2))}:${uint16(bytes, 0)}`)

export function addressAt(bytes: Uint8Array, at: number, hostBytes: 4 | 16, port: number): string {
  if (hostBytes === 16) return formatAt(bytes, at, hostBytes, port)
  const host = uint32(bytes, at) | 0
  const slot = mix(mix(0, host), port) & (IPV4_SLOTS - 1)
  const cached = ipv4[slot]
  if (cached?.host === host && cached.port === port) return cached.text
  const text = formatAt(bytes, at, hostBytes, port)
  ipv4[slot] = { host, port, text }
  return text
}

function formatAt(bytes: Uint8Array, at: number, hostBytes: 4 | 16, port: number): string {
  scratch[0] = port >> 8
  scratch[1] = port
  for (let index = 0; index < hostBytes; index++) scratch[2 + index] = uint8(bytes, at + index)
  return format(scratch, 0, 2 + hostBytes)
}

export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':'))
}

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1))
}

export function isAddress(text: string): boolean {
  return /^(?:\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+\]):\d+$/.test(text)
}

/** An IPv4-mapped IPv6 address is written as IPv4. */
function formatHost(bytes: Uint8Array): string {
  const host = ipaddr.fromByteArray([...bytes])
  if (!(host instanceof ipaddr.IPv6)) return host.toString()
  return host.isIPv4MappedAddress() ? host.toIPv4Address().toString() : `[${host}]`
}
