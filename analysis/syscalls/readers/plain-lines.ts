/** Decodes byte chunks of any size into lines of text, without terminal colour codes. */

import { Uncoloured } from '../../readers/uncoloured.ts'
import { TextNormalizer } from '../../records/text-decoding.ts'
import { TextLines } from '../../records/text-lines.ts'

export class PlainLines {
  readonly #normalizer = new TextNormalizer()
  readonly #colours = new Uncoloured()
  readonly #decoder = new TextDecoder()
  readonly #lines = new TextLines()

  /** The lines that end in this piece. */
  push(piece: Uint8Array): string[] {
    const bytes = this.#colours.read(this.#normalizer.push(piece))
    return this.#lines.push(this.#decoder.decode(bytes, { stream: true }))
  }

  /** The last line, if no line break ends it. */
  end(): string[] {
    const bytes = this.#colours.read(this.#normalizer.end())
    return [...this.#lines.push(this.#decoder.decode(bytes)), ...this.#lines.end()]
  }
}
