/** Tracks the highest known incarnation of each member over time, as far back as stale updates may circulate. */
import type { ViewChange } from '../../records/view-change.ts'

type Sighting = { readonly atS: number; readonly incarnation: number }

export class IncarnationHistory {
  readonly #spanS: number
  /** For each member, its increasing incarnations, oldest first. */
  readonly #sightings = new Map<string, Sighting[]>()

  /** `spanS` is how far back queries may reach. */
  constructor(spanS: number) {
    this.#spanS = spanS
  }

  /** Changes must arrive in time order. */
  take({ member, atS, incarnation }: ViewChange): void {
    if (incarnation === null) return
    const sightings = this.#sightings.get(member)
    if (sightings === undefined) {
      this.#sightings.set(member, [{ atS, incarnation }])
      return
    }
    if (incarnation <= (sightings.at(-1)?.incarnation ?? -1)) return
    sightings.push({ atS, incarnation })
    // The one that was the highest at the beginning of the span is still needed.
    while ((sightings[1]?.atS ?? Number.POSITIVE_INFINITY) <= atS - this.#spanS) sightings.shift()
  }

  hasIncarnations(member: string): boolean {
    return this.#sightings.has(member)
  }

  /** Returns −1 if no incarnation of the member was known before that time. */
  highestBefore(member: string, atS: number): number {
    return this.#sightings.get(member)?.findLast((one) => one.atS < atS)?.incarnation ?? -1
  }
}
