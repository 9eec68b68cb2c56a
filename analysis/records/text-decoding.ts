/** Decodes UTF-8, or UTF-16 with a byte order mark (BOM), to text with LF line ends. Invalid bytes become U+FFFD. */
import { getBOMEncoding, legacyHookDecode, TextDecoder } from '@exodus/bytes/encoding-lite.js'

export type DecodingOptions = {
  /** Leave CR and CRLF unchanged, for formats in which they can be data (quoted CSV fields). */
  readonly keepLineEnds?: boolean
}

/** A search for one character is many times faster than the pattern. */
function withLineFeeds(text: string): string {
  return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text
}

export function decodeText(bytes: Uint8Array, { keepLineEnds }: DecodingOptions = {}): string {
  const text = legacyHookDecode(bytes)
  return keepLineEnds ? text : withLineFeeds(text)
}

/** For a reader of units. Excel saves `µs` in Windows-1252, whose `µ` is invalid UTF-8, and would leave the unit `s`. */
export function withMicroSigns(text: string): string {
  return text.replace(/\ufffd(?=s(?:ecs?|econds?)?(?!\p{L}))/giu, 'µ')
}

/** The result does not depend on how the input is split into chunks. The caller may reuse its buffer. */
export class StreamingTextDecoder {
  #decoder: InstanceType<typeof TextDecoder> | undefined
  /** A first byte that came alone, and may be half of a BOM. */
  #start: number[] = []
  #isAfterCr = false

  push(chunk: Uint8Array): string {
    const bytes = this.#start.length > 0 ? Uint8Array.from([...this.#start, ...chunk]) : chunk
    this.#start = this.#decoder === undefined && bytes.length < 2 ? [...bytes] : []
    if (bytes.length === this.#start.length) return ''
    this.#decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8')
    const text = this.#decoder.decode(bytes, { stream: true })
    const from = this.#isAfterCr && text.startsWith('\n') ? 1 : 0
    if (text !== '') this.#isAfterCr = text.endsWith('\r')
    return withLineFeeds(text.slice(from))
  }

  end(): string {
    return this.#decoder?.decode() ?? decodeText(Uint8Array.from(this.#start))
  }
}

export async function* decodeChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new StreamingTextDecoder()
  for await (const chunk of chunks) yield decoder.push(chunk)
  yield decoder.end()
}
