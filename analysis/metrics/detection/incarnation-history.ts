/** Tracks the highest known incarnation of each member over time, as far back as stale updates may circulate. */
import type { ViewChange } from '../../records/view-change.ts'

type IncarnationEntry = { readonly atS: number; readonly incarnation: number }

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
    const entries = this.#entriesByMember.get(member)
    if (entries === undefined) {
      this.#entriesByMember.set(member, [{ atS, incarnation }])
      return
    }
    if (incarnation <= (entries.at(-1)?.incarnation ?? -1)) return
    entries.push({ atS, incarnation })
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
