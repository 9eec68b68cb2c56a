/**
 * Addresses as text (`127.0.0.1:9000`) and as bytes. Hosts are always numeric, so that no datagram has to
 * wait for a name lookup. The text form is canonical (RFC 5952 for IPv6): equal addresses are equal strings.
 */
import { isIPv4 } from 'node:net'
import ipaddr from 'ipaddr.js'
import type { Address } from '../protocol/message.ts'

export type ParsedAddress = {
  readonly host: string
  readonly port: number
  readonly family: 4 | 6
}

/** With the port. */
export const IPV4_BYTES = 6
const PORT_DIGITS_MAX = 5
const ZERO = '0'.charCodeAt(0)
const NINE = '9'.charCodeAt(0)
const DOT = '.'.charCodeAt(0)
const COLON = ':'.charCodeAt(0)
const WITH_PORT = /^(?:\[(?<v6>[^\]]+)\]|(?<v4>[^:[\]]+)):(?<port>\d{1,5})$/

/** Reads `127.0.0.1:9000` or `[::1]:9000`; undefined for anything else. */
export function parseAddress(text: string): ParsedAddress | undefined {
  const groups = WITH_PORT.exec(text)?.groups
  if (groups === undefined) return undefined
  const { v4 = '', v6, port: digits = '' } = groups
  const port = Number(digits)
  // Some programs read a leading zero as octal, and `isIPv4` rejects that ambiguous form.
  const host = v6 === undefined ? (isIPv4(v4) ? v4 : undefined) : canonicalIpv6(v6)
  if (host === undefined || 0xffff < port) return undefined
  return { host, port, family: v6 === undefined ? 4 : 6 }
}

/** The canonical form of a host and port as the kernel gives them. */
export function formatAddress(host: string, port: number): Address {
  return host.includes(':') ? `[${canonicalIpv6(host) ?? host}]:${port}` : `${host}:${port}`
}

/** Four or sixteen bytes of host, then the port, big-endian; undefined when the text is not an address. */
export function addressBytes(address: Address): Uint8Array | undefined {
  const ipv4 = new Uint8Array(IPV4_BYTES)
  if (writeIpv4(address, ipv4, 0)) return ipv4
  const parsed = parseAddress(address)
  if (parsed === undefined) return undefined
  return Uint8Array.of(
    ...ipaddr.parse(parsed.host).toByteArray(),
    parsed.port >> 8,
    parsed.port & 0xff,
  )
}

/**
 * Writes the six bytes of an IPv4 address without allocating, because a state sync does so for every member. Returns
 * false for any text that `parseAddress` does not take as IPv4, and may then have written some of the bytes.
 */
export function writeIpv4(address: Address, into: Uint8Array, offset: number): boolean {
  let octets = 0
  let digits = 0
  let value = 0
  for (let at = 0; at < address.length; at++) {
    const code = address.charCodeAt(at)
    if (ZERO <= code && code <= NINE) {
      const followsLeadingZero = digits === 1 && value === 0 && octets < 4
      if (followsLeadingZero || digits === PORT_DIGITS_MAX) return false
      value = 10 * value + code - ZERO
      digits++
    } else {
      const endsOctet = octets < 3 ? code === DOT : octets === 3 && code === COLON
      if (!endsOctet || digits === 0 || 0xff < value) return false
      into[offset + octets++] = value
      digits = 0
      value = 0
    }
  }
  into[offset + 4] = value >> 8
  into[offset + 5] = value
  return octets === 4 && 0 < digits && value <= 0xffff
}

/** `host` has the four bytes as a signed number. Joining gives a flat string, which is smaller than a concatenation. */
export function ipv4Text(host: number, port: number): Address {
  return [host >>> 24, (host >> 16) & 0xff, (host >> 8) & 0xff, `${host & 0xff}:${port}`].join('.')
}

/** The inverse of `addressBytes`, for 6 or 18 bytes. */
export function addressFromBytes(bytes: Uint8Array): Address {
  const host = bytes.subarray(0, bytes.length - 2)
  const port = ((bytes.at(-2) ?? 0) << 8) | (bytes.at(-1) ?? 0)
  return host.length === 4 ? `${hostText(host)}:${port}` : `[${hostText(host)}]:${port}`
}

/** Undefined for text that is not an IPv6 address. URLs write their hosts in the form of RFC 5952. */
function canonicalIpv6(text: string): string | undefined {
  // The URL parser would skip tabs and line breaks, and stop at a slash.
  if (!/^[\da-f:.]+$/i.test(text)) return undefined
  return URL.parse(`http://[${text}]`)?.hostname.slice(1, -1)
}

/** The canonical text of four or sixteen bytes. */
export function hostText(bytes: Uint8Array): string {
  return ipaddr.fromByteArray([...bytes]).toString()
}
