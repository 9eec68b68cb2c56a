/**
 * Decodes text as editors and shells save it: UTF-8 or UTF-16 in either byte order, with or without a byte order
 * mark (BOM), with LF, CRLF or CR line ends. The result does not depend on how the input is split into chunks.
 */

type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

export type DecodingOptions = {
  /** Leave CR and CRLF unchanged, for formats in which they can be data (quoted CSV fields). */
  readonly keepLineEnds?: boolean
}

/** The encoding is detected from this many bytes; there is no output before they arrive or the input ends. */
const HEAD_BYTES = 64
const CR = 0x0d
const LF = 0x0a
const UTF8_BOM = [0xef, 0xbb, 0xbf] as const
const EMPTY: Uint8Array = new Uint8Array(0)
const ENCODER = new TextEncoder()

/** Without a BOM, UTF-16 is recognised by its ASCII characters, in which every other byte is zero. */
function detectEncoding(head: Uint8Array): TextEncoding {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le'
  if (head[0] === 0xfe && head[1] === 0xff) return 'utf-16be'
  const units = Math.min(head.length, HEAD_BYTES) >> 1
  let littleEndian = 0
  let bigEndian = 0
  for (let at = 0; at < 2 * units; at += 2) {
    if (head[at] !== 0 && head[at + 1] === 0) littleEndian += 1
    if (head[at] === 0 && head[at + 1] !== 0) bigEndian += 1
  }
  if (littleEndian > units / 2) return 'utf-16le'
  return bigEndian > units / 2 ? 'utf-16be' : 'utf-8'
}

/**
 * Converts chunks to UTF-8 with LF line ends and no BOM, for parsers that work on bytes. A clean chunk is returned
 * without copying. Chunks are neither modified nor retained, so the caller may reuse its buffer.
 */
export class TextNormalizer {
  readonly #keepLineEnds: boolean
  /** Undefined once the encoding is known. */
  #head: Uint8Array | undefined = EMPTY
  #utf16: InstanceType<typeof TextDecoder> | undefined
  #isAfterCr = false

  constructor({ keepLineEnds = false }: DecodingOptions = {}) {
    this.#keepLineEnds = keepLineEnds
  }

  push(chunk: Uint8Array): Uint8Array {
    if (this.#head === undefined) return this.#convert(chunk, true)
    const isWholeHead = this.#head.length === 0 && chunk.length >= HEAD_BYTES
    const head = isWholeHead ? chunk : concatenate(this.#head, chunk)
    if (head.length >= HEAD_BYTES) return this.#convert(this.#start(head), true)
    this.#head = head
    return EMPTY
  }

  end(): Uint8Array {
    return this.#convert(this.#head === undefined ? EMPTY : this.#start(this.#head), false)
  }

  #start(head: Uint8Array): Uint8Array {
    this.#head = undefined
    const encoding = detectEncoding(head)
    // TextDecoder drops a UTF-16 BOM itself.
    if (encoding !== 'utf-8') this.#utf16 = new TextDecoder(encoding)
    return UTF8_BOM.every((byte, at) => head[at] === byte) ? head.subarray(UTF8_BOM.length) : head
  }

  #convert(chunk: Uint8Array, stream: boolean): Uint8Array {
    const bytes = this.#utf16 ? ENCODER.encode(this.#utf16.decode(chunk, { stream })) : chunk
    return this.#keepLineEnds || bytes.length === 0 ? bytes : this.#withLfLineEnds(bytes)
  }

  #withLfLineEnds(bytes: Uint8Array): Uint8Array {
    let from = this.#isAfterCr && bytes[0] === LF ? 1 : 0
    this.#isAfterCr = bytes.at(-1) === CR
    let cr = bytes.indexOf(CR)
    if (cr === -1) return from === 0 ? bytes : bytes.subarray(from)
    const result = new Uint8Array(bytes)
    let length = 0
    for (; cr !== -1; cr = bytes.indexOf(CR, from)) {
      result.copyWithin(length, from, cr)
      length += cr - from
      result[length++] = LF
      from = bytes[cr + 1] === LF ? cr + 2 : cr + 1
    }
    result.copyWithin(length, from)
    return result.subarray(0, length + bytes.length - from)
  }
}

/** Converts chunks to strings with LF line ends and no BOM. Invalid bytes become U+FFFD. */
export class StreamingTextDecoder {
  readonly #normalizer: TextNormalizer
  readonly #utf8 = new TextDecoder()

  constructor(options: DecodingOptions = {}) {
    this.#normalizer = new TextNormalizer(options)
  }

  push(chunk: Uint8Array): string {
    return this.#utf8.decode(this.#normalizer.push(chunk), { stream: true })
  }

  end(): string {
    return this.#utf8.decode(this.#normalizer.end())
  }
}

/** Decodes a whole file. */
export function decodeText(bytes: Uint8Array, options: DecodingOptions = {}): string {
  const decoder = new StreamingTextDecoder(options)
  return decoder.push(bytes) + decoder.end()
}

/** Decodes a stream. */
export async function* decodeChunks(
  chunks: AsyncIterable<Uint8Array>,
  options: DecodingOptions = {},
): AsyncGenerator<string, void> {
  const decoder = new StreamingTextDecoder(options)
  for await (const chunk of chunks) yield decoder.push(chunk)
  yield decoder.end()
}

function concatenate(first: Uint8Array, second: Uint8Array): Uint8Array {
  const result = new Uint8Array(first.length + second.length)
  result.set(first)
  result.set(second, first.length)
  return result
}
