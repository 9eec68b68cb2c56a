/**
 * Lets members reach a port on this machine's loopback, such as their telemetry receiver. A process inside the virtual
 * network opens the socket and passes it to the harness. A socket stays in the namespace in which it was created.
 */
import { type AddressInfo, connect, type Socket } from 'node:net'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startCommand } from '../machine/command.ts'
import type { VirtualHost } from './virtual-switch.ts'

const ENTRY = fileURLToPath(new URL(`./gateway-socket${extname(import.meta.url)}`, import.meta.url))

export type Gateway = AsyncDisposable & {
  /** The address and port to which members connect. */
  readonly address: string
}

export async function openGateway(host: VirtualHost, port: number): Promise<Gateway> {
  const { file, args } = host.enter(process.execPath, [ENTRY, host.address])
  await using command = await startCommand(file, args, { bound: true, ipc: true })
  const server = await command.server()
  const connections = new Set<Socket>()
  server.on('connection', (memberSocket) => {
    const loopbackSocket = connect(port, '127.0.0.1')
    for (const [socket, counterpart] of [
      [memberSocket, loopbackSocket],
      [loopbackSocket, memberSocket],
    ] as const) {
      connections.add(socket)
      socket.pipe(counterpart)
      // When either side closes, for any reason, close the other.
      socket
        .on('error', () => {})
        .on('close', () => {
          connections.delete(socket)
          counterpart.destroy()
        })
    }
  })
  return {
    address: `${host.address}:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of connections) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}
