/** Splits the bytes of a log into entries. The result does not depend on the chunk sizes. */

import { PlainText } from '../../readers/plain-text.ts'
import type { EntrySink, Framer, Framing } from './framing/framer.ts'
import { journal } from './framing/journal.ts'
import { JsonDocuments } from './framing/json-document.ts'
import { table } from './framing/table.ts'
import { withJoinedLines } from './framing/wrapped-lines.ts'
import { yamlDocuments } from './framing/yaml-documents.ts'

const FRAMINGS: readonly Framing[] = [journal, yamlDocuments, table]
/** The framing is chosen from this many characters. */
const HEAD_CHARS = 4096
/** Broken lines are looked for in this many, which is more than most pastes have. */
const PASTE_CHARS = 16_384

export class EntryReader {
  readonly #sink: EntrySink
  readonly #text = new PlainText({ keepsLayout: true })
  #head = ''
  #framer: Framer | undefined

  constructor(sink: EntrySink) {
    this.#sink = sink
  }

  push(chunk: Uint8Array): void {
    this.#take(this.#text.push(chunk), true)
  }

  end(): void {
    this.#take(this.#text.end(), false)
    this.#framer?.end()
  }

  #take(text: string, stream: boolean): void {
    this.#head += text
    if (this.#framer === undefined && stream && this.#head.length < PASTE_CHARS) return
    this.#framer ??= chooseFramer(this.#head.slice(0, PASTE_CHARS), this.#sink)
    this.#framer.push(this.#head)
    this.#head = ''
  }
}

function chooseFramer(head: string, sink: EntrySink): Framer {
  for (const framing of FRAMINGS) {
    const framer = framing(head.slice(0, HEAD_CHARS), sink)
    if (framer !== undefined) return framer
  }
  return withJoinedLines(head, new JsonDocuments(sink))
}
