/** Reads the header of a packet that was captured on the one host that members share. */
import { addressBytes, FIRST_HOST, isGroupAddress, LOCALHOST } from '../lan.ts'

export type LocalhostPacket = {
  /** Always IPv4. It may be cut short. */
  readonly bytes: Buffer
  /** The size with which it was sent. */
  readonly sentBytes: number
  readonly wasIpv6: boolean
  /** An ICMP error. Its protocol and ports are those of a reply to the packet that it quotes. */
  readonly isRefusal: boolean
  readonly protocol: 'udp' | 'tcp'
  /** Each is `LOCALHOST` or another address in 127.0.0.0/24. The second may also be that of a broadcast or multicast. */
  readonly fromHost: string
  readonly toHost: string
  readonly isToGroup: boolean
  readonly fromPort: number
  readonly toPort: number
}

const [ICMP, TCP, UDP] = [1, 6, 17]
const [DESTINATION_UNREACHABLE, ICMP_HEADER_BYTES] = [3, 8]
const IPV4 = { headerBytes: 20, length: 2, ttl: 8, protocol: 9, checksum: 10, hosts: 12 }
const IPV6 = { headerBytes: 40, length: 4, protocol: 6, hopLimit: 7, hosts: 8 }
const [SOURCE, DESTINATION] = [IPV4.hosts, IPV4.hosts + 4]
const LOCALHOST_BYTES = addressBytes(LOCALHOST)
const LOCAL_PREFIX = '127.0.0.'
const IPV6_HOSTS = Buffer.from('1'.padStart(32, '0').repeat(2), 'hex')
const LENGTH_MAX = 0xffff
const TRANSPORT_BYTES_MIN = { udp: 8, tcp: 20 }

/**
 * Undefined unless it is UDP or TCP, or refuses one of them, within the host. The host is also
 * `::1` and its second interface, but a member has one address, so the header gets 127.0.0.1 for those.
 */
export function readLocalhostPacket(captured: Buffer): LocalhostPacket | undefined {
  const wasIpv6 = (captured[0] ?? 0) >> 4 === 6
  const ipv4 = wasIpv6 ? withIpv4Header(captured) : captured
  if (ipv4 === undefined || ipv4.length < IPV4.headerBytes) return undefined
  const bytes = withoutSecondInterface(ipv4)
  const [fromHost, toHost] = [hostAt(bytes, SOURCE), hostAt(bytes, DESTINATION)]
  const isToGroup = isGroupAddress(bytes, DESTINATION)
  if (!fromHost.startsWith(LOCAL_PREFIX) || !(isToGroup || toHost.startsWith(LOCAL_PREFIX)))
    return undefined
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
    fromHost,
    toHost,
    isToGroup,
    fromPort: isRefusal ? destination : source,
    toPort: isRefusal ? source : destination,
  }
}

function headerBytesOf(packet: Buffer): number {
  return 4 * ((packet[0] ?? 0) & 0xf)
}

function hostAt(packet: Buffer, at: number): string {
  return `${packet[at]}.${packet[at + 1]}.${packet[at + 2]}.${packet[at + 3]}`
}

function withoutSecondInterface(packet: Buffer): Buffer {
  const offsets = [SOURCE, DESTINATION].filter((at) => hostAt(packet, at) === FIRST_HOST)
  if (offsets.length === 0) return packet
  const copy = Buffer.from(packet)
  for (const at of offsets) copy.set(LOCALHOST_BYTES, at)
  writeChecksum(copy.subarray(0, headerBytesOf(copy)))
  return copy
}

function writeChecksum(header: Buffer): void {
  header.writeUInt16BE(0, IPV4.checksum)
  let sum = 0
  for (let at = 0; at < header.length; at += 2) sum += header.readUInt16BE(at)
  header.writeUInt16BE(0xffff - (sum % 0xffff), IPV4.checksum)
}

function withIpv4Header(packet: Buffer): Buffer | undefined {
  if (!packet.subarray(IPV6.hosts, IPV6.headerBytes).equals(IPV6_HOSTS)) return undefined
  const header = Buffer.alloc(IPV4.headerBytes)
  header[0] = 0x45
  const length = IPV4.headerBytes + packet.readUInt16BE(IPV6.length)
  header.writeUInt16BE(Math.min(LENGTH_MAX, length), IPV4.length)
  header[IPV4.ttl] = packet.readUInt8(IPV6.hopLimit)
  header[IPV4.protocol] = packet.readUInt8(IPV6.protocol)
  for (const at of [SOURCE, DESTINATION]) header.set(LOCALHOST_BYTES, at)
  writeChecksum(header)
  return Buffer.concat([header, packet.subarray(IPV6.headerBytes)])
}
