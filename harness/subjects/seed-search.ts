/**
 * Finds the seed that the first member of a quoted command accepts. Some programs must be their own seed, some must have none,
 * and some need another member's address. What has worked is kept in the user's cache, by folder and command, for later commands.
 */
import { CommandNote } from './command-note.ts'

/** What the first member gets as its seed. `peer` is the second member, which has not started yet. */
export type FirstSeed = 'itself' | 'none' | 'peer'

/** How the first member failed to start. `exit` describes its end, and is not kept for later commands. */
export type Refusal = { readonly kind: 'exited' | 'waited'; readonly exit?: string }

export const SEED_WORDS: Readonly<Record<FirstSeed, string>> = {
  itself: 'as its own seed',
  none: 'without a seed',
  peer: 'with the second member as its seed',
}

const KEPT_TEXT = /^(exited|waited) (itself|none|peer)$/

export class SeedSearch {
  /** What the command's placeholders give the first member. Undefined if it has none for a seed. */
  readonly typed: 'itself' | 'none' | undefined
  /** Set while the first member gets another seed than `typed`. */
  changed: FirstSeed | undefined
  /** What happened with the command as it was typed. */
  refusal: Refusal | undefined
  /** `changed` and `refusal` come from an earlier command. */
  isRecalled = false
  /** No other seed is tried, so that the sides of a comparison start alike. */
  isSettled = false
  /** Undefined until the search begins. */
  #untried: FirstSeed[] | undefined
  readonly #note: CommandNote

  constructor(command: string) {
    if (/\{seed(?:Port)?s\}/.test(command)) this.typed = 'none'
    else if (/\{seed(?:Host|Port)?\}/.test(command)) this.typed = 'itself'
    this.#note = new CommandNote('first-seeds', command)
    const [, kind, seed] = KEPT_TEXT.exec(this.#note.text) ?? []
    if (kind === undefined) return
    this.changed = seed as FirstSeed
    this.refusal = { kind: kind as Refusal['kind'] }
    this.isRecalled = true
  }

  /**
   * Whether a first member that waits should be given up for the next attempt. A program may just be slow to start, so the
   * last attempt gets the usual patience. Without a seed, it is given up only to show that the seed was not the cause of a wait.
   */
  get mayGiveUpWait(): boolean {
    if (this.isRecalled || this.#isOver) return false
    return (this.changed ?? this.typed) !== 'none' || this.refusal?.kind === 'waited'
  }

  get #isOver(): boolean {
    if (this.isSettled || this.typed === undefined) return true
    return this.#untried !== undefined && this.changed === undefined
  }

  /**
   * Moves on to the next seed, and returns the note for that attempt. After the last seed, one more attempt records the failure
   * of the command as it was typed. Undefined after that.
   */
  next(refusal: Refusal): string | undefined {
    if (this.isRecalled) {
      this.ignoreRecalled()
      return 'The first member no longer starts with the seed that worked before. Trying the command as typed.'
    }
    if (this.#isOver) return undefined
    const isFirst = this.#untried === undefined
    const opposite = this.typed === 'itself' ? 'none' : 'itself'
    // A member that waits for its seed would also wait for a peer that has not started.
    this.#untried ??= refusal.kind === 'waited' ? [opposite] : [opposite, 'peer']
    this.refusal ??= refusal
    this.changed = this.#untried.shift()
    const cause = refusal.kind === 'waited' ? 'waits, and has not bound its port' : 'exited'
    const outcome = isFirst ? `The first member ${cause}.` : 'That did not help.'
    return this.changed ? `${outcome} Trying it ${SEED_WORDS[this.changed]}.` : outcome
  }

  /** Goes back to the command as it was typed. */
  ignoreRecalled(): void {
    if (!this.isRecalled) return
    this.isRecalled = false
    this.changed = undefined
    this.refusal = undefined
  }

  /** Ends the search, with the seed that `other` has now. */
  settleLike(other: SeedSearch): void {
    this.changed = other.changed
    this.refusal = other.refusal
    this.isRecalled = other.isRecalled
    this.isSettled = true
  }

  /** Call it when a cluster has started. */
  async keep(): Promise<void> {
    await this.#note.keep(this.changed === undefined ? '' : `${this.refusal?.kind} ${this.changed}`)
  }
}
