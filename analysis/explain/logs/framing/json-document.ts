/**
 * Finds JSON that is not one entry per line: arrays, pretty-printed objects and batches. It can start on any line.
 * Long lists are parsed in pieces, so a document can have any size.
 */
import { parseJson } from '../../../readers/logs/fields.ts'
import { emitDocument } from './document-entries.ts'
import { ENTRY_CHARS_MAX, type EntrySink, type Framer, KUBERNETES_OBJECT } from './framer.ts'
import { PlainLines } from './lines.ts'

const OBJECT_CHARS_MAX = 2 ** 25
/** A shorter nested list is parsed with its whole document, whose labels may follow it. */
const LIST_CHARS_MAX = 2 ** 22
const DEPTH_MAX = 40
/** A line is classified by this many characters. */
const LOOKAHEAD = 4096
const START =
  /^\s*(?:[[{]\s*$|\[\s*(?:\[\s*)?(?:\{\s*(?:"|$)|")|\{\s*"(?:.*?(?:": ?\[ ?(?:[[{]|"[^"]{0,40}\d:\d\d)|\}\{")|.{4000}))/
const CONTINUATION =
  /^\s*(?:["{}\],]|\[\s*(?:$|[[\]{"]|-?[\d.]+\s*[,\]])|(?:-?[\d.eE+-]+|true|false|null),?\s*$|$)/

/** An open bracket. `itemsEnd` follows the last complete object or list in it. */
type Frame = { readonly closer: string; openAt: number; itemsEnd: number }

export class JsonDocuments implements Framer {
  readonly #sink: EntrySink
  readonly #plainLines: PlainLines
  #line = 1
  /** The current line, unless it is being scanned as JSON. */
  #pendingLine = ''
  #mode: 'undecided' | 'plain' | 'json' | 'discarded' = 'undecided'
  /** The open document, without the list items that were emitted. */
  #text = ''
  #frames: Frame[] = []
  #firstLine = 1
  #isInString = false
  #isEscaped = false
  #lastCharacter = ''

  constructor(sink: EntrySink) {
    this.#plainLines = new PlainLines(sink)
    this.#sink = { ...sink, entry: (text, line) => this.#plainLines.entry(text, line) }
  }

  push(text: string): void {
    let from = 0
    for (let to = text.indexOf('\n'); to >= 0; to = text.indexOf('\n', from)) {
      this.#take(text.slice(from, to))
      this.#endLine()
      from = to + 1
    }
    this.#take(text.slice(from))
  }

  end(): void {
    this.#endLine()
    this.#abandon()
    this.#plainLines.flush()
  }

  #take(piece: string): void {
    if (this.#mode === 'json') this.#scan(piece)
    else if (this.#pendingLine.length <= ENTRY_CHARS_MAX) this.#pendingLine += piece
    if (this.#mode === 'undecided' && this.#pendingLine.length >= LOOKAHEAD) this.#classifyLine()
  }

  #classifyLine(): void {
    const head = this.#pendingLine.slice(0, LOOKAHEAD)
    if (this.#frames.length > 0) {
      const isNextEntry = head.startsWith('{') && !'[,:'.includes(this.#lastCharacter)
      if (isNextEntry || !CONTINUATION.test(head)) this.#abandon()
    }
    this.#mode = this.#frames.length > 0 || START.test(head) ? 'json' : 'plain'
    if (this.#mode === 'plain') return
    this.#scan(this.#pendingLine)
    this.#pendingLine = ''
  }

  #endLine(): void {
    if (this.#mode === 'undecided') this.#classifyLine()
    if (this.#mode === 'plain') this.#plainLines.take(this.#pendingLine, this.#line)
    else if (this.#isInString) this.#abandon()
    else if (this.#frames.length > 0) this.#append('\n')
    this.#line += 1
    this.#pendingLine = ''
    this.#mode = 'undecided'
    this.#isInString = false
    this.#isEscaped = false
  }

  #scan(piece: string): void {
    const frames = this.#frames
    let from = 0
    for (let at = 0; at < piece.length; at++) {
      const character = piece.charAt(at)
      if (this.#isEscaped) this.#isEscaped = false
      else if (character === '"') this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = character === '\\'
      else if (character === '{' || character === '[') {
        if (frames.length === 0) from = at
        if (!this.#open(character, this.#text.length + at - from)) return
      } else if (frames.length > 0 && '}],'.includes(character)) {
        this.#append(piece.slice(from, character === ',' ? at : at + 1))
        from = at + 1
        if (character === ',') this.#endItem()
        else this.#close()
      }
      if (character > ' ') this.#lastCharacter = character
    }
    if (frames.length > 0) this.#append(piece.slice(from))
  }

  #open(bracket: string, openAt: number): boolean {
    const frames = this.#frames
    if (frames.length === 0 || (frames.length === 1 && frames[0]?.closer === ']'))
      this.#firstLine = this.#line
    if (frames.push({ closer: bracket === '{' ? '}' : ']', openAt, itemsEnd: 0 }) <= DEPTH_MAX)
      return true
    this.#sink.skip('malformed')
    this.#reset()
    this.#mode = 'discarded'
    return false
  }

  #close(): void {
    this.#frames.pop()
    const parent = this.#frames.at(-1)
    if (parent !== undefined) parent.itemsEnd = this.#text.length
    else if (this.#emit(this.#text)) this.#reset()
    else this.#readAsPlainLines(this.#text)
  }

  /** Emits the items of the innermost list if it is long, and keeps the JSON text that precedes them. */
  #endItem(): void {
    const frames = this.#frames
    const { closer, openAt } = frames.at(-1) as Frame
    const text = this.#text
    if (closer === '}' || (frames.length > 1 && text.length - openAt < LIST_CHARS_MAX)) {
      this.#append(',')
      return
    }
    if (!this.#emit(text + closersOf(frames))) this.#sink.skip('malformed')
    this.#text = ''
    for (const [depth, frame] of frames.entries()) {
      const kept = frame.closer === ']' ? '[' : text.slice(frame.openAt, frames[depth + 1]?.openAt)
      frame.openAt = this.#text.length
      frame.itemsEnd = 0
      this.#text += kept
    }
  }

  /** Keeps the complete items of a document that breaks off. */
  #abandon(): void {
    const frames = this.#frames
    if (frames.length === 0) return
    const depth = frames.findLastIndex(
      (frame, at) =>
        frame.closer === ']' &&
        frame.itemsEnd > 0 &&
        frames.slice(0, at).every((outer) => outer.closer === '}' || outer.itemsEnd === 0),
    )
    const end = frames[depth]?.itemsEnd ?? 0
    const isKept =
      end > 0 && this.#emit(this.#text.slice(0, end) + closersOf(frames.slice(0, depth + 1)))
    this.#readAsPlainLines(this.#text.slice(isKept ? end : 0))
  }

  /** The text is not JSON after all, so its lines are read as lines. */
  #readAsPlainLines(text: string): void {
    if (this.#text.length > OBJECT_CHARS_MAX) this.#sink.skip('too-long')
    else {
      if (this.#text.includes('":')) this.#sink.skip('malformed')
      const lines = KUBERNETES_OBJECT.test(this.#text) ? [] : text.split('\n')
      for (const [at, line] of lines.entries()) this.#plainLines.take(line, this.#firstLine + at)
    }
    this.#reset()
  }

  /** False if the text is not valid. */
  #emit(text: string): boolean {
    if (text.length > OBJECT_CHARS_MAX) {
      this.#sink.skip('too-long')
      return true
    }
    const value = parseJson(text)
    if (value !== undefined) emitDocument(value, this.#firstLine, this.#sink)
    return value !== undefined
  }

  #append(text: string): void {
    if (this.#text.length <= OBJECT_CHARS_MAX) this.#text += text
  }

  #reset(): void {
    this.#text = ''
    this.#frames.length = 0
  }
}

function closersOf(frames: readonly Frame[]): string {
  return frames.reduce((closers, { closer }) => closer + closers, '')
}
