/** Reads IPv4 and IPv6 headers, and reassembles the fragments that they describe. */
import { uint8, uint16, uint32 } from './bytes.ts'
import { RecentMap } from './recent-map.ts'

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

/** Reads IPv4 and IPv6 headers. */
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

export type Fragment = {
  /** The same for all fragments of a datagram. */
  readonly key: string
  readonly offset: number
  readonly isLast: boolean
}

type Datagram = { readonly atS: number; readonly parts: Map<number, Uint8Array>; length: number }

const DATAGRAMS_MAX = 256
const PARTS_MAX = 256
const BYTES_MAX = 65_535
/** Linux's `ipfrag_time`. */
const TIMEOUT_S = 30

/** Reassembles IP fragments, which may be reordered or captured more than once. */
export class Reassembler {
  readonly #datagrams = new RecentMap<string, Datagram>(DATAGRAMS_MAX)

  /** Returns the whole IP payload once its last missing part has been added. */
  add({ key, offset, isLast }: Fragment, bytes: Uint8Array, atS: number): Uint8Array | undefined {
    let datagram = this.#datagrams.get(key)
    if (datagram === undefined || atS - datagram.atS > TIMEOUT_S) {
      datagram = this.#datagrams.set(key, { atS, parts: new Map(), length: Infinity })
    }
    if (offset + bytes.length > BYTES_MAX || datagram.parts.size >= PARTS_MAX) return undefined
    datagram.parts.set(offset, new Uint8Array(bytes))
    if (isLast) datagram.length = offset + bytes.length
    const payload = assemble(datagram)
    if (payload !== undefined) this.#datagrams.delete(key)
    return payload
  }
}

function assemble({ parts, length }: Datagram): Uint8Array | undefined {
  if (length === Infinity) return undefined
  let end = 0
  for (const [offset, part] of [...parts].sort(([one], [other]) => one - other)) {
    if (offset > end) return undefined
    end = Math.max(end, offset + part.length)
  }
  const payload = new Uint8Array(end)
  for (const [offset, part] of parts) payload.set(part, offset)
  return payload.subarray(0, length)
}
