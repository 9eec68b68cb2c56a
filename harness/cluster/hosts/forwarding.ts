/**
 * Tunnels TCP connections from a host to a port on the harness's machine, through the stream between the two.
 * Members send their telemetry this way, so the harness's machine needs no open port.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { HostNotification } from './messages.ts'
import type { Outbox } from './outbox.ts'

const LOOPBACK = '127.0.0.1'

/** Runs on the remote host: accepts members' connections, and relays their data to the harness. */
export class ForwardedPorts {
  readonly #outbox: Outbox
  readonly #sockets = new Map<number, Socket>()
  #connections = 0

  constructor(outbox: Outbox) {
    this.#outbox = outbox
  }

  async open(port: number): Promise<number> {
    const server: Server = createServer((socket) => void this.#relay(socket, port))
    server.listen(0, LOOPBACK)
    await once(server, 'listening')
    return (server.address() as AddressInfo).port
  }

  /** Writes base64 response data from the harness to the member's connection. Null closes the connection. */
  answer(connection: number, data: string | null): void {
    const socket = this.#sockets.get(connection)
    if (data === null) socket?.end()
    else socket?.write(Buffer.from(data, 'base64'))
  }

  async #relay(socket: Socket, port: number): Promise<void> {
    const connection = this.#connections++
    this.#sockets.set(connection, socket)
    try {
      for await (const data of socket as AsyncIterable<Buffer>) {
        await this.#outbox.waitForRoom()
        this.#outbox.send({ connection, port, data: data.toString('base64') })
      }
    } catch {
      // The client has disconnected.
    }
    this.#sockets.delete(connection)
    this.#outbox.send({ connection, port, data: null })
  }
}

/** Runs in the harness: opens a local connection for each tunnelled one, and relays the responses to the host. */
export class ForwardedConnections implements Disposable {
  readonly #allowedPorts = new Set<number>()
  readonly #sockets = new Map<number, Socket>()
  readonly #answer: (connection: number, data: string | null) => void

  constructor(answer: (connection: number, data: string | null) => void) {
    this.#answer = answer
  }

  /** Allows the host to connect to this port. All ports are refused by default. */
  allow(port: number): void {
    this.#allowedPorts.add(port)
  }

  take({ connection, port, data }: Extract<HostNotification, { connection: number }>): void {
    const openSocket = this.#sockets.get(connection)
    if (data === null) openSocket?.end()
    else if (this.#allowedPorts.has(port)) {
      const socket = openSocket ?? this.#open(connection, port)
      socket.write(Buffer.from(data, 'base64'))
    }
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets.values()) socket.destroy()
  }

  #open(connection: number, port: number): Socket {
    const socket = connect(port, LOOPBACK)
    this.#sockets.set(connection, socket)
    socket.on('data', (data) => this.#answer(connection, data.toString('base64')))
    socket.on('error', () => {})
    socket.on('close', () => {
      this.#sockets.delete(connection)
      this.#answer(connection, null)
    })
    return socket
  }
}
