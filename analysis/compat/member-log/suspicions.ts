/**
 * Whom the member of a log suspects. memberlist writes the same line for every ping without an answer, also while it
 * suspects that member already, and never that a suspicion ended well. That shows when no death comes of it in time.
 */

/** A ping that was sent before a member was declared dead may still go without an answer: longest where all is slow. */
const UNDER_WAY_S = 40
/** More lines in that time say nothing new. */
const LINES_MAX = 100
/** More than any cluster has. */
const MEMBERS_MAX = 100_000

/** What memberlist gives ten members before a death, if nobody confirms a suspicion. */
const LONGEST_S = { local: 24, wide: 180 }
/** As many as one may expect where a log does not tell. */
const MEMBERS = 1000

/** How long a suspicion may last among so many members, with settings for a local network or for a wide one. */
export function longestSuspicionS(members: number, isWide: boolean): number {
  const growth = Math.max(1, Math.log10(members === 0 ? MEMBERS : members))
  return growth * LONGEST_S[isWide ? 'wide' : 'local'] + 1
}

/** When lines of it came that nothing has come of yet. */
type Suspicion = { readonly linesS: number[]; readonly longestS: number }

export class Suspicions {
  readonly #open = new Map<string, Suspicion>()
  /** When it was declared dead, or left. */
  readonly #goneS = new Map<string, number>()
  readonly #outlived: (member: string, atS: number) => void

  /** `outlived`: a member must have been seen alive between two lines, at about that time. */
  constructor(outlived: (member: string, atS: number) => void) {
    this.#outlived = outlived
  }

  /** Another line; false where it says nothing new. */
  suspect(member: string, atS: number, longestS: number): boolean {
    if (this.isGone(member, atS)) return false
    this.#pass(member, atS)
    const open = this.#open.get(member)
    if (open !== undefined) {
      if (open.linesS.length < LINES_MAX) open.linesS.push(atS)
    } else if (this.#open.size < MEMBERS_MAX) this.#open.set(member, { linesS: [atS], longestS })
    return true
  }

  isSuspect(member: string, atS: number): boolean {
    this.#pass(member, atS)
    return this.#open.has(member)
  }

  /** Whether the log has just said so. */
  isGone(member: string, atS: number): boolean {
    return atS - (this.#goneS.get(member) ?? Number.NEGATIVE_INFINITY) <= UNDER_WAY_S
  }

  /** The log says what became of it. */
  end(member: string, atS: number, isGone: boolean): void {
    this.#pass(member, atS)
    this.#open.delete(member)
    if (!isGone) this.#goneS.delete(member)
    else if (this.#goneS.size < MEMBERS_MAX) this.#goneS.set(member, atS)
  }

  /** The log ends. */
  close(atS: number): void {
    for (const member of this.#open.keys()) this.#pass(member, atS)
  }

  #pass(member: string, nowS: number): void {
    const { linesS, longestS } = this.#open.get(member) ?? { linesS: [], longestS: 0 }
    while (linesS.length > 0) {
      const [fromS = 0, nextS = nowS] = linesS
      if (nowS - fromS <= longestS) return
      this.#outlived(member, Math.min((fromS + nextS) / 2, fromS + longestS))
      linesS.shift()
    }
    this.#open.delete(member)
  }
}
