/** The one member list that all scripted peers share, and which of the peers are running. */
import { isActive } from '../../../agent/protocol/member.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import type { Random } from '../../../agent/protocol/random-choice.ts'

export class MemberTable {
  /** The peers and real members that are alive or suspect. */
  activeCount = 0
  readonly #entries = new Map<Address, { update: MemberUpdate; sinceMs: number }>()
  /** When each member went that is no longer active, the earliest first. */
  readonly #departures = new Map<Address, number>()
  /** An array and its inverse, so that a random choice and a removal take constant time. */
  readonly #running: Address[] = []
  readonly #runningIndexes = new Map<Address, number>()

  get(member: Address): MemberUpdate | undefined {
    return this.#entries.get(member)?.update
  }

  isActive(member: Address): boolean {
    const update = this.get(member)
    return update !== undefined && isActive(update)
  }

  set(update: MemberUpdate, nowMs: number): void {
    this.activeCount += Number(isActive(update)) - Number(this.isActive(update.member))
    this.#entries.set(update.member, { update, sinceMs: nowMs })
    this.#departures.delete(update.member)
    if (!isActive(update)) this.#departures.set(update.member, nowMs)
  }

  /** The number of members that went at `goneSinceMs` or later. Earlier ones are never counted again. */
  countDeparted(goneSinceMs: number): number {
    for (const [member, atMs] of this.#departures) {
      if (atMs >= goneSinceMs) break
      this.#departures.delete(member)
    }
    return this.#departures.size
  }

  /** The active members, and those that went at `goneSinceMs` or later. */
  list(goneSinceMs: number): MemberUpdate[] {
    return [...this.#entries.values()]
      .filter(({ update, sinceMs }) => isActive(update) || sinceMs >= goneSinceMs)
      .map(({ update }) => update)
  }

  get running(): readonly Address[] {
    return this.#running
  }

  isRunning(peer: Address): boolean {
    return this.#runningIndexes.has(peer)
  }

  start(peer: Address): void {
    if (!this.isRunning(peer)) this.#runningIndexes.set(peer, this.#running.push(peer) - 1)
  }

  stop(peer: Address): void {
    const index = this.#runningIndexes.get(peer)
    const last = this.#running.at(-1)
    if (index === undefined || last === undefined) return
    this.#running[index] = last
    this.#runningIndexes.set(last, index)
    this.#running.pop()
    this.#runningIndexes.delete(peer)
  }

  /** Undefined if no peer is running. */
  randomPeer(random: Random): Address | undefined {
    return this.#running[Math.floor(random() * this.#running.length)]
  }
}
