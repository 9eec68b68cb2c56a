/**
 * A UDP socket on node:dgram. Node may read a datagram's bytes after `send` has returned, so buffers come from a pool
 * and return to it when their send completes.
 */

import { createSocket, type Socket, type SocketOptions } from 'node:dgram'
import { once } from 'node:events'
import { isIPv6 } from 'node:net'
import type { Address } from '../protocol/message.ts'
import type { AddressBook } from './address-book.ts'
import type { Receiver } from './transport.ts'

type Lookup = NonNullable<SocketOptions['lookup']>
type DatagramOptions = {
  readonly addresses: AddressBook
  readonly datagramBytesMax: number
  readonly nowMs: () => number
}

export class DatagramSocket {
  readonly #socket: Socket
  readonly #options: DatagramOptions
  /** Buffers that are not in use. The last buffer is the next to be filled. */
  readonly #freeBuffers: Uint8Array[] = []
  #receiver: Pick<Receiver, 'sendFailed' | 'sent'> | undefined
  #closed = false

  /** Binds; rejects with the system's error. */
  static async bind(host: string, port: number, options: DatagramOptions): Promise<DatagramSocket> {
    const socket = createSocket({
      type: isIPv6(host) ? 'udp6' : 'udp4',
      ipv6Only: isIPv6(host),
      lookup: numericLookup as Lookup,
    })
    // With a numeric lookup, `bind` emits its result before it returns.
    const bound = once(socket, 'listening')
    socket.bind({ address: host, port, exclusive: true })
    await bound
    return new DatagramSocket(socket, options)
  }

  private constructor(socket: Socket, options: DatagramOptions) {
    this.#socket = socket
    this.#options = options
  }

  start(receiver: Pick<Receiver, 'datagram' | 'sendFailed' | 'sent'>): void {
    this.#receiver = receiver
    this.#socket.on('message', (bytes, remote) => {
      const atMs = this.#options.nowMs()
      const from = this.#options.addresses.address(remote.address, remote.port)
      receiver.datagram(bytes, from, atMs, Number.NaN, Number.NaN, 'none')
    })
    this.#socket.on('error', (error) => receiver.sendFailed(codeOf(error)))
  }

  get port(): number {
    return this.#socket.address().port
  }

  buffer(): Uint8Array {
    const last = this.#freeBuffers.at(-1)
    if (last !== undefined) return last
    const buffer = new Uint8Array(this.#options.datagramBytesMax)
    this.#freeBuffers.push(buffer)
    return buffer
  }

  send(sizeBytes: number, to: Address): void {
    const endpoint = this.#options.addresses.endpoint(to)
    const buffer = this.#freeBuffers.pop()
    if (this.#closed || buffer === undefined) return
    if (endpoint === undefined) {
      this.#freeBuffers.push(buffer)
      this.#receiver?.sendFailed('ERR_ADDRESS')
      return
    }
    const sent = (error: Error | null): void => {
      this.#freeBuffers.push(buffer)
      if (error !== null) this.#receiver?.sendFailed(codeOf(error))
    }
    const atMs = this.#options.nowMs()
    try {
      this.#socket.send(buffer, 0, sizeBytes, endpoint.port, endpoint.host, sent)
    } catch (error) {
      // dgram throws synchronously for errors that it can detect at once, such as port 0.
      sent(error as Error)
    }
    this.#receiver?.sent(atMs)
  }

  close(): Promise<void> {
    if (this.#closed) return Promise.resolve()
    this.#closed = true
    return new Promise((resolve) => this.#socket.close(resolve))
  }
}

/** Replaces the name lookup that dgram performs for every datagram, even one to a numeric host. */
function numericLookup(
  host: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, host, isIPv6(host) ? 6 : 4)
}

/** The system's error code, such as `EADDRINUSE`. */
export function codeOf(error: unknown): string {
  const code = (error as NodeJS.ErrnoException | undefined)?.code
  return typeof code === 'string' ? code : 'UNKNOWN'
}
