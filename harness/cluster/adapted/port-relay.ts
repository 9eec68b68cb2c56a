/**
 * A process on a member's host that relays a Unix socket, which the harness can reach, to a local TCP port.
 * Arguments: socket path, port, the member's host.
 */
import { connect, createServer, type Socket } from 'node:net'

const [path = '', port = '', memberHost = ''] = process.argv.slice(2)

/** The member may listen on its own address or on loopback. */
function relay(client: Socket, [host, ...fallbackHosts]: readonly string[]): void {
  if (host === undefined || client.destroyed) {
    client.destroy()
    return
  }
  const member = connect({ host, port: Number(port), noDelay: true })
  const tryNext = () => relay(client, fallbackHosts)
  client.on('close', () => member.destroy())
  member.once('error', tryNext).once('connect', () => {
    member.off('error', tryNext).on('error', () => client.destroy())
    client.pipe(member).pipe(client)
  })
}

createServer((client) => {
  client.on('error', () => client.destroy())
  relay(client, [memberHost, '127.0.0.1'])
}).listen(path, () => process.stdout.write('listening\n'))
