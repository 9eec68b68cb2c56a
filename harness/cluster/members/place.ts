/** Placement of a cluster's members: on ports of the loopback interface, or on the hosts of a virtual network. */
import { availableParallelism } from 'node:os'
import { DEFAULT_BASE_PORT, takePorts } from '../../machine/ports.ts'
import { addressOf } from '../../machine/socket-table.ts'
import type { Members } from '../../network/conditions/conditions.ts'
import { LOCALHOST } from '../../network/lan.ts'
import type { VirtualNetwork } from '../../network/virtual-network.ts'
import type { VirtualHost } from '../../network/virtual-switch.ts'
import type { Cluster } from './cluster.ts'
import { type StartProgram, startHere } from './member-process.ts'

export interface Place {
  /** Allocates `count` unused addresses. Each group of `together` consecutive ones can be bound by one process. */
  take(count: number, together?: number): Promise<string[]>
  /** Returns the function that starts programs on the host of this address. */
  at(address: string): StartProgram
  /** Set if a program derives its port from its index: the index that goes with this address. */
  readonly indexOf?: (address: string) => number
  /** How many members can start at the same time without competing for CPU. */
  readonly startsAtOnce: number
  /** The `host:port` at which members reach this port of the harness's loopback interface. */
  reach(port: number): Promise<string>
  /** See `Cluster.disturb`. */
  readonly disturb: Cluster['disturb']
  readonly traffic?: Cluster['traffic']
}

const LOCAL_STARTS_AT_ONCE = Math.max(2, availableParallelism())

/**
 * Places all members on the loopback interface, each with its own port, counting from `basePort`. With 0, any free
 * ports are used. If it is undefined, ports count from 9000, or are any free ones if those are taken.
 */
export function loopback(basePort: number | undefined): Place {
  const ports = portsFrom(basePort, (first, count) => takePorts(LOCALHOST, first, count))
  return {
    take: async (count) => (await ports(count)).map((port) => `${LOCALHOST}:${port}`),
    at: () => startHere,
    startsAtOnce: LOCAL_STARTS_AT_ONCE,
    reach: async (port) => `${LOCALHOST}:${port}`,
    disturb: undefined,
  }
}

/** Allocates free ports on the host of `last`. The first batch of addresses ends with `last` itself. */
export function loopbackEndingAt(last: { readonly host: string; readonly port: number }): Place {
  const pending = [last.port]
  return {
    ...loopback(0),
    async take(count) {
      const free = (await takePorts(LOCALHOST, 0, count + 1)).filter((port) => port !== last.port)
      const ports = [...free, ...pending.splice(0)].slice(-count)
      return ports.map((port) => addressOf({ host: last.host, port }))
    },
  }
}

/** Allocates ports as members join. Later members get the following ports, and never that of a departed member. */
export function portsFrom(
  basePort: number | undefined,
  take: (basePort: number | undefined, count: number) => Promise<number[]>,
): (count: number) => Promise<number[]> {
  let next = basePort
  return async (count) => {
    const ports = await take(next, count)
    next ??= ports[0] === DEFAULT_BASE_PORT ? DEFAULT_BASE_PORT : 0
    if (next !== 0) next += count
    return ports
  }
}

/** Gives each member its own virtual host, by default all with the same port. `startOn` starts programs on a switch's machine. */
export function virtualHosts(
  network: VirtualNetwork,
  portAt: (index: number) => number = () => DEFAULT_BASE_PORT,
  startOn: (switchIndex: number) => StartProgram = () => startHere,
): Place {
  const hosts = new Map<string, VirtualHost>()
  const hostsOf = (members: Members) =>
    members && [members].flat().map((member) => hosts.get(member)?.address ?? member)
  const members = new Map<string, string>()
  const memberOn = (host: string): string => members.get(host) ?? `${host}:${portAt(0)}`
  return {
    async take(count) {
      const added = Array.from({ length: count }, () => network.addHost())
      return (await Promise.all(added)).map((host) => {
        const address = `${host.address}:${portAt(hosts.size)}`
        hosts.set(address, host)
        members.set(host.address, address)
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
    startsAtOnce: LOCAL_STARTS_AT_ONCE,
    reach: (port) => network.forward(port),
    traffic: async () =>
      (await network.traffic()).map((sent) => ({ ...sent, member: memberOn(sent.member) })),
    disturb: (conditions) =>
      network.disturb({
        ...conditions,
        from: hostsOf(conditions.from),
        to: hostsOf(conditions.to),
      }),
  }
}
