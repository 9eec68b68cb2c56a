/** Counts the warnings and errors that no message table understood, in bounded memory. */

import { copy } from '../../readers/logs/memoized.ts'
import { quotable } from '../../readers/logs/redact.ts'
import type { UnreadLines } from '../model/coverage.ts'

type Entry = { -readonly [Key in keyof UnreadLines]: UnreadLines[Key] }

/**
 * Up to this many entries the counts are exact, and independent of the order of the lines. Beyond it the rarest entries
 * are forgotten, so that a frequent message survives among millions of distinct ones.
 */
const ENTRIES_MAX = 8000
/** Applies to fatal errors, to gossip warnings and to the rest separately, so that no class displaces another. */
const ENTRIES_KEPT = 2000

export class UnreadTable {
  #entries = new Map<string, Entry>()

  /** The example's text is not redacted yet. */
  add(lines: UnreadLines): void {
    const { shape, writer, example, isGossip, fatalAtS } = lines
    const key = `${example.source}\0${writer}\0${isGossip}${fatalAtS === undefined}${shape}`
    const entry = this.#entries.get(key)
    if (entry === undefined) {
      if (this.#entries.size >= ENTRIES_MAX) this.#forgetRarest()
      const text = copy(example.text)
      this.#entries.set(copy(key), { ...lines, shape: copy(shape), example: { ...example, text } })
      return
    }
    entry.count += lines.count
    if (fatalAtS !== undefined) entry.fatalAtS = Math.max(fatalAtS, entry.fatalAtS ?? fatalAtS)
    // The alphabetically first line is the example, because that choice does not depend on the order of the log.
    if (example.text < entry.example.text) entry.example = { ...example, text: copy(example.text) }
  }

  /** The redacted entries by source, most frequent first. */
  bySource(): Map<string, UnreadLines[]> {
    const entries = Array.from(this.#entries.values(), (entry) => ({
      ...entry,
      example: { ...entry.example, text: quotable(entry.example.text) },
    }))
    return Map.groupBy(
      entries.sort((a, b) => b.count - a.count),
      ({ example }) => example.source,
    )
  }

  #forgetRarest(): void {
    // Of equally rare entries the newest are kept, because they have had the least time to repeat.
    const ranked = [...this.#entries].reverse().sort(([, a], [, b]) => b.count - a.count)
    const classes = Map.groupBy(ranked, ([, one]) => one.fatalAtS === undefined && +one.isGossip)
    const kept = [...classes.values()].flatMap((entries) => entries.slice(0, ENTRIES_KEPT))
    this.#entries = new Map(kept.reverse())
  }
}
