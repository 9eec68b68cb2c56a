/** Which scripted peers are running, and which of them each real member lists. An event costs the same at any size. */
import type { MemberLine } from '../../agent/contract.ts'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import type { PeerView } from '../cluster/members/reported-views.ts'

type View = {
  readonly alive: Set<string>
  readonly suspect: Set<string>
  /** The running peers that are not in `alive`. */
  readonly missing: Set<string>
  /** The steady peers that it has listed, and then removed. */
  readonly dropped: Set<string>
}

export class PeerViews {
  /** The most peers that one member has listed as alive at once. */
  known = 0
  readonly #running: Set<string>
  /** The peers that have run since the start. An old message may rightly remove any other. */
  readonly #steady: Set<string>
  readonly #views = new Map<string, View>()

  constructor(peers: readonly string[]) {
    this.#running = new Set(peers)
    this.#steady = new Set(peers)
  }

  get running(): ReadonlySet<string> {
    return this.#running
  }

  get members(): string[] {
    return [...this.#views.keys()]
  }

  get missing(): number {
    return Math.max(0, ...[...this.#views.values()].map(({ missing }) => missing.size))
  }

  isGone(peer: string): boolean {
    // Each pending leave asks this after every event, so it allocates nothing.
    for (const { alive, suspect } of this.#views.values())
      if (alive.has(peer) || suspect.has(peer)) return false
    return true
  }

  /** Whether the member lists the peer as alive or suspect. */
  lists(member: string, peer: string): boolean {
    const view = this.#views.get(member)
    return view !== undefined && (view.alive.has(peer) || view.suspect.has(peer))
  }

  /** How many peers the member lists although they have gone. */
  countListedGone(member: string): number {
    const { alive, suspect, missing } = this.add(member)
    const goneSuspects = [...suspect].filter((peer) => !this.#running.has(peer)).length
    return alive.size - (this.#running.size - missing.size) + goneSuspects
  }

  /** The running peers that the member does not list at all. */
  unlistedBy(member: string): string[] {
    return [...(this.#views.get(member)?.missing ?? [])].filter((peer) => !this.lists(member, peer))
  }

  of(member: string): PeerView[] {
    const view = this.#views.get(member)
    return (['alive', 'suspect'] as const).flatMap((status) =>
      [...(view?.[status] ?? [])].map((peer) => ({ member: peer, identity: null, status })),
    )
  }

  hasDropped(member: string, peer: string): boolean {
    return this.#steady.has(peer) && this.#views.get(member)?.dropped.has(peer) === true
  }

  setRunning(peer: string, isRunning: boolean): void {
    this.#steady.delete(peer)
    include(this.#running, peer, isRunning)
    for (const { alive, missing } of this.#views.values())
      include(missing, peer, isRunning && !alive.has(peer))
  }

  add(member: string): View {
    return getOrInsert(this.#views, member, () => ({
      alive: new Set(),
      suspect: new Set(),
      missing: new Set(this.#running),
      dropped: new Set(),
    }))
  }

  forget(member: string): void {
    this.#views.delete(member)
  }

  take({ agent, peer, state }: Pick<MemberLine, 'agent' | 'peer' | 'state'>): void {
    const { alive, suspect, missing, dropped } = this.add(agent)
    if (state === 'alive' || state === 'suspect') dropped.delete(peer)
    else if (this.#steady.has(peer) && this.lists(agent, peer)) dropped.add(peer)
    include(alive, peer, state === 'alive')
    include(suspect, peer, state === 'suspect')
    include(missing, peer, state !== 'alive' && this.#running.has(peer))
    this.known = Math.max(this.known, alive.size)
  }
}

function include(set: Set<string>, item: string, isIncluded: boolean): void {
  if (isIncluded) set.add(item)
  else set.delete(item)
}
