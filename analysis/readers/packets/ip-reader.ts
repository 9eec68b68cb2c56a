/** Turns IP packets into UDP datagrams, TCP segments and ICMP errors. Never throws. */

import { addressAt } from './address.ts'
import { concatenate, NO_BYTES, uint8, uint16, uint32 } from './bytes.ts'
import { type IpHeader, Reassembler, readIpHeader } from './ip-header.ts'
import { ipPacketInEthernet } from './link-types.ts'
import type { IcmpError, Packet } from './packet.ts'

/** Why an IP packet yields nothing. A `fragment` is kept until its datagram is complete. */
export type IpSkip = 'unrelated' | 'truncated' | 'fragment'

const [ICMP, TCP, UDP, ICMPV6] = [1, 6, 17, 58]
const TUNNEL_DEPTH_MAX = 4
/** By protocol, type and code (RFC 792, 1812 and 4443). */
const ICMP_ERRORS: Readonly<Record<string, IcmpError>> = {
  '1 3 0': 'host-unreachable',
  '1 3 1': 'host-unreachable',
  '1 3 3': 'port-unreachable',
  '1 3 4': 'too-big',
  '1 3 9': 'prohibited',
  '1 3 10': 'prohibited',
  '1 3 13': 'prohibited',
  '58 1 0': 'host-unreachable',
  '58 1 1': 'prohibited',
  '58 1 3': 'host-unreachable',
  '58 1 4': 'port-unreachable',
  '58 2 0': 'too-big',
}

export class IpReader {
  readonly #fragments = new Reassembler()

  read(outer: Uint8Array, atS: number): Packet | IpSkip {
    let bytes = outer
    for (let depth = 0; depth <= TUNNEL_DEPTH_MAX; depth++) {
      let header = readIpHeader(bytes)
      if (header === undefined) return bytes.length < 40 ? 'truncated' : 'unrelated'
      const { protocol, start, end, fragment } = header
      if (fragment !== undefined) {
        if (bytes.length < end) return 'truncated'
        const reassembled = this.#fragments.add(fragment, bytes.subarray(start, end), atS)
        if (reassembled === undefined) return 'fragment'
        bytes = concatenate([bytes.subarray(0, start), reassembled])
        header = { ...header, end: bytes.length }
      }
      if (protocol === ICMP || protocol === ICMPV6) return readIcmp(bytes, header)
      const inner = decapsulate(protocol, bytes, start)
      if (inner === undefined) return readTransport(bytes, header, undefined)
      if (inner === null) return bytes.length < end ? 'truncated' : 'unrelated'
      bytes = inner
    }
    return 'unrelated'
  }
}

function readIcmp(bytes: Uint8Array, { protocol, start }: IpHeader): Packet | IpSkip {
  const error = ICMP_ERRORS[`${protocol} ${bytes[start]} ${bytes[start + 1]}`]
  const quoted = bytes.subarray(start + 8)
  const header = error && readIpHeader(quoted)
  if (header === undefined || (header.fragment?.offset ?? 0) > 0) return 'unrelated'
  return readTransport(quoted, header, error)
}

function readTransport(
  bytes: Uint8Array,
  { protocol, hostsAt, hostBytes, id, start, end }: IpHeader,
  icmp: IcmpError | undefined,
): Packet | IpSkip {
  if (protocol !== TCP && protocol !== UDP) return 'unrelated'
  const isTcp = protocol === TCP
  // An ICMP error need not quote more than 8 bytes.
  if (bytes.length < start + (isTcp && icmp === undefined ? 14 : 8)) return 'truncated'
  const payloadAt = start + (isTcp ? (uint8(bytes, start + 12) >> 4) * 4 : 8)
  const length = Math.max(0, end - payloadAt)
  return {
    protocol: isTcp ? 'tcp' : 'udp',
    from: addressAt(bytes, hostsAt, hostBytes, uint16(bytes, start)),
    to: addressAt(bytes, hostsAt + hostBytes, hostBytes, uint16(bytes, start + 2)),
    payload: length === 0 || icmp !== undefined ? NO_BYTES : bytes.subarray(payloadAt, end),
    length,
    ipId: id,
    sequence: isTcp ? uint32(bytes, start + 4) : 0,
    acknowledged: isTcp ? uint32(bytes, start + 8) : 0,
    flags: isTcp ? uint8(bytes, start + 13) : 0,
    icmp,
  }
}

const [IPV4_IN_IP, IPV6_IN_IP, GRE] = [4, 41, 47]
const [ETHERNET, IPV4, IPV6] = [0x6558, 0x0800, 0x86dd]
/** IANA's, and the Linux default that Flannel and Cilium use. */
const VXLAN_PORTS = [4789, 8472]
const GENEVE_PORT = 6081
const UDP_HEADER_BYTES = 8

/** The inner packet; null for a tunnel that carries something else, such as ARP; undefined if this is not a tunnel. */
type Inner = Uint8Array | null | undefined

/**
 * Finds the inner IP packet of VXLAN (RFC 7348), Geneve (RFC 8926), GRE (RFC 2890) and IP-in-IP. `start` is where the
 * payload of the outer IP packet begins.
 */
function decapsulate(protocol: number, bytes: Uint8Array, start: number): Inner {
  if (protocol === IPV4_IN_IP || protocol === IPV6_IN_IP) return bytes.subarray(start)
  if (protocol === GRE) return gre(bytes, start)
  if (protocol !== UDP) return undefined
  const port = uint16(bytes, start + 2)
  const at = start + UDP_HEADER_BYTES
  // Overlays may use any port. A memberlist user message also starts with 0x08, but never with these reserved zeros.
  const isVxlan = VXLAN_PORTS.includes(port)
    ? (uint8(bytes, at) & 0x7f) === 0x08
    : uint16(bytes, at) === 0x0800 && uint16(bytes, at + 2) === 0 && bytes[at + 7] === 0
  if (isVxlan) return byType(ETHERNET, bytes.subarray(at + 8))
  const type = uint16(bytes, at + 2)
  const isKnownType =
    type === ETHERNET || (port === GENEVE_PORT && (type === IPV4 || type === IPV6))
  if (!isKnownType || (uint16(bytes, at) & 0xc03f) !== 0 || bytes[at + 7] !== 0) return undefined
  return byType(type, bytes.subarray(at + 8 + 4 * uint8(bytes, at)))
}

function gre(bytes: Uint8Array, start: number): Inner {
  // Checksum, key and sequence number are optional words.
  const words = [0x80, 0x20, 0x10].filter((flag) => uint8(bytes, start) & flag).length
  return byType(uint16(bytes, start + 2), bytes.subarray(start + 4 + 4 * words))
}

function byType(etherType: number, payload: Uint8Array): Inner {
  if (etherType === ETHERNET) return ipPacketInEthernet(payload) ?? null
  return etherType === IPV4 || etherType === IPV6 ? payload : null
}
