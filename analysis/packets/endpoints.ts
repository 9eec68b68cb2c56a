/** Maps the addresses in packet headers to the addresses that members advertise. */
import type { Connection } from '../readers/decoders/connections.ts'
import type { MemberState } from '../readers/memberlist/stream.ts'
import { hostOf, portOf } from '../readers/packets/address.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { MEMBERS_MAX } from './evidence.ts'

export class Endpoints {
  /** Maps an address that sends or receives gossip to its member's address, which is usually the same. */
  readonly #members = new RecentMap<string, string>(MEMBERS_MAX)
  /** Maps an advertised address to the source address of the first ping that advertised it. */
  readonly #sources = new RecentMap<string, string>(MEMBERS_MAX)
  /** The only member on a host; null if it has several. */
  readonly #byHost = new RecentMap<string, string | null>(MEMBERS_MAX)
  readonly #ports: Set<number>

  constructor(ports: readonly number[]) {
    this.#ports = new Set(ports)
  }

  has(address: string): boolean {
    return this.#members.get(address) !== undefined
  }

  mayGossip(address: string): boolean {
    return this.has(address) || this.#ports.has(portOf(address))
  }

  /** Registers a gossip address and returns its member. */
  add(address: string): string {
    const knownMember = this.#members.get(address)
    if (knownMember !== undefined) return knownMember
    const host = hostOf(address)
    this.#byHost.set(host, this.#byHost.get(host) === undefined ? address : null)
    return this.#members.set(address, address)
  }

  /** `inside` is the same endpoint on the private side of a NAT. */
  memberAt(address: string, inside = address): string {
    return this.#members.get(address) ?? this.#members.get(inside) ?? address
  }

  /** Records that a ping from `source` advertised the address `advertised`. Returns the sender's member address. */
  advertise(source: string, advertised: string): string {
    const owner = this.#sources.get(advertised) ?? this.#sources.set(advertised, source)
    // Hosts that advertise one address, such as that of a Docker bridge, remain different members.
    const member = owner === source || hostOf(owner) === hostOf(source) ? advertised : source
    if (this.add(source) !== member) this.#members.set(source, member)
    return member
  }

  /** The member that opened a connection from an ephemeral port, or else its host. */
  clientOf(connection: Connection): string {
    const { client, server, opened } = connection
    const request = client.decoded?.messages[0]
    const statedSender = request?.kind === 'ping' ? request.source : joinerOf(connection)
    const host = hostOf(client.address)
    const port = portOf(server.address)
    return (
      client.decoded?.framedBy ??
      statedSender?.address ??
      this.#members.get(`${host}:${port}`) ??
      this.#members.get(`${hostOf(opened.inside?.from ?? client.address)}:${port}`) ??
      this.#byHost.get(host) ??
      host
    )
  }
}

/**
 * Returns the client's own entry if this is its first join, which is recognized by a member list with only one entry.
 */
export function joinerOf({ client }: Connection): MemberState | undefined {
  const request = client.decoded?.messages[0]
  return request?.kind === 'state-sync' && request.members.length === 1
    ? request.members[0]
    : undefined
}
