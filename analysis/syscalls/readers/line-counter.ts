/** Counts the lines of a capture by kind, and keeps the first few unrecognized ones. */
import type { LineCounts, ParseOutcome } from './syscall.ts'

export const UNRECOGNIZED_SHOWN = 10
const SHOWN_CHARS = 200

export type LineKind = Exclude<keyof LineCounts, 'lines'>

export const NO_LINES = {
  lines: 0,
  calls: 0,
  signals: 0,
  exits: 0,
  notices: 0,
  continuations: 0,
  unrecognized: 0,
}

export class LineCounter {
  readonly #counts = { ...NO_LINES }
  readonly #unrecognized: { line: number; text: string }[] = []

  count(kind: LineKind, text: string): void {
    this.#counts.lines += 1
    this.#counts[kind] += 1
    if (kind !== 'unrecognized' || this.#unrecognized.length >= UNRECOGNIZED_SHOWN) return
    this.#unrecognized.push({ line: this.#counts.lines, text: text.slice(0, SHOWN_CHARS) })
  }

  outcome(): Pick<ParseOutcome, 'counts' | 'unrecognized'> {
    return { counts: { ...this.#counts }, unrecognized: this.#unrecognized }
  }
}
