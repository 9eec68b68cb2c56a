/** Streams gzip and zstd. Everything before a damaged or missing part is delivered, and then the error is thrown. */
import { finished } from 'node:stream/promises'
import zlib from 'node:zlib'
import { type Chunks, sliced } from './byte-stream.ts'
import { checkExpansion } from './limits.ts'

/** Compressed bytes per decompression step. Kept small, because all output of one step is held in memory. */
const STEP_BYTES = { gzip: 2 ** 14, zstd: 2 ** 11 }
const OPTIONS = { chunkSize: 2 ** 16 }

export async function* decompress(name: string, format: 'gzip' | 'zstd', chunks: Chunks): Chunks {
  const stream = format === 'gzip' ? zlib.createGunzip(OPTIONS) : zlib.createZstdDecompress(OPTIONS)
  // Iterating the stream itself would discard its buffered output on an error.
  const output: Uint8Array[] = []
  let unpackedBytes = 0
  let endStep: (() => void) | undefined
  stream.on('data', (chunk: Uint8Array) => {
    output.push(chunk)
    unpackedBytes += chunk.length
  })
  stream.on('error', () => endStep?.())
  try {
    for await (const chunk of chunks) {
      for await (const step of sliced(chunk, STEP_BYTES[format])) {
        await new Promise<void>((resolve) => {
          endStep = resolve
          stream.write(step, () => resolve())
        })
        checkExpansion(name, stream.bytesWritten, unpackedBytes)
        yield* output.splice(0)
        if (stream.errored) throw stream.errored
      }
    }
    await finished(stream.end())
    yield* output
  } finally {
    stream.destroy()
  }
}
