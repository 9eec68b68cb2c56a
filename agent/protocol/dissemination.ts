/**
 * The broadcast queue: membership updates waiting to be piggybacked on messages. The least transmitted update goes
 * first, the newest first among equals, and each is transmitted a limited number of times (SWIM paper, §4.1).
 * An update replaces older ones about the same member, except that suspicions from different reporters are all kept.
 * When the queue is full, the most transmitted update is evicted.
 */
import { LIMITS, type Refusals } from './limits.ts'
import type { Address, MemberUpdate } from './message.ts'
import { supersedes } from './precedence.ts'

type Entry = {
  readonly update: MemberUpdate
  readonly sizeBytes: number
  transmits: number
  live: boolean
  /** The next entry in the stack of entries with the same transmit count. */
  below: Entry | undefined
}

/** A message counts as full once this many updates have failed to fit into its remaining space. */
const OVERSIZED_MAX = 8
/** Sweeping is not worthwhile for fewer dropped entries than this. */
const SWEEP_THRESHOLD = 256

export class Dissemination {
  /**
   * One stack per transmit count, with the newest entry on top. A dropped entry stays in its stack until it is popped,
   * or until dropped entries are the majority and are swept out.
   */
  readonly #stackTops: (Entry | undefined)[] = []
  #stackedCount = 0
  readonly #byMember = new Map<Address, readonly Entry[]>()
  readonly #sizeBytes: (update: MemberUpdate) => number
  readonly #refusals: Refusals
  #size = 0

  constructor(sizeBytes: (update: MemberUpdate) => number, refusals: Refusals) {
    this.#sizeBytes = sizeBytes
    this.#refusals = refusals
  }

  get size(): number {
    return this.#size
  }

  has(member: Address): boolean {
    return this.#byMember.has(member)
  }

  add(update: MemberUpdate): void {
    for (const queued of this.#byMember.get(update.member) ?? []) {
      const isOtherReporter =
        queued.update.status === 'suspect' &&
        update.status === 'suspect' &&
        queued.update.by !== update.by &&
        !supersedes(update, queued.update)
      if (!isOtherReporter) this.#drop(queued)
    }
    if (LIMITS.news <= this.#size) this.#evict()
    const sizeBytes = this.#sizeBytes(update)
    const entry: Entry = { update, sizeBytes, transmits: 0, live: true, below: undefined }
    this.#byMember.set(update.member, this.#byMember.get(update.member)?.concat(entry) ?? [entry])
    this.#size++
    this.#push(entry)
    if (2 * this.#size + SWEEP_THRESHOLD < this.#stackedCount) this.#sweep()
  }

  /** Takes as many updates as fit into `budgetBytes`, and drops those that thereby reach `transmitsMax`. */
  take(budgetBytes: number, transmitsMax: number): MemberUpdate[] {
    let taken: Entry | undefined
    let count = 0
    let remainingBytes = budgetBytes
    let oversizedCount = 0
    for (let transmits = 0; transmits < this.#stackTops.length; transmits++) {
      let skipped: Entry | undefined
      while (oversizedCount < OVERSIZED_MAX) {
        const entry = this.#pop(transmits)
        if (entry === undefined) break
        if (remainingBytes < entry.sizeBytes) {
          entry.below = skipped
          skipped = entry
          oversizedCount++
        } else {
          remainingBytes -= entry.sizeBytes
          count++
          entry.below = taken
          taken = entry
        }
      }
      this.#pushAll(skipped)
    }
    // Allocated at its final length: a growing array takes several times the memory, and every message needs one.
    const updates = new Array<MemberUpdate>(count)
    // The entries are pushed back only after the selection, so that none is taken twice.
    for (let entry = taken; entry !== undefined; entry = entry.below) {
      entry.transmits++
      updates[--count] = entry.update
    }
    this.#pushAll(taken, transmitsMax)
    return updates
  }

  /** Pushes back a chain of popped entries. The chain is in reverse order, so this restores their original order. */
  #pushAll(top: Entry | undefined, transmitsMax = Number.POSITIVE_INFINITY): void {
    for (let entry = top; entry !== undefined;) {
      const { below } = entry
      if (entry.transmits < transmitsMax) this.#push(entry)
      else this.#drop(entry)
      entry = below
    }
  }

  #push(entry: Entry): void {
    while (this.#stackTops.length <= entry.transmits) this.#stackTops.push(undefined)
    entry.below = this.#stackTops[entry.transmits]
    this.#stackTops[entry.transmits] = entry
    this.#stackedCount++
  }

  /** Removes and returns the newest live entry with this transmit count. */
  #pop(transmits: number): Entry | undefined {
    let entry = this.#stackTops[transmits]
    while (entry !== undefined) {
      this.#stackTops[transmits] = entry.below
      this.#stackedCount--
      if (entry.live) return entry
      entry = entry.below
    }
    return undefined
  }

  #sweep(): void {
    for (const transmits of this.#stackTops.keys()) {
      let kept: Entry | undefined
      for (let entry = this.#pop(transmits); entry !== undefined; entry = this.#pop(transmits)) {
        entry.below = kept
        kept = entry
      }
      this.#pushAll(kept)
    }
  }

  #evict(): void {
    for (let transmits = this.#stackTops.length - 1; 0 <= transmits; transmits--) {
      const entry = this.#pop(transmits)
      if (entry === undefined) continue
      this.#drop(entry)
      this.#refusals.count('news')
      return
    }
  }

  #drop(entry: Entry): void {
    entry.live = false
    this.#size--
    const { member } = entry.update
    const entries = this.#byMember.get(member) ?? []
    if (entries.length <= 1) this.#byMember.delete(member)
    else
      this.#byMember.set(
        member,
        entries.filter((other) => other !== entry),
      )
  }
}
