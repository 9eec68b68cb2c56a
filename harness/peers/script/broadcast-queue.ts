/**
 * The broadcasts that one real member has yet to hear, or to hear again, in the order of memberlist's queue: the least
 * transmitted first, of those the largest, and of those the newest. foca's order has the first two rules.
 */
import { type Broadcast, isMemberUpdate } from './messages.ts'

type Queued = {
  readonly key: string
  readonly broadcast: Broadcast
  readonly sizeBytes: number
  /** Grows with each broadcast that is added. */
  readonly id: number
  transmits: number
}

/** Beyond this many broadcasts, the one that would be sent last is dropped. */
const LENGTH_MAX = 65_536

export class BroadcastQueue {
  /** By the number of transmissions so far. Each tier is sorted by size and then by id, and is sent from its end. */
  readonly #tiers: Queued[][] = []
  readonly #byKey = new Map<string, Queued>()
  #lastId = 0

  get length(): number {
    return this.#byKey.size
  }

  /** The broadcasts that have not been sent even once. */
  get unsent(): number {
    return this.#tier(0).length
  }

  has(key: string): boolean {
    return this.#byKey.has(key)
  }

  /** The bytes of the transmissions that are still due: of all broadcasts, or of the one with this key. */
  dueBytes(transmitsMax: number, key?: string): number {
    const due = key === undefined ? this.#byKey.values() : [this.#byKey.get(key) ?? []].flat()
    let bytes = 0
    for (const { sizeBytes, transmits } of due)
      bytes += sizeBytes * Math.max(1, transmitsMax - transmits)
    return bytes
  }

  /** Replaces an earlier broadcast about the same member, or with the same key. */
  add(broadcast: Broadcast, sizeBytes: number): void {
    const key = isMemberUpdate(broadcast) ? broadcast.member : broadcast.key
    this.#remove(this.#byKey.get(key))
    this.#insert({ key, broadcast, sizeBytes, id: ++this.#lastId, transmits: 0 })
    if (this.length > LENGTH_MAX) this.#remove(this.#tiers.findLast((tier) => tier.length > 0)?.[0])
  }

  /** Fills `roomBytes`. A broadcast that does not fit lets a smaller one pass. */
  take(roomBytes: number, transmitsMax: number): { broadcasts: Broadcast[]; spareBytes: number } {
    const taken: Queued[] = []
    let spareBytes = roomBytes
    for (const tier of this.#tiers) {
      const nextFitting = (): Queued | undefined => tier[countUpTo(tier, spareBytes) - 1]
      for (let next = nextFitting(); next !== undefined; next = nextFitting()) {
        spareBytes -= next.sizeBytes
        this.#remove(next)
        taken.push(next)
      }
    }
    for (const queued of taken) {
      if (++queued.transmits < transmitsMax) this.#insert(queued)
    }
    return { broadcasts: taken.map(({ broadcast }) => broadcast), spareBytes }
  }

  #insert(queued: Queued): void {
    const tier = this.#tier(queued.transmits)
    tier.splice(countUpTo(tier, queued.sizeBytes, queued.id), 0, queued)
    this.#byKey.set(queued.key, queued)
  }

  #remove(queued: Queued | undefined): void {
    if (queued === undefined) return
    const tier = this.#tier(queued.transmits)
    tier.splice(countUpTo(tier, queued.sizeBytes, queued.id) - 1, 1)
    this.#byKey.delete(queued.key)
  }

  #tier(transmits: number): Queued[] {
    this.#tiers[transmits] ??= []
    return this.#tiers[transmits]
  }
}

/** The number of entries of a sorted tier that are smaller than `sizeBytes`, or as large and no newer than `id`. */
function countUpTo(tier: readonly Queued[], sizeBytes: number, id = Infinity): number {
  let [low, high] = [0, tier.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    const entry = tier[middle] as Queued
    if ((entry.sizeBytes - sizeBytes || entry.id - id) <= 0) low = middle + 1
    else high = middle
  }
  return low
}
