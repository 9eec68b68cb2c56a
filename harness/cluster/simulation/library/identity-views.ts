/**
 * Tracks each member's view of its peers by identity (a peer's id, as opposed to its address). The initial members know
 * each other without reporting it, so an observer's entry for a peer is stored only once the observer reports a change.
 */
import type { MemberLine } from '../../../../agent/contract.ts'
import { PeerLives } from '../../members/peer-lives.ts'
import { type PeerView, ReportedViews } from '../../members/reported-views.ts'

/**
 * `stored` has the peers whose initial identity has been recorded for this observer. It is undefined for a process that
 * started after the initial cluster, because such a process starts with an empty view.
 */
type Observer = { readonly lives: PeerLives; readonly stored: Set<string> | undefined }

export class IdentityViews {
  readonly #firstIds = new Map<string, string>()
  readonly #currentIds = new Map<string, string>()
  readonly #observers = new Map<string, Observer>()
  readonly #reported = new ReportedViews()

  started(member: string, id: string, isFirst: boolean): void {
    if (isFirst) this.#firstIds.set(member, id)
    this.#currentIds.set(member, id)
    this.#observers.set(member, { lives: new PeerLives(), stored: isFirst ? new Set() : undefined })
  }

  renewed(member: string, id: string): void {
    this.#currentIds.set(member, id)
  }

  forget(member: string): void {
    this.#observers.delete(member)
    this.#reported.forget(member)
  }

  /** Returns the change in the state of the peer's address, if any. */
  take(line: MemberLine): MemberLine | undefined {
    const { agent, peer } = line
    const { lives, stored } = this.#observers.get(agent) ?? {}
    const id = this.#firstIds.get(peer)
    if (id !== undefined && stored?.has(peer) === false) {
      stored.add(peer)
      const first: MemberLine = { event: 'member', agent, peer, id, state: 'alive', timeNs: 0 }
      this.#reported.take(first)
      lives?.take(first)
    }
    this.#reported.take(line)
    return lives?.take(line, this.#currentIds.get(peer))
  }

  of(member: string): PeerView[] {
    const { stored } = this.#observers.get(member) ?? {}
    const unchanged = [...this.#firstIds]
      .filter(([peer]) => peer !== member && stored?.has(peer) === false)
      .map(([peer, identity]): PeerView => ({ member: peer, identity, status: 'alive' }))
    return [...unchanged, ...this.#reported.of(member)]
  }
}
