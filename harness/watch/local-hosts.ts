/** Decides which members are on this host: at one of its addresses, or in a container or pod that it routes for. */
import { readdirSync, readFileSync } from 'node:fs'
import { BlockList, isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { Side } from '../../agent/telemetry/watch-metrics.ts'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import { RecentMap } from '../../analysis/readers/packets/recent-map.ts'
import { refuse } from '../machine/option.ts'
import { readText } from '../machine/process-info.ts'

export type Subnet = { readonly address: string; readonly prefix: number }
type Route = Subnet & { readonly device: string; readonly hasGateway: boolean }

/**
 * How near a member is, in increasing order: on another host, in a pod that this host routes for, or at its own
 * address.
 */
const [REMOTE, LOCAL_POD, THIS_HOST] = [0, 1, 2]
const CACHED_MAX = 4096
const RTF_GATEWAY = 2

export class LocalHosts {
  readonly #hostAddresses: ReadonlySet<string>
  readonly #localSubnets = new BlockList()
  readonly #nearness = new RecentMap<string, number>(CACHED_MAX)

  constructor(hostAddresses: readonly string[], localSubnets: readonly Subnet[]) {
    this.#hostAddresses = new Set(hostAddresses)
    for (const { address, prefix } of localSubnets)
      this.#localSubnets.addSubnet(address, prefix, familyOf(address))
  }

  /** `subnets` replace those in the routing table. */
  static discover(subnets: readonly Subnet[]): LocalHosts {
    const hostAddresses = Object.values(networkInterfaces()).flatMap((interfaceInfos = []) =>
      interfaceInfos.map(({ address }) => address),
    )
    const localSubnets =
      subnets.length > 0 ? subnets : podSubnets(readText('/proc/net/route'), leavesHost)
    return new LocalHosts(hostAddresses, localSubnets)
  }

  /**
   * Classifies a probe or suspicion of `subject` by `observer`: received here (`got`), sent from here (`made`), or
   * between two remote members (`elsewhere`).
   */
  sideOf(observer: string, subject: string): Side {
    const nearness = this.#nearnessOf(observer)
    if (this.#nearnessOf(subject) > nearness) return 'got'
    return nearness === REMOTE ? 'elsewhere' : 'made'
  }

  #nearnessOf(member: string): number {
    const cached = this.#nearness.get(member)
    if (cached !== undefined) return cached
    const host = hostOf(member).replace(/^\[|\]$/g, '')
    const isInLocalSubnet =
      isIP(host) !== 0 &&
      (host.startsWith('127.') || this.#localSubnets.check(host, familyOf(host)))
    return this.#nearness.set(
      member,
      this.#hostAddresses.has(host) ? THIS_HOST : isInLocalSubnet ? LOCAL_POD : REMOTE,
    )
  }
}

export function parseSubnet(text: string): Subnet {
  const [, address = '', digits] = /^([^/]+)(?:\/(\d+))?$/.exec(text.trim()) ?? []
  const bits = isIP(address) === 6 ? 128 : 32
  const prefix = Number(digits ?? bits)
  if (isIP(address) !== 0 && prefix <= bits) return { address, prefix }
  refuse(
    `--local: ${text} is not a valid address or subnet`,
    'Use CIDR notation, such as 10.244.1.0/24.',
  )
}

/** The subnets in /proc/net/route that are attached to devices without a gateway or a path off the host. */
export function podSubnets(table: string, isUplink: (device: string) => boolean): Subnet[] {
  const routes = table.trim().split('\n').slice(1).map(parseRoute)
  const byDevice = [...Map.groupBy(routes, ({ device }) => device)]
  // A host with a single device does not route for any pods.
  if (byDevice.length < 2) return []
  return byDevice
    .filter(
      ([device, deviceRoutes]) =>
        deviceRoutes.every(({ hasGateway, prefix }) => !hasGateway && prefix > 0) &&
        !isUplink(device),
    )
    .flatMap(([, deviceRoutes]) => deviceRoutes.map(({ address, prefix }) => ({ address, prefix })))
}

function parseRoute(line: string): Route {
  const [device = '', destination = '', , flags = '', , , , mask = ''] = line.split(/\s+/)
  return {
    device,
    address: Buffer.from(destination, 'hex').reverse().join('.'),
    prefix: Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length,
    hasGateway: (Number.parseInt(flags, 16) & RTF_GATEWAY) !== 0,
  }
}

/** Whether a device leads off this host: hardware, a tunnel, or a bridge, bond or VLAN on top of either. */
function leavesHost(device: string): boolean {
  const folder = `/sys/class/net/${device}`
  try {
    const isEthernet = readFileSync(`${folder}/type`, 'utf8').trim() === '1'
    if (!isEthernet || /DEVTYPE=(?:vxlan|geneve)/.test(readText(`${folder}/uevent`))) return true
    return readdirSync(folder).some(
      (name) =>
        name === 'device' || (name.startsWith('lower_') && leavesHost(name.slice('lower_'.length))),
    )
  } catch {
    // The device has disappeared, because its pod has just stopped.
    return false
  }
}

function familyOf(host: string): 'ipv4' | 'ipv6' {
  return isIP(host) === 6 ? 'ipv6' : 'ipv4'
}
