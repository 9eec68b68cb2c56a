/**
 * The peer states that members have reported to their application, by address and identity. In contrast, `MemberViews`
 * keeps one state per address, and includes the states that the packet observer inferred.
 */
import type { MemberLine } from '../../../agent/contract.ts'

export type PeerView = {
  /** The peer's address. */
  readonly member: string
  /** Null if the implementation reports none. */
  readonly identity: string | null
  readonly status: MemberLine['state']
}

/** The most identities kept per address and observer. */
const IDENTITIES_MAX = 64

export class ReportedViews {
  /** By observer, then by the peer's address. */
  readonly #views = new Map<string, Map<string, readonly PeerView[]>>()

  take({ agent, peer, state, id, replaces }: MemberLine): void {
    if (agent === peer) return
    const view = this.#views.get(agent) ?? new Map<string, readonly PeerView[]>()
    this.#views.set(agent, view)
    // A report without an identity is about whichever member has the address.
    const otherIdentities = (view.get(peer) ?? []).filter(
      ({ identity }) => id !== undefined && ![null, id, replaces].includes(identity),
    )
    const entry = { member: peer, identity: id ?? null, status: state }
    view.set(peer, [...otherIdentities, entry].slice(-IDENTITIES_MAX))
  }

  of(observer: string): PeerView[] {
    return [...(this.#views.get(observer)?.values() ?? [])].flat()
  }

  forget(observer: string): void {
    this.#views.delete(observer)
  }
}
