/** Streams the regular files of tar and zip archives. Nothing is written to disk, and links are not followed. */
import type { Entry, ZipFile } from 'yauzl'
import { type Chunks, sliced } from './byte-stream.ts'
import { checkExpansion, checkFileCount } from './limits.ts'

/** `chunks` is valid until the next entry is requested. */
export type ArchiveEntry = { readonly name: string; readonly chunks: Chunks }

export async function* tarEntries(chunks: Chunks): AsyncGenerator<ArchiveEntry> {
  const { extract } = await import('tar-stream')
  const parser = extract()
  const input = chunks[Symbol.asyncIterator]()
  // The parser gets more input only after its output is consumed, so a truncated archive yields all its intact data.
  const parsed: (string | Uint8Array | null)[] = []
  let failure: unknown
  let isEnded = false
  parser.on('error', (error) => {
    failure = error
  })
  parser.on('entry', ({ name, type }, stream, next) => {
    if (type === 'file') parsed.push(name)
    stream.on('data', (chunk) => parsed.push(chunk as Uint8Array))
    stream.on('error', () => {})
    stream.on('end', () => {
      parsed.push(null)
      next()
    })
  })
  /** A file's name, a chunk, null at the end of the file, or undefined at the end of the archive. */
  async function take(): Promise<string | Uint8Array | null | undefined> {
    while (parsed.length === 0 && !isEnded && !failure) {
      const next = await input.next()
      isEnded = next.done === true
      if (isEnded) parser.end(undefined)
      else parser.write(next.value)
      await new Promise(setImmediate)
    }
    if (parsed.length === 0 && failure) throw failure
    return parsed.shift()
  }
  async function* content(): Chunks {
    for (let item = await take(); item instanceof Uint8Array; item = await take()) yield item
  }
  for (let item = await take(); item !== undefined; item = await take()) {
    if (typeof item === 'string') yield { name: item, chunks: content() }
  }
}

/** `archive` is a path or the whole content, because a zip file has its directory at the end. */
export async function* zipEntries(
  name: string,
  archive: string | Buffer,
): AsyncGenerator<ArchiveEntry> {
  const { default: yauzl } = await import('yauzl')
  // Entry names are used only as labels, never as paths, so absolute names need not be rejected.
  const options = { decodeStrings: false }
  const zip = await (typeof archive === 'string'
    ? yauzl.openPromise(archive, options)
    : yauzl.fromBufferPromise(archive, options))
  for await (const entry of zip.eachEntry()) {
    checkFileCount(name, zip.entryCount)
    checkExpansion(name, entry.compressedSize, entry.uncompressedSize)
    const path = entry.fileName.toString().replaceAll('\\', '/')
    if (!path.endsWith('/')) yield { name: path, chunks: zipContent(zip, entry) }
  }
}

async function* zipContent(zip: ZipFile, entry: Entry): Chunks {
  if (entry.isEncrypted()) throw new Error('it is password-protected')
  for await (const chunk of await zip.openReadStreamPromise(entry)) yield* sliced(chunk)
}
