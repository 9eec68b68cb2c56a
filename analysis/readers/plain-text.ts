/** Turns a tool's output into the text that the tool printed: decoded, without colours, and without the damage of pasting. */
import stripAnsi from 'strip-ansi'
import { StreamingTextDecoder } from '../records/text-decoding.ts'
import { PASTE_HEAD_CHARS, type PasteOptions, repairFor } from './pasted-text.ts'

/** A longer line, such as a whole JSON profile, is passed on in pieces. */
const PIECE_CHARS = 2 ** 20

/** Passes on whole lines, so that the result does not depend on the chunk sizes. */
export class PlainText {
  readonly #decoder = new StreamingTextDecoder()
  readonly #options: PasteOptions
  #repair: ((text: string) => string) | undefined
  #pending = ''

  constructor(options: PasteOptions = {}) {
    this.#options = options
  }

  push(chunk: Uint8Array): string {
    const added = this.#decoder.push(chunk)
    this.#pending += added
    const { length } = this.#pending
    if (this.#repair === undefined && length < PASTE_HEAD_CHARS) return ''
    // Searching a long line again for each of its chunks would take quadratic time.
    if (length <= PIECE_CHARS && !added.includes('\n')) return ''
    const lineStart = this.#pending.lastIndexOf('\n') + 1
    return this.#take(length - lineStart > PIECE_CHARS ? length : lineStart)
  }

  end(): string {
    this.#pending += this.#decoder.end()
    return this.#take(this.#pending.length)
  }

  #take(length: number): string {
    this.#repair ??= repairFor(stripAnsi(this.#pending.slice(0, PASTE_HEAD_CHARS)), this.#options)
    const text = this.#pending.slice(0, length)
    this.#pending = this.#pending.slice(length)
    return this.#repair(stripAnsi(text))
  }
}
