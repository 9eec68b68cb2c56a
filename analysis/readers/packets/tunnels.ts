/** Finds the inner IP packet of VXLAN (RFC 7348), Geneve (RFC 8926), GRE (RFC 2890) and IP-in-IP. */
import { ipPacketInEthernet } from '../packet-file/link-types.ts'
import { uint8, uint16 } from './bytes.ts'

const [IPV4_IN_IP, UDP, IPV6_IN_IP, GRE] = [4, 17, 41, 47]
const [ETHERNET, IPV4, IPV6] = [0x6558, 0x0800, 0x86dd]
/** IANA's, and the Linux default that Flannel and Cilium use. */
const VXLAN_PORTS = [4789, 8472]
const GENEVE_PORT = 6081
const UDP_HEADER_BYTES = 8

/** The inner packet; null for a tunnel that carries something else, such as ARP; undefined if this is not a tunnel. */
type Inner = Uint8Array | null | undefined

/** `start` is where the payload of the outer IP packet begins. */
export function decapsulate(protocol: number, bytes: Uint8Array, start: number): Inner {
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
