/** Where the members of a cluster have their addresses: side by side on loopback, or in a network of our own. */
import { availableParallelism } from 'node:os'
import { takePorts, USUAL_BASE_PORT } from '../../machine/ports.ts'
import { addressOf } from '../../machine/socket-table.ts'
import type { Members } from '../../network/conditions/conditions.ts'
import type { VirtualNetwork } from '../../network/virtual-network.ts'
import type { VirtualHost } from '../../network/virtual-switch.ts'
import type { Cluster } from './cluster.ts'
import { type StartProgram, startHere } from './member-process.ts'

export interface Place {
  /** So many addresses that nobody has had yet. Of each `together` in a row, one process can have them all. */
  take(count: number, together?: number): Promise<string[]>
  /** Runs programs where this address is. */
  at(address: string): StartProgram
  /** So many members can start at a time without being in each other's way. */
  readonly startsAtOnce: number
  /** Where members find what listens on this port of our loopback interface, as `host:port`. */
  reach(port: number): Promise<string>
  /** As `Cluster.disturb`. */
  readonly disturb: Cluster['disturb']
  readonly traffic?: Cluster['traffic']
}

const LOOPBACK = '127.0.0.1'
const ON_THIS_MACHINE = Math.max(2, availableParallelism())

/**
 * All on the loopback interface, with a port each: from `basePort` on, any free ones when that is 0, and when it is
 * undefined those from 9000 on, or free ones where that is taken.
 */
export function loopback(basePort: number | undefined): Place {
  const ports = portsFrom(basePort, (first, count) => takePorts(LOOPBACK, first, count))
  return {
    take: async (count) => (await ports(count)).map((port) => `${LOOPBACK}:${port}`),
    at: () => startHere,
    startsAtOnce: ON_THIS_MACHINE,
    reach: async (port) => `${LOOPBACK}:${port}`,
    disturb: undefined,
  }
}

/** Free ports on the host of `last`, which is the last address of the first batch. */
export function loopbackEndingAt(last: { readonly host: string; readonly port: number }): Place {
  const pending = [last.port]
  return {
    ...loopback(0),
    async take(count) {
      const free = (await takePorts(LOOPBACK, 0, count + 1)).filter((port) => port !== last.port)
      const ports = [...free, ...pending.splice(0)].slice(-count)
      return ports.map((port) => addressOf({ host: last.host, port }))
    },
  }
}

/** Takes ports as members come: who joins later comes after the others, and gets none of one that has gone. */
export function portsFrom(
  basePort: number | undefined,
  take: (basePort: number | undefined, count: number) => Promise<number[]>,
): (count: number) => Promise<number[]> {
  let next = basePort
  return async (count) => {
    const ports = await take(next, count)
    next ??= ports[0] === USUAL_BASE_PORT ? USUAL_BASE_PORT : 0
    if (next !== 0) next += count
    return ports
  }
}

/** Each on a host of its own, all on the same port. `startOn` starts programs where that wire of the network is. */
export function virtualHosts(
  network: VirtualNetwork,
  port = USUAL_BASE_PORT,
  startOn: (wire: number) => StartProgram = () => startHere,
): Place {
  const hosts = new Map<string, VirtualHost>()
  const hostsOf = (members: Members) =>
    members && [members].flat().map((member) => hosts.get(member)?.address ?? member)
  return {
    async take(count) {
      const added = Array.from({ length: count }, () => network.addHost())
      return (await Promise.all(added)).map((host) => {
        const address = `${host.address}:${port}`
        hosts.set(address, host)
        return address
      })
    },
    at(address) {
      const host = hosts.get(address)
      return ({ file, args, ...place }, environment) =>
        startOn(host?.wire ?? 0)(
          { ...place, ...(host?.enter(file, args) ?? { file, args }) },
          environment,
        )
    },
    startsAtOnce: ON_THIS_MACHINE,
    reach: (port) => network.forward(port),
    traffic: async () =>
      (await network.traffic()).map((sent) => ({ ...sent, member: `${sent.member}:${port}` })),
    disturb: (conditions) =>
      network.disturb({
        ...conditions,
        from: hostsOf(conditions.from),
        to: hostsOf(conditions.to),
      }),
  }
}
