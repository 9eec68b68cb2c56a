/** Starts processes that hold a socket, for tests that look up a port's owner. They are killed when the test ends. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { TestContext } from 'node:test'
import { quietPorts } from './quiet-ports.ts'

const SCRIPT = `
  const { protocol, host, port, reusePort } = JSON.parse(process.argv[1])
  const told = (bound) => console.log(bound.port)
  if (protocol === 'udp') {
    const socket = require('node:dgram').createSocket({ type: host.includes(':') ? 'udp6' : 'udp4', reusePort })
    socket.bind(port, host, () => told(socket.address()))
  } else {
    const server = require('node:net').createServer()
    server.listen({ host, port }, () => told(server.address()))
  }
`

const APART = ['unshare', '--user', '--map-current-user', '--net', '--']

export type Bound = {
  readonly protocol?: 'udp' | 'tcp'
  readonly host?: string
  readonly port?: number
  readonly reusePort?: boolean
  /** In a network namespace of its own, as in a container. */
  readonly apart?: boolean
}

export async function holdSocket(
  t: TestContext,
  { apart = false, ...bound }: Bound = {},
): Promise<{ readonly pid: number; readonly port: number; readonly child: ChildProcess }> {
  // The kernel would choose a number that another process may have for the other protocol, or on another address.
  const port = bound.port ?? (await quietPorts())
  const place = { protocol: 'udp', host: '127.0.0.1', reusePort: false, ...bound, port }
  const node = [process.execPath, '-e', SCRIPT, JSON.stringify(place)]
  const [file = '', ...args] = apart ? [...APART, ...node] : node
  const child = spawn(file, args, {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  t.after(() => child.kill('SIGKILL'))
  const exited = once(child, 'exit').then(() => undefined)
  const told = await Promise.race([once(createInterface({ input: child.stdout }), 'line'), exited])
  if (told === undefined) throw new Error(`${JSON.stringify(place)} could not be bound`)
  return { pid: child.pid ?? 0, port, child }
}
