/**
 * Detects whether the `id` in a report identifies a member's life (one run of its process) or means something else,
 * such as an event number. If event numbers were treated as identities, each report would appear to describe a new
 * life, and the first life would never be recorded as dead.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { isLiving } from './peer-lives.ts'

/** The identities that have been announced or reported for one address. */
type AddressHistory = {
  starts: number
  /** The identities that its members have announced. */
  readonly announced: Set<string>
  readonly seenAlive: Set<string>
  /** By observer: the id in its first report, if the address had been started only once by then. */
  readonly firstIds: Map<string, string>
}

const IDS_MAX = 256

/** Tracks the ids that all members of one cluster have announced and reported. */
export class ClusterIds {
  readonly #addresses = new Map<string, AddressHistory>()

  started(address: string): void {
    this.#historyOf(address).starts += 1
  }

  announced(address: string, id: string): void {
    remember(this.#historyOf(address).announced, id)
  }

  wasAnnounced(address: string, id: string): boolean {
    return this.#historyOf(address).announced.has(id)
  }

  reportedAlive(observer: string, peer: string, id: string): void {
    const { starts, seenAlive, firstIds } = this.#historyOf(peer)
    remember(seenAlive, id)
    if (starts <= 1 && !firstIds.has(observer)) firstIds.set(observer, id)
  }

  /**
   * Whether `id` could identify a life at address `peer` that the observer has not reported yet. `reportedIds` holds
   * the ids that the observer has reported alive at that address.
   */
  isOtherLife(peer: string, id: string, reportedIds: ReadonlySet<string>): boolean {
    const { announced, seenAlive } = this.#historyOf(peer)
    if (announced.has(id)) return true
    const knowsAnnounced = [...reportedIds].some((one) => announced.has(one))
    return (seenAlive.has(id) || knowsAnnounced) && this.#observersAgree()
  }

  /**
   * Whether all observers first reported the same id for each address, as they would if ids are identities. Event
   * counters can match by chance, but not at every address.
   */
  #observersAgree(): boolean {
    return [...this.#addresses.values()].every(
      ({ firstIds, announced }) =>
        new Set([...firstIds.values()].filter((id) => !announced.has(id))).size <= 1,
    )
  }

  #historyOf(address: string): AddressHistory {
    return getOrInsert(this.#addresses, address, () => ({
      starts: 0,
      announced: new Set(),
      seenAlive: new Set(),
      firstIds: new Map(),
    }))
  }
}

/** Tracks the ids that one member process has reported for its peers. */
export class ObserverIds {
  readonly #cluster: ClusterIds
  /** By peer: the lives that this member has reported alive, and those that it still lists. */
  readonly #peers = new Map<
    string,
    { readonly reportedIds: Set<string>; readonly listedIds: Set<string> }
  >()
  /** Set by the first report whose id cannot be an identity. From then on, new ids in `alive` reports are checked too. */
  #isUnrelated = false

  constructor(cluster: ClusterIds) {
    this.#cluster = cluster
  }

  /**
   * Returns the report unchanged if its id is an identity. Otherwise returns one copy for each life that the observer
   * still lists at that address, with that life's id.
   */
  resolve(line: MemberLine): MemberLine[] {
    const { agent, peer, id, state, replaces } = line
    if (id === undefined) return [line]
    const noIds = () => ({ reportedIds: new Set<string>(), listedIds: new Set<string>() })
    const { reportedIds, listedIds } = getOrInsert(this.#peers, peer, noIds)
    const isNew = listedIds.size > 0 && !reportedIds.has(id) && replaces === undefined
    const isUnrelated =
      isNew &&
      (state !== 'alive' || this.#isUnrelated) &&
      !this.#cluster.isOtherLife(peer, id, reportedIds)
    this.#isUnrelated ||= isUnrelated
    const ids = isUnrelated ? [...listedIds] : [id]
    if (replaces !== undefined) listedIds.delete(replaces)
    if (state === 'alive' && !isUnrelated) this.#cluster.reportedAlive(agent, peer, id)
    for (const life of ids) {
      if (isLiving(state)) for (const lives of [reportedIds, listedIds]) remember(lives, life)
      else listedIds.delete(life)
    }
    return isUnrelated ? ids.map((life) => ({ ...line, id: life })) : [line]
  }
}

function remember(ids: Set<string>, id: string): void {
  ids.add(id)
  for (const oldest of ids) {
    if (ids.size <= IDS_MAX) return
    ids.delete(oldest)
  }
}
