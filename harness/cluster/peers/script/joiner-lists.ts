/**
 * The member lists that joiners have yet to gossip, and one real member's share of them.
 *
 * A joiner gossips every member that it has learnt, in the room that the news leaves in its datagrams. It spreads those
 * datagrams over the whole cluster, so a member gets a trickle for as long as some joiners are still at it. In a large cluster
 * that lasts longer than a run should wait. The member then gets its share early, and the joiner's real progress is
 * followed only to tell how long it would have taken.
 */
import type { Address } from '../../../../agent/protocol/message.ts'

type Joiner = { leftBytes: number; readonly isEarly: boolean }

export class JoinerLists {
  /** What the joiners have sent towards the member, and the peers have not yet put into a datagram. */
  owedBytes = 0
  /** Its share of the lists beyond what gossip has had room for, whether they come early or not. It grows at too fast a pace. */
  excessBytes = 0
  readonly #joiners = new Map<Address, Joiner>()

  /** `share` is the part of a peer's datagrams that goes to the member. */
  add(peer: Address, listBytes: number, share: number, isEarly: boolean): void {
    if (listBytes <= 0) return
    this.#joiners.set(peer, { leftBytes: listBytes, isEarly })
    this.excessBytes += share * listBytes
    if (isEarly) this.owedBytes += share * listBytes
  }

  delete(peer: Address): void {
    this.#joiners.delete(peer)
  }

  /** Every peer sends one datagram, in which the news leaves this much room. */
  pass(spareBytes: number, share: number): void {
    this.excessBytes = Math.max(0, this.excessBytes - spareBytes)
    for (const [peer, joiner] of this.#joiners) {
      const sentBytes = Math.min(spareBytes, joiner.leftBytes)
      joiner.leftBytes -= sentBytes
      if (!joiner.isEarly) this.owedBytes += share * sentBytes
      if (joiner.leftBytes <= 0) this.#joiners.delete(peer)
    }
  }

  /** How much each joiner sends until at most `count` are left, of those whose share came early or of the others. */
  bytesUntilAtMost(count: number, isEarly: boolean): number {
    const left = [...this.#joiners.values()]
      .filter((joiner) => joiner.isEarly === isEarly)
      .map(({ leftBytes }) => leftBytes)
    return left.sort((a, b) => b - a)[Math.floor(count)] ?? 0
  }
}
