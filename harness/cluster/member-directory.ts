/** The members of one cluster by name: their addresses and data folders. Disposal removes the folders. */
import { join } from 'node:path'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { makeFolder } from '../machine/files/write.ts'
import { hostOf, identityOf } from './implementations/identity.ts'
import type { MemberOptions } from './implementations/implementation.ts'

export class MemberDirectory implements AsyncDisposable {
  readonly #indexes = new Map<string, number>()
  readonly #byName = new Map<string, string>()
  readonly #byHost = new Map<string, Set<string>>()
  #root: ReturnType<typeof temporaryFolder> | undefined

  /** Registers a member that is about to start. A known name gets its earlier folder. */
  async enter(
    member: Pick<MemberOptions, 'addresses' | 'name' | 'overrides'>,
  ): Promise<NonNullable<MemberOptions['home']>> {
    const { address, advertise, name } = identityOf(member)
    // A member that is misconfigured with another's name takes over neither its entry nor its folder.
    const isImpostor = member.overrides?.name !== undefined
    if (!isImpostor) this.#byName.set(name, advertise)
    const host = hostOf(advertise)
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<string>()).add(advertise))
    const owner = isImpostor ? `${name} at ${address}` : name
    const index = this.#indexes.get(owner) ?? this.#indexes.size
    this.#indexes.set(owner, index)
    this.#root ??= temporaryFolder()
    const dataDir = join((await this.#root).path, String(index))
    await makeFolder(dataDir)
    return { index, dataDir }
  }

  /** The latest address of the member with this name. */
  addressOf(name: string): string | undefined {
    return this.#byName.get(name)
  }

  /** The member at `host:port`, or else the only one on that host: programs may report another of their ports. */
  memberAt(addressOrHost: string): string | undefined {
    const onHost = this.#byHost.get(addressOrHost) ?? this.#byHost.get(hostOf(addressOrHost))
    if (onHost?.has(addressOrHost)) return addressOrHost
    return onHost?.size === 1 ? [...onHost][0] : undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const root = await this.#root?.catch(() => undefined)
    await root?.[Symbol.asyncDispose]()
  }
}
