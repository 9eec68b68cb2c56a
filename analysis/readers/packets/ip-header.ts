/** Reads IPv4 and IPv6 headers. */
import { uint8, uint16, uint32 } from './bytes.ts'
import type { Fragment } from './fragments.ts'

export type IpHeader = {
  readonly protocol: number
  /** Offset of the source address. The destination follows it. */
  readonly hostsAt: number
  readonly hostBytes: 4 | 16
  readonly id: number
  /** The payload's range on the wire, which may end after the captured bytes. */
  readonly start: number
  readonly end: number
  readonly fragment: Fragment | undefined
}

/** Hop-by-hop, routing and destination options. */
const IPV6_OPTIONS = [0, 43, 60]
const IPV6_FRAGMENT = 44

export function readIpHeader(bytes: Uint8Array): IpHeader | undefined {
  const version = uint8(bytes, 0) >> 4
  if (version === 4 && bytes.length >= 20) return ipv4(bytes)
  return version === 6 && bytes.length >= 40 ? ipv6(bytes) : undefined
}

function ipv4(bytes: Uint8Array): IpHeader {
  const protocol = uint8(bytes, 9)
  const id = uint16(bytes, 4)
  const position = uint16(bytes, 6) & 0x3fff
  let fragment: Fragment | undefined
  if (position !== 0) {
    const key = `${bytes.subarray(12, 20).join()} ${protocol} ${id}`
    fragment = { key, offset: (position & 0x1fff) * 8, isLast: position < 0x2000 }
  }
  const start = (uint8(bytes, 0) & 0x0f) * 4
  // With segmentation offload, the length is filled in after the capture point.
  const end = uint16(bytes, 2) || bytes.length
  return { protocol, hostsAt: 12, hostBytes: 4, id, start, end, fragment }
}

function ipv6(bytes: Uint8Array): IpHeader {
  let protocol = uint8(bytes, 6)
  let start = 40
  let fragment: Fragment | undefined
  while (IPV6_OPTIONS.includes(protocol) && start < bytes.length) {
    protocol = uint8(bytes, start)
    start += 8 + 8 * uint8(bytes, start + 1)
  }
  if (protocol === IPV6_FRAGMENT) {
    const position = uint16(bytes, start + 2)
    const key = `${bytes.subarray(8, 40).join()} ${uint32(bytes, start + 4)}`
    fragment = { key, offset: position & 0xfff8, isLast: (position & 1) === 0 }
    protocol = uint8(bytes, start)
    start += 8
  }
  const end = 40 + (uint16(bytes, 4) || bytes.length - 40)
  return { protocol, hostsAt: 8, hostBytes: 16, id: 0, start, end, fragment }
}
