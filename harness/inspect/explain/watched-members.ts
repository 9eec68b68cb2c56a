/** What is seen of members that are watched, as numbers: for whoever shows or exports them. */
import { networkInterfaces } from 'node:os'
import type { Side, Standing } from '../../../agent/telemetry/watch-metrics.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'

/** Nobody has so many members; whoever sends names of his own must not fill the memory. */
const MEMBERS_MAX = 100_000

export class WatchedMembers {
  readonly #states = new Map<string, string>()
  readonly #ownHosts: ReadonlySet<string>

  constructor(ownHosts: readonly string[] = hostsOfThisMachine()) {
    this.#ownHosts = new Set(ownHosts)
  }

  /** Somebody was heard of. */
  meet(member: string): void {
    if (!this.#states.has(member)) this.#set(member, 'alive')
  }

  /** Returns whether that is new: everybody repeats a death, and each in its own name. */
  take({ agent, member, status }: ViewChange): boolean {
    this.meet(agent)
    const before = this.#states.get(member)
    this.#set(member, status)
    return before !== status
  }

  get byState(): Standing['byState'] {
    const counts: Record<string, number> = { alive: 0, suspect: 0, dead: 0, left: 0 }
    for (const state of this.#states.values()) counts[state] = (counts[state] ?? 0) + 1
    return counts
  }

  /** Of what one member does to another. */
  sideOf(doer: string, other: string): Side {
    if (this.#isOwn(doer)) return 'made'
    return this.#isOwn(other) ? 'got' : 'elsewhere'
  }

  #isOwn(member: string): boolean {
    return this.#ownHosts.has(member.slice(0, member.lastIndexOf(':')).replace(/^\[|\]$/g, ''))
  }

  #set(member: string, state: string): void {
    if (this.#states.size < MEMBERS_MAX || this.#states.has(member)) this.#states.set(member, state)
  }
}

function hostsOfThisMachine(): string[] {
  return Object.values(networkInterfaces()).flatMap((all) =>
    (all ?? []).map(({ address }) => address),
  )
}
