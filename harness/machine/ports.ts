/**
 * Finds ports for a cluster. Every port is tested for UDP and TCP before the first agent starts, so that a port in use
 * produces a clear error instead of half a cluster.
 */
import { createSocket, type SocketType } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { systemCode, UserError } from './errors.ts'
import { refuse } from './option.ts'
import { PortClaims } from './port-claims.ts'
import { portOwner } from './port-owner.ts'

const PORT_MAX = 65_535
/** Below the kernel's ephemeral range, so that no outgoing connection takes one of these ports. */
const FREE_PORTS = new PortClaims(10_000, 32_000)
const FREE_PORT_ATTEMPTS = 10_000

/** If the default range is in use, free ports are chosen instead, because the user did not ask for this range. */
export const DEFAULT_BASE_PORT = 9000

/**
 * Ports are checked some time before members bind them, so simultaneous clusters would all find the default range
 * free. The UDP port just below the range is a lock: its holder gets the range, and other clusters get `basePort` 0.
 * An explicit `basePort` is returned unchanged.
 */
export async function reserveDefaultPorts(
  basePort: number | undefined,
  lockPort = DEFAULT_BASE_PORT - 1,
): Promise<Disposable & { readonly basePort: number | undefined }> {
  if (basePort !== undefined) return { basePort, [Symbol.dispose]() {} }
  const lock = createSocket('udp4').unref()
  const isHeld = once(lock, 'listening').then(
    () => true,
    () => false,
  )
  lock.bind({ address: '127.0.0.1', port: lockPort, exclusive: true })
  return { basePort: (await isHeld) ? undefined : 0, [Symbol.dispose]: () => lock.close() }
}

/**
 * Returns `count` consecutive free ports from `basePort`, or any free ports if it is 0. If it is undefined, the ports
 * start at 9000, or are any free ports if one of those is in use.
 */
export async function takePorts(
  host: string,
  basePort: number | undefined,
  count: number,
): Promise<number[]> {
  if (basePort === undefined) {
    return takePorts(host, DEFAULT_BASE_PORT, count).catch(() => freePorts(host, count))
  }
  if (basePort === 0) return freePorts(host, count)
  const lastPort = basePort + count - 1
  if (lastPort > PORT_MAX) {
    refuse(
      `ports ${basePort} to ${lastPort} do not exist; the highest is ${PORT_MAX}`,
      `Use --base-port ${PORT_MAX + 1 - count} or lower, or --base-port 0 for free ports.`,
    )
  }
  const ports: number[] = []
  for (let port = basePort; port <= lastPort; port++) {
    const problem = await bindProblem(host, port)
    if (problem !== undefined) throw await portError(host, port, problem)
    ports.push(port)
  }
  return ports
}

async function freePorts(host: string, count: number): Promise<number[]> {
  const ports = new Set<number>()
  for (let attempt = 0; attempt < FREE_PORT_ATTEMPTS && ports.size < count; attempt++) {
    const port = await FREE_PORTS.next()
    if (port !== undefined && (await bindProblem(host, port)) === undefined) ports.add(port)
  }
  if (ports.size < count) {
    throw new UserError(`cannot find ${count} free ports on ${host}`, {
      suggestion: 'Start fewer agents, or name a range with --base-port.',
    })
  }
  return [...ports]
}

/** The error code of binding to `port`; undefined when it is free. */
async function bindProblem(host: string, port: number): Promise<string | undefined> {
  const problem = await tryBind('udp4', host, port)
  if (problem !== undefined || host !== '127.0.0.1') return problem
  // On a shared loopback, a port is a member's in both families. A machine without IPv6 gives another error.
  return (await tryBind('udp6', '::1', port)) === 'EADDRINUSE' ? 'EADDRINUSE' : undefined
}

async function tryBind(type: SocketType, host: string, port: number): Promise<string | undefined> {
  const socket = createSocket(type)
  const server = createServer()
  try {
    const bound = once(socket, 'listening')
    socket.bind({ address: host, port, exclusive: true })
    await bound
    const listening = once(server, 'listening')
    server.listen({ host, port, exclusive: true })
    await listening
    return undefined
  } catch (error) {
    return systemCode(error) ?? 'unknown'
  } finally {
    socket.close()
    if (server.listening) await new Promise((resolve) => server.close(resolve))
  }
}

async function portError(host: string, port: number, code: string): Promise<UserError> {
  if (code === 'EADDRINUSE') {
    const owner = await portOwner(port)
    const usage =
      owner === undefined
        ? 'in use by a process that you lack permission to inspect'
        : `in use (${owner.protocol}) by pid ${owner.pid}: ${owner.command}`
    return new UserError(`port ${port} is ${usage}`, {
      suggestion: 'Use --base-port 0 for free ports, or stop that process.',
    })
  }
  const suggestion =
    code === 'EACCES'
      ? 'Ports below 1024 need privileges; use --base-port 0 or a higher one.'
      : `Check that ${host} is an address of this machine.`
  return new UserError(`port ${port} on ${host} cannot be bound (${code})`, { suggestion })
}
