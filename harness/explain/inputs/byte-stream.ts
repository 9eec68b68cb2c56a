/** Identifies a stream of bytes by its content. File extensions are never used. */
import { isPacketFile } from '../../../analysis/explain/captures/packet-file.ts'
import { decodeText } from '../../../analysis/records/text-decoding.ts'
import { checkBuffered } from './limits.ts'

export type Chunks = AsyncIterable<Uint8Array>

export type Format = 'text' | 'capture' | 'binary' | (typeof SIGNATURES)[number][0]

const HEAD_BYTES = 512
const CHUNK_BYTES = 2 ** 16
/** Each format with its signature, and the signature's offset if it is not at the start. */
const SIGNATURES = [
  ['gzip', '\x1f\x8b'],
  ['zstd', '\x28\xb5\x2f\xfd'],
  ['zip', 'PK\x03\x04'],
  ['tar', 'ustar\0', 257],
  ['tar', 'ustar  \0', 257],
  ['xz', '\xfd7zXZ'],
  ['bzip2', '1AY&SY', 4],
  ['7z', '7z\xbc\xaf'],
  ['journal', 'LPKSHHRH'],
] as const

type IdentifiedStream = {
  readonly format: Format
  readonly head: Uint8Array
  /** The whole stream, including the bytes that identified it. */
  readonly chunks: Chunks
  close(): Promise<unknown> | undefined
}

export async function identify(stream: Chunks): Promise<IdentifiedStream> {
  const iterator = stream[Symbol.asyncIterator]()
  let head: Buffer = Buffer.alloc(0)
  let failure: unknown
  try {
    while (head.length < HEAD_BYTES) {
      const next = await iterator.next()
      if (next.done) break
      head = Buffer.concat([head, next.value])
    }
  } catch (error) {
    if (head.length === 0) throw error
    failure = error
  }
  async function* wholeStream(): Chunks {
    yield head
    if (failure) throw failure
    for (let next = await iterator.next(); !next.done; next = await iterator.next())
      yield next.value
  }
  return {
    format: formatOf(head.subarray(0, HEAD_BYTES)),
    head,
    chunks: wholeStream(),
    close: () => iterator.return?.(),
  }
}

function formatOf(head: Buffer): Format {
  if (isPacketFile(head)) return 'capture'
  const text = head.toString('latin1')
  const knownFormat = SIGNATURES.find(([, signature, offset]) => text.startsWith(signature, offset))
  if (knownFormat) return knownFormat[0]
  // A log rotated with copytruncate can start with zero bytes.
  const invalidCharacters =
    decodeText(head)
      .replace(/^\0+/, '')
      .match(/(?!\s)[\p{Cc}\ufffd]/gu)?.length ?? 0
  return invalidCharacters > head.length / 5 ? 'binary' : 'text'
}

export async function buffered(name: string, chunks: Chunks): Promise<Buffer> {
  const pieces: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of chunks) {
    bytes += chunk.length
    checkBuffered(name, bytes)
    pieces.push(chunk)
  }
  return Buffer.concat(pieces)
}

export async function* sliced(bytes: Uint8Array, size: number = CHUNK_BYTES): Chunks {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
}
