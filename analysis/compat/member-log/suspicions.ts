/**
 * Tracks the members that a log's writer suspects. memberlist logs the same line for every unanswered ping, even if it
 * already suspects the target, and never logs that a suspicion was refuted. A refutation is inferred if the member is
 * not declared dead within the longest suspicion timeout.
 */

/** A ping sent before its target was declared dead can still time out this much later, with the slowest settings. */
const IN_FLIGHT_S = 40
/** Further lines within one suspicion add no information. */
const LINES_MAX = 100
/** Bounds memory use. No real cluster has this many members. */
const MEMBERS_MAX = 100_000

/** memberlist's timeout for an unconfirmed suspicion in a cluster of ten, with LAN and WAN settings. */
const LONGEST_S = { local: 24, wide: 180 }
/** The cluster size that is assumed if the log does not show it. */
const ASSUMED_MEMBERS = 1000

/** The longest that a suspicion can last in a cluster of this size, with WAN settings if `isWide` and LAN otherwise. */
export function longestSuspicionS(members: number, isWide: boolean): number {
  const sizeFactor = Math.max(1, Math.log10(members === 0 ? ASSUMED_MEMBERS : members))
  return sizeFactor * LONGEST_S[isWide ? 'wide' : 'local'] + 1
}

/** `linesS` holds the times of the log lines about this suspicion that are still unresolved. */
type Suspicion = { readonly linesS: number[]; readonly longestS: number }

export class Suspicions {
  readonly #open = new Map<string, Suspicion>()
  /** When each member was declared dead or left. */
  readonly #goneS = new Map<string, number>()
  readonly #onRefuted: (member: string, atS: number) => void

  /** `onRefuted` is called when a member must have been seen alive between two lines, with an estimate of the time. */
  constructor(onRefuted: (member: string, atS: number) => void) {
    this.#onRefuted = onRefuted
  }

  /** Records a line about an unanswered ping. Returns false if the member is already gone. */
  suspect(member: string, atS: number, longestS: number): boolean {
    if (this.isGone(member, atS)) return false
    this.#expire(member, atS)
    const suspicion = this.#open.get(member)
    if (suspicion !== undefined) {
      if (suspicion.linesS.length < LINES_MAX) suspicion.linesS.push(atS)
    } else if (this.#open.size < MEMBERS_MAX) this.#open.set(member, { linesS: [atS], longestS })
    return true
  }

  isSuspect(member: string, atS: number): boolean {
    this.#expire(member, atS)
    return this.#open.has(member)
  }

  /** Whether the log recently reported the member as dead or left. */
  isGone(member: string, atS: number): boolean {
    return atS - (this.#goneS.get(member) ?? Number.NEGATIVE_INFINITY) <= IN_FLIGHT_S
  }

  /** Ends a suspicion because the log states the member's new status. */
  end(member: string, atS: number, isGone: boolean): void {
    this.#expire(member, atS)
    this.#open.delete(member)
    if (!isGone) this.#goneS.delete(member)
    else if (this.#goneS.size < MEMBERS_MAX) this.#goneS.set(member, atS)
  }

  /** Resolves the suspicions that have timed out by the end of the log. */
  close(atS: number): void {
    for (const member of this.#open.keys()) this.#expire(member, atS)
  }

  #expire(member: string, nowS: number): void {
    const { linesS, longestS } = this.#open.get(member) ?? { linesS: [], longestS: 0 }
    while (linesS.length > 0) {
      const [fromS = 0, nextS = nowS] = linesS
      if (nowS - fromS <= longestS) return
      this.#onRefuted(member, Math.min((fromS + nextS) / 2, fromS + longestS))
      linesS.shift()
    }
    this.#open.delete(member)
  }
}
