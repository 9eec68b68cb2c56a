/** The transports, by the name that a wire format gives. */
import type { TransportName } from '../formats/wire-format.ts'
import { DskitTransport } from './dskit-transport.ts'
import type { Transport } from './transport.ts'
import { UdpTransport } from './udp-transport.ts'

export function openTransport(name: TransportName, port: number): Transport {
  return name === 'dskit' ? new DskitTransport(port) : new UdpTransport(port)
}
