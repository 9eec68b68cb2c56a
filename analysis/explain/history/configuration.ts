/** The members' own configuration as far as the input shows it: their ports, seeds and version. */

import { parseAddress } from '../../readers/member-labels.ts'
import type { Event } from '../model/event.ts'
import type { Profile } from '../products/profile.ts'

export class Configuration {
  readonly #profile: Profile
  /** For each pool and port: how many times a member's address had that port. */
  readonly #ports = { lan: new Map<string, number>(), wan: new Map<string, number>() }
  readonly #portsByHost = new Map<string, Set<string>>()
  readonly #seeds = new Map<string, Set<string>>()
  readonly #versions = new Set<string>()

  constructor(events: readonly Event[], profile: Profile) {
    this.#profile = profile
    for (const { traits, observer } of events) {
      if ('address' in traits) this.#count(traits.address, traits.isWan === true)
      if (traits.kind !== 'self') continue
      if (traits.version !== undefined) this.#versions.add(traits.version)
      if (traits.wanPort !== undefined) this.#count(`0.0.0.0:${traits.wanPort}`, true)
      for (const seed of traits.seeds ?? []) add(this.#seeds, observer, seed)
      for (const address of [traits.address, traits.bindAddress]) {
        const { host = '', port } = parseAddress(address ?? '') ?? {}
        for (const ownPort of port ? [port, traits.wanPort ?? port] : [])
          add(this.#portsByHost, host, ownPort)
      }
    }
  }

  /** Undefined if the logs state no version, or several. */
  get version(): string | undefined {
    return this.#versions.size === 1 ? [...this.#versions][0] : undefined
  }

  /** The port that members are most often listed with, or else the product's default. */
  gossipPort(isWan: boolean): string | undefined {
    const { wan, port } = this.#profile
    const { lan: lanPorts, wan: wanPorts } = this.#ports
    const portCounts =
      wan === undefined ? [...lanPorts, ...wanPorts] : [...(isWan ? wanPorts : lanPorts)]
    const [mostUsedPort] = portCounts.sort(([, one], [, other]) => other - one)[0] ?? []
    return mostUsedPort ?? (isWan ? wan?.port : undefined) ?? port
  }

  /** Whether all known member addresses have the same port, and that port differs from `port`. */
  allUseAnotherPort(port: string): boolean {
    const listedPorts = new Set([...this.#ports.lan.keys(), ...this.#ports.wan.keys()])
    return listedPorts.size === 1 && !listedPorts.has(port)
  }

  /** The gossip ports that members on this host state in their own logs. */
  portsOn(host: string): ReadonlySet<string> {
    return this.#portsByHost.get(host) ?? new Set()
  }

  seedsOf(member: string): readonly string[] {
    return [...(this.#seeds.get(member) ?? [])]
  }

  #count(address: string | undefined, isWan: boolean): void {
    const port = parseAddress(address ?? '')?.port
    const counts = isWan ? this.#ports.wan : this.#ports.lan
    if (port !== undefined) counts.set(port, (counts.get(port) ?? 0) + 1)
  }
}

function add(sets: Map<string, Set<string>>, key: string, value: string): void {
  sets.set(key, (sets.get(key) ?? new Set<string>()).add(value))
}
