/** Reads the header of a packet that was captured on a loopback interface. */
import { addressBytes, LOCALHOST } from '../lan.ts'

export type LocalhostPacket = {
  /** Always IPv4. It may be cut short. */
  readonly bytes: Buffer
  /** The size with which it was sent. */
  readonly sentBytes: number
  readonly wasIpv6: boolean
  /** An ICMP error. Its protocol and ports are those of a reply to the packet that it quotes. */
  readonly isRefusal: boolean
  readonly protocol: 'udp' | 'tcp'
  readonly fromPort: number
  readonly toPort: number
}

const [ICMP, TCP, UDP] = [1, 6, 17]
const [DESTINATION_UNREACHABLE, ICMP_HEADER_BYTES] = [3, 8]
const IPV4 = { headerBytes: 20, length: 2, ttl: 8, protocol: 9, checksum: 10, hosts: 12 }
const IPV6 = { headerBytes: 40, length: 4, protocol: 6, hopLimit: 7, hosts: 8 }
const IPV4_HOSTS = Buffer.concat([addressBytes(LOCALHOST), addressBytes(LOCALHOST)])
const IPV6_HOSTS = Buffer.from('1'.padStart(32, '0').repeat(2), 'hex')
const LENGTH_MAX = 0xffff
const TRANSPORT_BYTES_MIN = { udp: 8, tcp: 20 }

/**
 * Undefined unless it is UDP or TCP, or refuses one of them, from localhost to localhost. That name may resolve to
 * `::1`, but a member has one address, so such a packet gets an IPv4 header.
 */
export function readLocalhostPacket(captured: Buffer): LocalhostPacket | undefined {
  const wasIpv6 = (captured[0] ?? 0) >> 4 === 6
  const bytes = wasIpv6 ? withIpv4Header(captured) : captured
  if (!bytes?.subarray(IPV4.hosts, IPV4.headerBytes).equals(IPV4_HOSTS)) return undefined
  const isRefusal =
    bytes[IPV4.protocol] === ICMP && bytes[headerBytesOf(bytes)] === DESTINATION_UNREACHABLE
  const inner = isRefusal ? bytes.subarray(headerBytesOf(bytes) + ICMP_HEADER_BYTES) : bytes
  const number = inner[IPV4.protocol]
  if (number !== UDP && number !== TCP) return undefined
  const protocol = number === UDP ? 'udp' : 'tcp'
  const portsAt = headerBytesOf(inner)
  if (inner.length < portsAt + TRANSPORT_BYTES_MIN[protocol]) return undefined
  const [source, destination] = [inner.readUInt16BE(portsAt), inner.readUInt16BE(portsAt + 2)]
  return {
    bytes,
    sentBytes: bytes.readUInt16BE(IPV4.length) + captured.length - bytes.length,
    wasIpv6,
    isRefusal,
    protocol,
    fromPort: isRefusal ? destination : source,
    toPort: isRefusal ? source : destination,
  }
}

function headerBytesOf(packet: Buffer): number {
  return 4 * ((packet[0] ?? 0) & 0xf)
}

function withIpv4Header(packet: Buffer): Buffer | undefined {
  if (!packet.subarray(IPV6.hosts, IPV6.headerBytes).equals(IPV6_HOSTS)) return undefined
  const header = Buffer.alloc(IPV4.headerBytes)
  header[0] = 0x45
  const length = IPV4.headerBytes + packet.readUInt16BE(IPV6.length)
  header.writeUInt16BE(Math.min(LENGTH_MAX, length), IPV4.length)
  header[IPV4.ttl] = packet.readUInt8(IPV6.hopLimit)
  header[IPV4.protocol] = packet.readUInt8(IPV6.protocol)
  header.set(IPV4_HOSTS, IPV4.hosts)
  let sum = 0
  for (let at = 0; at < header.length; at += 2) sum += header.readUInt16BE(at)
  header.writeUInt16BE(0xffff - (sum % 0xffff), IPV4.checksum)
  return Buffer.concat([header, packet.subarray(IPV6.headerBytes)])
}
