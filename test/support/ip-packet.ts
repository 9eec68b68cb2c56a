/** Builds IPv4 packets as the virtual switch sees them. The checksums stay zero, because nothing verifies them. */
import type { Packet } from '../../analysis/readers/packets/packet.ts'

export function ipPacket({
  protocol,
  from,
  to,
  payload,
}: Pick<Packet, 'protocol' | 'from' | 'to' | 'payload'>): Buffer {
  const headers = Buffer.alloc(protocol === 'udp' ? 28 : 40)
  headers.writeUInt8(0x45, 0)
  headers.writeUInt16BE(headers.length + payload.length, 2)
  headers.writeUInt8(protocol === 'udp' ? 17 : 6, 9)
  if (protocol === 'tcp') headers.writeUInt8(0x50, 32)
  for (const [index, address] of [from, to].entries()) {
    const [host = '', port] = address.split(':')
    headers.set(host.split('.').map(Number), 12 + 4 * index)
    headers.writeUInt16BE(Number(port), 20 + 2 * index)
  }
  return Buffer.concat([headers, payload])
}
