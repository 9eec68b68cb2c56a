/**
 * Asks a host whether a UDP port is closed, with one empty datagram. The answer is an ICMP "port unreachable", which
 * the kernel reports only to a connected socket. An open or filtered port gives no answer.
 */
import { createSocket } from 'node:dgram'
import type { ParsedAddress } from '../wire/address.ts'
import { codeOf } from './datagram-socket.ts'

/** Sends from the agent's own host, which a firewall may require. Returns a function that ends the check. */
export function checkUdpPort(
  ownHost: string,
  { host, port, family }: ParsedAddress,
  onPortClosed: () => void,
): () => void {
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4')
  socket.on('error', (error) => {
    if (codeOf(error) === 'ECONNREFUSED') onPortClosed()
  })
  socket.once('connect', () => socket.send(new Uint8Array(0)))
  socket.bind({ address: ownHost, exclusive: true })
  socket.connect(port, host)
  return () => socket.close()
}
