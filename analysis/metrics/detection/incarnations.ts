/** Follows the incarnations of members through a stream of state changes. */
import type { ViewChange } from '../../records/view-change.ts'

/**
 * Infers incarnations for implementations that do not report them. A member gets a new incarnation whenever an agent that
 * suspected it, or declared it dead, sees it alive again.
 */
export class InferredIncarnations {
  readonly #incarnations = new Map<string, number>()
  /** By member and then by agent, the incarnation at which the agent last reported the member as not alive. */
  readonly #accused = new Map<string, Map<string, number>>()

  /** The reported or inferred incarnation that a change refers to. Changes must arrive in time order. */
  of({ agent, member, status, incarnation }: ViewChange): number {
    if (incarnation !== null) return incarnation
    const current = this.#incarnations.get(member) ?? 0
    const accused = this.#accused.get(member) ?? new Map<string, number>()
    this.#accused.set(member, accused)
    if (status !== 'alive') accused.set(agent, current)
    if (status !== 'alive' || accused.get(agent) !== current) return current
    this.#incarnations.set(member, current + 1)
    return current + 1
  }
}

type IncarnationEntry = { readonly atS: number; readonly incarnation: number }

/** Tracks the highest known incarnation of each member over time, as far back as stale updates may circulate. */
export class IncarnationHistory {
  readonly #spanS: number
  /** For each member, its increasing incarnations, oldest first. */
  readonly #entriesByMember = new Map<string, IncarnationEntry[]>()

  /** `spanS` is how far back queries may reach. */
  constructor(spanS: number) {
    this.#spanS = spanS
  }

  /** Changes must arrive in time order. */
  take({ member, atS, incarnation }: ViewChange): void {
    if (incarnation === null) return
    const entries = this.#entriesByMember.get(member) ?? []
    if (incarnation <= (entries.at(-1)?.incarnation ?? -Infinity)) return
    entries.push({ atS, incarnation })
    this.#entriesByMember.set(member, entries)
    // The incarnation that was the highest at the beginning of the span is still needed.
    while ((entries[1]?.atS ?? Number.POSITIVE_INFINITY) <= atS - this.#spanS) entries.shift()
  }

  hasIncarnations(member: string): boolean {
    return this.#entriesByMember.has(member)
  }

  /** Returns −1 if no incarnation of the member was known before that time. */
  highestBefore(member: string, atS: number): number {
    return this.#entriesByMember.get(member)?.findLast((one) => one.atS < atS)?.incarnation ?? -1
  }
}
