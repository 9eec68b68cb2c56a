/**
 * A process on a member's host that relays a Unix socket, which the harness can reach, to a local TCP port.
 * Arguments: socket path, port, the member's host.
 */
import { connect, createServer, type Socket } from 'node:net'

const [path = '', port = '', memberHost = ''] = process.argv.slice(2)

type Route = { readonly host: string; readonly localAddress?: string }

/**
 * The member may listen on its own address or on loopback. On a shared loopback, another source address keeps these
 * connections from counting as traffic between members. Not every system has that address.
 */
const ROUTES: readonly Route[] = [
  { host: memberHost, ...(memberHost === '127.0.0.1' && { localAddress: '127.0.255.1' }) },
  { host: '127.0.0.1' },
]

function relay(client: Socket, [route, ...otherRoutes]: readonly Route[]): void {
  if (route === undefined || client.destroyed) {
    client.destroy()
    return
  }
  const member = connect({ ...route, port: Number(port), noDelay: true })
  const tryNext = () => relay(client, otherRoutes)
  client.on('close', () => member.destroy())
  member.once('error', tryNext).once('connect', () => {
    member.off('error', tryNext).on('error', () => client.destroy())
    client.pipe(member).pipe(client)
  })
}

createServer((client) => {
  client.on('error', () => client.destroy())
  relay(client, ROUTES)
}).listen(path, () => process.stdout.write('listening\n'))
