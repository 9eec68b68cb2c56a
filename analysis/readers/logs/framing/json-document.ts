/**
 * JSON that is not one entry per line: arrays, pretty-printed objects and the query responses of log stores.
 * A top-level array is streamed; each object in it is parsed whole.
 */
import { isMessageField, isObject, parseJson } from '../fields.ts'
import type { EntrySink, Framer } from './framer.ts'

const OBJECT_CHARS_MAX = 2 ** 25
const DEPTH_MAX = 8
/** A shell prompt, a comment or a code fence can come first. */
const START =
  /^(?:[$#`/-].*\n){0,3}\s*(?:\[\s*\{|\{ *\n|\{.*"(?:result|results|streams|hits|events|logEvents|entries|data|logs)": ?\[ ?\{)/

export function jsonDocument(head: string, sink: EntrySink): Framer | undefined {
  return START.test(head) ? new ObjectScanner(sink) : undefined
}

class ObjectScanner implements Framer {
  readonly #sink: EntrySink
  /** The current object or, between objects, the current line. */
  #text = ''
  #depth = 0
  #isInString = false
  #isEscaped = false
  #line = 1
  #firstLine = 1

  constructor(sink: EntrySink) {
    this.#sink = sink
  }

  push(text: string): void {
    let from = 0
    const cut = (to: number): void => {
      this.#append(text.slice(from, to))
      from = to
      this.end()
    }
    for (let at = 0; at < text.length; at++) {
      const character = text[at]
      if (character === '\n') {
        this.#line += 1
        this.#isInString = false
        if (this.#depth === 0) cut(at + 1)
      } else if (this.#isEscaped) this.#isEscaped = false
      else if (character === '"') this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = character === '\\'
      else if (character === '{' && this.#depth++ === 0) cut(at)
      else if (character === '}' && this.#depth > 0 && --this.#depth === 0) cut(at + 1)
    }
    this.#append(text.slice(from))
  }

  end(): void {
    const text = this.#text
    if (text.length > OBJECT_CHARS_MAX) this.#sink.skip('too-long')
    else if (text.startsWith('{')) {
      const value = parseJson(text)
      if (value === undefined) this.#sink.skip('malformed')
      for (const entry of entriesIn(value, 0)) this.#emit(entry)
    } else if (/\w/.test(text)) this.#sink.entry(text, this.#firstLine)
    this.#text = ''
    this.#firstLine = this.#line
  }

  #append(text: string): void {
    if (this.#text.length <= OBJECT_CHARS_MAX) this.#text += text
  }

  #emit(entry: unknown): void {
    if (isDeeperThan(entry, 4 * DEPTH_MAX)) this.#sink.skip('malformed')
    else this.#sink.entry(JSON.stringify(entry), this.#firstLine)
  }
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((child) => isDeeperThan(child, levels - 1))
}

/** An object is an entry unless it has no message and contains lists of objects. */
function entriesIn(value: unknown, depth: number): unknown[] {
  if (!isObject(value)) return []
  const listed = listedEntries(value, depth)
  return listed.length > 0 ? listed : [value]
}

function listedEntries(value: unknown, depth: number): unknown[] {
  if (depth > DEPTH_MAX) return []
  if (Array.isArray(value)) return value.flatMap((item) => entriesIn(item, depth + 1))
  if (!isObject(value) || Object.keys(value).some(isMessageField)) return []
  const { stream: labels, values } = value
  // Loki's query API.
  if (isObject(labels) && Array.isArray(values)) {
    return values.filter(Array.isArray).map(([timestamp, line]) => ({ labels, timestamp, line }))
  }
  return Object.values(value).flatMap((child) => listedEntries(child, depth + 1))
}
