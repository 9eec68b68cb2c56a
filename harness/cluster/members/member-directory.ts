/** The members of one cluster by name: their addresses and data folders. Disposal removes the folders. */
import { join } from 'node:path'
import type { MemberState } from '../../../agent/protocol/event.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { LOCALHOST } from '../../network/lan.ts'
import { identityOf } from '../../subjects/identity.ts'
import type { MemberOptions } from '../../subjects/implementation.ts'
import { ClusterIds } from './event-ids.ts'
import type { Peers } from './peers.ts'
import type { Place } from './place.ts'
import { TimedLines } from './timed-lines.ts'

/** The ways in which programs write a port of their own machine, such as `localhost/127.0.0.1:9001`, `:9001` or `9001`. 10.77.0.1 is a private host's second interface. */
const LOCAL_PORT =
  /^(?:(?:localhost)?\/?(?:127\.0\.0\.1|10\.77\.0\.1|0\.0\.0\.0|\[?[0:]*:1?\]?)?:)?(\d+)$/

export class MemberDirectory implements AsyncDisposable {
  /** The states that patterns or polling have yielded for any peer. */
  readonly reportedStates = new Set<MemberState>()
  /** Whether the adapter's `publish` has been called, and has succeeded, for any member. */
  readonly publishing = { hasBegun: false, hasSucceeded: false }
  readonly timedLines = new TimedLines()
  readonly ids = new ClusterIds()
  readonly #idByAddress = new Map<string, string | undefined>()
  readonly #addressById = new Map<string, string>()
  readonly #folderIndexes = new Map<string, number>()
  readonly #addressByName = new Map<string, string>()
  readonly #addressesByHost = new Map<string, Set<string>>()
  #root: ReturnType<typeof temporaryFolder> | undefined
  readonly #peers: Pick<Peers, 'resolve'> | undefined
  readonly #indexOf: Place['indexOf']

  constructor(peers?: Pick<Peers, 'resolve'>, indexOf?: Place['indexOf']) {
    this.#peers = peers
    this.#indexOf = indexOf
  }

  /** Registers a member that is about to start. A known name gets its earlier folder. */
  async enter(
    member: Pick<MemberOptions, 'addresses' | 'name' | 'overrides'>,
  ): Promise<NonNullable<MemberOptions['home']>> {
    const { address, advertise, name } = identityOf(member)
    // A member that is misconfigured with another's name takes over neither its entry nor its folder.
    const hasDuplicateName = member.overrides?.name !== undefined
    if (!hasDuplicateName) this.#addressByName.set(name, advertise)
    // Peers may report the new life before it announces itself.
    this.#idByAddress.delete(address)
    this.ids.started(address)
    const host = hostOf(advertise)
    getOrInsert(this.#addressesByHost, host, () => new Set()).add(advertise)
    const owner = hasDuplicateName ? `${name} at ${address}` : name
    const index = getOrInsert(this.#folderIndexes, owner, () => this.#folderIndexes.size)
    this.#root ??= temporaryFolder({ holdsSockets: true })
    const dataDir = join((await this.#root).path, String(index))
    await makeFolder(dataDir)
    return { index: this.#indexOf?.(address) ?? index, dataDir }
  }

  /** Notes the identity that the member at this address has announced. */
  identify(address: string, id: string | undefined): void {
    this.#idByAddress.set(address, id)
    if (id === undefined) return
    this.#addressById.set(id, address)
    this.ids.announced(address, id)
  }

  idAt(address: string): string | undefined {
    return this.#idByAddress.get(address)
  }

  /** The latest address of the member with this name or identity. */
  addressOf(nameOrId: string): string | undefined {
    return (
      this.#addressByName.get(nameOrId) ??
      this.#addressById.get(nameOrId) ??
      this.#peers?.resolve(nameOrId) ??
      this.onLoopback(nameOrId)
    )
  }

  /** The member on loopback that has this port, however its host is written. */
  onLoopback(address: string): string | undefined {
    const members = this.#addressesByHost.get(LOCALHOST)
    const member = members && `${LOCALHOST}:${LOCAL_PORT.exec(address)?.[1]}`
    return member !== undefined && members?.has(member) ? member : undefined
  }

  /** The member at `host:port`, or else the only one on that host: programs may report another of their ports. */
  memberAt(addressOrHost: string): string | undefined {
    const local = this.onLoopback(addressOrHost)
    // Loopback is shared, even while only the first member has started.
    if (local !== undefined || [addressOrHost, hostOf(addressOrHost)].includes(LOCALHOST))
      return local
    const onHost =
      this.#addressesByHost.get(addressOrHost) ?? this.#addressesByHost.get(hostOf(addressOrHost))
    if (onHost?.has(addressOrHost)) return addressOrHost
    return onHost?.size === 1 ? [...onHost][0] : this.#peers?.resolve(addressOrHost)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const root = await this.#root?.catch(() => undefined)
    await root?.[Symbol.asyncDispose]()
  }
}
