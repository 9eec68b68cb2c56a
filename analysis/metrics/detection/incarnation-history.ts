/** The highest incarnation of each member that anybody had heard of at a time, as far back as old news may travel. */
import type { ViewChange } from '../../records/view-change.ts'

type Heard = { readonly atS: number; readonly incarnation: number }

export class IncarnationHistory {
  readonly #spanS: number
  /** Of each member, oldest first, each higher than the one before. */
  readonly #heard = new Map<string, Heard[]>()

  /** `spanS`: how far back it may be asked. */
  constructor(spanS: number) {
    this.#spanS = spanS
  }

  /** In the order of times. */
  take({ member, atS, incarnation }: ViewChange): void {
    if (incarnation === null) return
    const heard = this.#heard.get(member)
    if (heard === undefined) {
      this.#heard.set(member, [{ atS, incarnation }])
      return
    }
    if (incarnation <= (heard.at(-1)?.incarnation ?? -1)) return
    heard.push({ atS, incarnation })
    // The one that was the highest at the beginning of the span is still needed.
    while ((heard[1]?.atS ?? Number.POSITIVE_INFINITY) <= atS - this.#spanS) heard.shift()
  }

  isTold(member: string): boolean {
    return this.#heard.has(member)
  }

  /** −1 when nobody had heard of the member. */
  highestBefore(member: string, atS: number): number {
    return this.#heard.get(member)?.findLast((one) => one.atS < atS)?.incarnation ?? -1
  }
}
