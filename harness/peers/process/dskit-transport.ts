/**
 * dskit's transport, which has no UDP. The first byte of a TCP connection says whether a stream or a datagram follows.
 * A datagram has a connection to itself: the sender's address after its length, the payload, and the payload's MD5 digest.
 */
import { createHash } from 'node:crypto'
import type { Socket } from 'node:net'
import type { Address } from '../../../agent/protocol/message.ts'
import { systemCode } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { STREAM_BYTES_MAX } from '../formats/memberlist-envelope.ts'
import {
  connectOnTcp,
  type Datagram,
  listenOnTcp,
  type Receiver,
  type Transport,
} from './transport.ts'

const [DATAGRAM, STREAM] = [1, 2]
const DIGEST_BYTES = 16
/** These errors are our own shortages. Any other means that the member has gone or is cut off. */
const SHORTAGES = ['EMFILE', 'ENFILE', 'EADDRINUSE', 'EADDRNOTAVAIL', 'ENOBUFS', 'ENOMEM']

export class DskitTransport implements Transport {
  dropped = 0
  /** The headers of a SYN, three segments, a FIN and two ACKs, and the frame with a typical address. */
  readonly overheadBytes = 60 + 6 * 52 + 16 + DIGEST_BYTES
  readonly #port: number

  constructor(port: number) {
    this.#port = port
  }

  listen(receiver: Receiver): Promise<void> {
    return listenOnTcp(this.#port, (socket, to) => acceptConnection(socket, to, receiver))
  }

  send({ from, to, bytes }: Datagram, onSent?: (atMs: number) => void): void {
    const socket = connectOnTcp(from, to).resume()
    socket.on('error', (error) => {
      if (SHORTAGES.includes(systemCode(error) ?? '')) this.dropped++
    })
    // dskit writes each part separately, which makes three segments. Writes before the connection is open would be joined.
    socket.once('connect', () => {
      onSent?.(nowNs() / 1e6)
      for (const part of framed(from, bytes)) socket.write(part)
      socket.end()
    })
  }

  openStream(from: Address, to: Address): Socket {
    const socket = connectOnTcp(from, to)
    socket.write(Uint8Array.of(STREAM))
    return socket
  }
}

export function framed(from: Address, payload: Uint8Array): Uint8Array[] {
  const header = Buffer.concat([Uint8Array.of(DATAGRAM, from.length), Buffer.from(from)])
  return [header, payload, digestOf(payload)]
}

/** Passes a connection to the peer `to` on as a stream or as a datagram. */
export function acceptConnection(socket: Socket, to: Address, receiver: Receiver): void {
  socket.once('readable', () => {
    const type: number | undefined = socket.read(1)?.[0]
    if (type === STREAM) receiver.stream(socket, to)
    else if (type === DATAGRAM) readDatagram(socket, to, receiver)
    else {
      if (type !== undefined) receiver.unreadable("a connection is not in dskit's format")
      socket.destroy()
    }
  })
}

function readDatagram(socket: Socket, to: Address, receiver: Receiver): void {
  const chunks: Buffer[] = []
  let sizeBytes = 0
  socket.on('data', (chunk: Buffer) => {
    chunks.push(chunk)
    sizeBytes += chunk.length
    if (sizeBytes <= STREAM_BYTES_MAX) return
    receiver.unreadable('a datagram is too long')
    socket.destroy()
  })
  socket.on('end', () => {
    const frame = Buffer.concat(chunks)
    const start = 1 + (frame[0] ?? 0)
    const bytes = frame.subarray(start, -DIGEST_BYTES)
    // A member that exits, or whose write times out, leaves a datagram incomplete. That is packet loss.
    if (!digestOf(bytes).equals(frame.subarray(-DIGEST_BYTES))) return
    receiver.datagram({ from: frame.toString('latin1', 1, start), to, bytes, atMs: nowNs() / 1e6 })
  })
}

function digestOf(payload: Uint8Array): Buffer {
  return createHash('md5').update(payload).digest()
}
