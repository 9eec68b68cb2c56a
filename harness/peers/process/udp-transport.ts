/** The usual transport: datagrams are UDP, and streams are TCP on the same port. */
import { readUdpDrops } from '../../machine/udp-drops.ts'
import { SharedSocket } from './shared-socket.ts'
import {
  connectOnTcp,
  type Datagram,
  listenOnTcp,
  type Receiver,
  type Transport,
} from './transport.ts'

/** After this many datagrams, connections and commands get their turn. */
const TURN_DATAGRAMS = 64

export class UdpTransport implements Transport {
  /** The IP and UDP headers. */
  readonly overheadBytes = 28
  readonly openStream = connectOnTcp
  readonly #port: number
  readonly #socket: SharedSocket
  #refusedSends = 0

  constructor(port: number) {
    this.#port = port
    this.#socket = new SharedSocket(port)
  }

  get dropped(): number {
    return this.#refusedSends + (readUdpDrops(process.pid) ?? 0)
  }

  async listen(receiver: Receiver): Promise<void> {
    await listenOnTcp(this.#port, (socket, to) => receiver.stream(socket, to))
    void this.#readDatagrams(receiver)
  }

  send(datagram: Datagram, onSent?: (atMs: number) => void): void {
    if (!this.#socket.send(datagram, onSent)) this.#refusedSends++
  }

  async #readDatagrams(receiver: Receiver): Promise<never> {
    for (;;) {
      await this.#socket.readable()
      for (let count = 0; count < TURN_DATAGRAMS; count++) {
        const datagram = this.#socket.receive()
        if (datagram === undefined) break
        receiver.datagram(datagram)
      }
    }
  }
}
