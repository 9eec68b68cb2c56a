/** Recursively unpacks a compressed file or an archive, and yields the logs and captures inside. */
import { createReadStream } from 'node:fs'
import { messageOf, UserError } from '../../machine/errors.ts'
import { tarEntries, zipEntries } from './archives.ts'
import { buffered, type Chunks, identify } from './byte-stream.ts'
import { decompress } from './decompress.ts'
import { isMetadata, type Source } from './find-sources.ts'
import { checkExpansion, checkFileCount, checkLayers } from './limits.ts'

export type Unreadable = {
  readonly kind: 'unreadable'
  readonly name: string
  readonly problem: string
  readonly advice: string
}

/** `chunks` is valid until the next input is requested. */
export type Input =
  | Unreadable
  | {
      readonly kind: 'text' | 'capture' | 'binary'
      readonly name: string
      readonly head: Uint8Array
      readonly chunks: Chunks
    }

const CONVERSIONS = {
  xz: 'Decompress it with xz -d.',
  bzip2: 'Decompress it with bzip2 -d.',
  '7z': 'Extract it with 7z x.',
  journal: 'Export it with journalctl --file FILE -o json.',
}

/** Throws only for an exceeded limit or an interruption. The order is the same on every call. */
export function unpack(source: Source, checkInterrupted: () => void): AsyncGenerator<Input> {
  let files = 0
  const bytesByLayer: number[] = []

  async function* withSizeLimit(chunks: Chunks, layer: number): Chunks {
    for await (const chunk of chunks) {
      checkInterrupted()
      bytesByLayer[layer] = (bytesByLayer[layer] ?? 0) + chunk.length
      if (layer > 0) checkExpansion(source.name, source.sizeBytes, bytesByLayer[layer])
      yield chunk
    }
  }

  async function* visit(name: string, stream: Chunks, layer: number): AsyncGenerator<Input> {
    checkLayers(source.name, layer)
    let close: (() => unknown) | undefined
    try {
      const identified = await identify(withSizeLimit(stream, layer))
      const { format, head, chunks } = identified
      close = identified.close
      if (format === 'gzip' || format === 'zstd')
        yield* visit(name, decompress(name, format, chunks), layer + 1)
      else if (format === 'tar' || format === 'zip') {
        const path = layer === 0 ? source.path : undefined
        const entries =
          format === 'tar'
            ? tarEntries(chunks)
            : zipEntries(name, path ?? (await buffered(name, chunks)))
        for await (const entry of entries) {
          checkFileCount(source.name, ++files)
          if (!isMetadata(entry.name))
            yield* visit(`${name}/${entry.name.replace(/^\.?\//, '')}`, entry.chunks, layer + 1)
        }
      } else if (format === 'text' || format === 'capture' || format === 'binary')
        yield { kind: format, name, head, chunks }
      else
        yield {
          kind: 'unreadable',
          name,
          problem: `the ${format} format is not supported`,
          advice: CONVERSIONS[format],
        }
    } catch (error) {
      yield asUnreadable(name, error)
    } finally {
      await close?.()
    }
  }

  return visit(source.name, createReadStream(source.path), 0)
}

/** Ends at a read error instead of throwing it, so that what came before is kept. */
export async function* untilDamage(
  name: string,
  chunks: Chunks,
  report: (damage: Unreadable) => void,
): Chunks {
  try {
    yield* chunks
  } catch (error) {
    report(asUnreadable(name, error))
  }
}

function asUnreadable(name: string, error: unknown): Unreadable {
  if (error instanceof UserError) throw error
  return {
    kind: 'unreadable',
    name,
    problem: messageOf(error),
    advice: 'Check that the file is complete and readable, or copy it again.',
  }
}
