/** The broadcasts that one real member has yet to hear, or to hear again. */
import { type Broadcast, isMemberUpdate } from './messages.ts'

type Queued = { readonly broadcast: Broadcast; readonly sizeBytes: number }

/** Beyond this many broadcasts, the one that was sent most often is dropped. */
const LENGTH_MAX = 65_536

export class BroadcastQueue {
  /** By the number of transmissions so far, and then by key, the oldest first. */
  readonly #tiers: Map<string, Queued>[] = []

  get length(): number {
    return this.#tiers.reduce((sum, tier) => sum + tier.size, 0)
  }

  /** The broadcasts that have not been sent even once. */
  get unsent(): number {
    return this.#tier(0).size
  }

  /** The bytes of all transmissions that are still due. */
  dueBytes(transmitsMax: number): number {
    let bytes = 0
    for (const [transmits, tier] of this.#tiers.entries()) {
      for (const { sizeBytes } of tier.values())
        bytes += sizeBytes * Math.max(1, transmitsMax - transmits)
    }
    return bytes
  }

  /** Replaces an earlier broadcast about the same member, or with the same key. */
  add(broadcast: Broadcast, sizeBytes: number): void {
    const key = isMemberUpdate(broadcast) ? broadcast.member : broadcast.key
    for (const tier of this.#tiers) tier.delete(key)
    this.#tier(0).set(key, { broadcast, sizeBytes })
    if (this.length <= LENGTH_MAX) return
    const last = this.#tiers.findLast((tier) => tier.size > 0)
    last?.delete(last.keys().next().value ?? '')
  }

  /** Fills one datagram, beginning with the broadcasts that were sent least often. */
  take(roomBytes: number, transmitsMax: number): Broadcast[] {
    const taken: { key: string; queued: Queued; transmits: number }[] = []
    let leftBytes = roomBytes
    for (const [transmits, tier] of this.#tiers.entries()) {
      for (const [key, queued] of tier) {
        if (queued.sizeBytes > leftBytes) break
        leftBytes -= queued.sizeBytes
        tier.delete(key)
        taken.push({ key, queued, transmits: transmits + 1 })
      }
    }
    for (const { key, queued, transmits } of taken) {
      if (transmits < transmitsMax) this.#tier(transmits).set(key, queued)
    }
    return taken.map(({ queued }) => queued.broadcast)
  }

  #tier(transmits: number): Map<string, Queued> {
    this.#tiers[transmits] ??= new Map()
    return this.#tiers[transmits]
  }
}
