/** How the peers' datagrams and streams travel. One transport serves the addresses of all peers. */
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import type { Address } from '../../../agent/protocol/message.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { CONNECTION_MS_MAX } from '../formats/wire-format.ts'

export type Datagram = { readonly from: Address; readonly to: Address; readonly bytes: Uint8Array }

/** Times are on CLOCK_MONOTONIC. */
export type ReceivedDatagram = Datagram & { readonly atMs: number }

export type Receiver = {
  datagram(datagram: ReceivedDatagram): void
  /** A member has opened a stream to the peer `to`. The receiver closes it. */
  stream(socket: Socket, to: Address): void
  /** Something has arrived that is neither. */
  unreadable(reason: string): void
}

/** Its sockets ignore errors, and close by themselves when they have been idle for `CONNECTION_MS_MAX`. */
export interface Transport {
  /** The datagrams that it could not send, or did not read in time. */
  readonly dropped: number
  /** The IP bytes that its sender spends on a datagram, beyond the payload. */
  readonly overheadBytes: number
  listen(receiver: Receiver): Promise<void>
  /** `onSent` gets the time at which it left, unless it never does. */
  send(datagram: Datagram, onSent?: (atMs: number) => void): void
  /** Opens a stream from a peer to a member. It can be written to at once. */
  openStream(from: Address, to: Address): Socket
}

/** Accepts the TCP connections to all peers. */
export async function listenOnTcp(port: number, accept: Receiver['stream']): Promise<void> {
  const server = createServer({ noDelay: true }, (socket) =>
    accept(guarded(socket), `${socket.localAddress}:${port}`),
  )
  await once(server.listen(port, '0.0.0.0'), 'listening')
}

export function connectOnTcp(from: Address, to: Address): Socket {
  return guarded(
    connect({ host: hostOf(to), port: portOf(to), localAddress: hostOf(from), noDelay: true }),
  )
}

function guarded(socket: Socket): Socket {
  return socket.on('error', () => {}).setTimeout(CONNECTION_MS_MAX, () => socket.destroy())
}
