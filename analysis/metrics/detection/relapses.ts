/**
 * Notices the deaths that cannot be judged. Without incarnations, a death soon after a member's restart may be a stale
 * update about its previous life, so it is no false positive. But if the reporter had already seen the member alive again,
 * it may just as well be a false one, and the run must not claim that there was none.
 */
import type { ViewChange } from '../../records/view-change.ts'
import type { Outage } from './outages.ts'

export type Relapse = Pick<ViewChange, 'agent' | 'member'> & { readonly afterRestartS: number }

export class Relapses {
  readonly #graceS: number
  /** By agent and member, when the agent last reported a restarted member as alive. */
  readonly #aliveAtS = new Map<string, number>()
  #found: { readonly first: Relapse; count: number } | undefined

  /** `graceS` is how long stale updates may circulate. A later death is an ordinary false positive. */
  constructor(graceS: number) {
    this.#graceS = graceS
  }

  /** Undefined if there was none. */
  get found(): { readonly first: Relapse; readonly count: number } | undefined {
    return this.#found
  }

  /** Changes must arrive in time order. `outages` are those of the change's member. */
  take({ agent, member, status, atS }: ViewChange, outages: readonly Outage[]): void {
    // A member that replaces another at its address reports the death of its predecessor.
    if (agent === member) return
    const recent = outages.filter(({ fromS, toS }) => fromS <= atS && atS < toS + this.#graceS)
    // After a pause or a partition, a death can overtake its refutation.
    if (recent.length === 0 || !recent.every((outage) => hasRestarted(outage, atS))) return
    const restartedAtS = Math.max(...recent.map(({ toS }) => toS))
    const pair = `${agent} ${member}`
    if (status === 'alive') this.#aliveAtS.set(pair, atS)
    if (status !== 'dead' || (this.#aliveAtS.get(pair) ?? -Infinity) < restartedAtS) return
    this.#aliveAtS.delete(pair)
    this.#found ??= { first: { agent, member, afterRestartS: atS - restartedAtS }, count: 0 }
    this.#found.count += 1
  }
}

function hasRestarted({ kind, fromS, toS }: Outage, atS: number): boolean {
  return (kind === 'crash' || kind === 'leave') && Number.isFinite(fromS) && toS <= atS
}
