/** Reads a text file that a profiling tool wrote: plain or gzipped, or `-` for standard input. */
import { basename } from 'node:path'
import type { Readable } from 'node:stream'
import { formatBytes } from '../../analysis/formatting/format.ts'
import type { PasteOptions } from '../../analysis/readers/pasted-text.ts'
import { PlainText } from '../../analysis/readers/plain-text.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { captureBytes, DamagedArchive } from './capture-bytes.ts'

export function inputName(path: string): string {
  return path === '-' ? 'standard input' : basename(path)
}

export async function* inputChunks(
  path: string,
  options?: PasteOptions,
): AsyncGenerator<string, void> {
  yield* textChunks(inputBytes(path), options)
}

/** Decodes a tool's output, also as editors save it and as web pages show it. */
export async function* textChunks(
  chunks: AsyncIterable<Uint8Array>,
  options?: PasteOptions,
): AsyncGenerator<string, void> {
  const text = new PlainText(options)
  for await (const chunk of chunks) yield text.push(chunk)
  yield text.end()
}

export async function* inputBytes(path: string, stdin?: Readable): AsyncGenerator<Buffer, void> {
  try {
    yield* captureBytes({ path, tid: undefined, isRegular: false }, stdin ?? process.stdin)
  } catch (cause) {
    if (!(cause instanceof DamagedArchive)) throw cause
    throw new UserError(`${path} is a damaged or truncated gzip file`, {
      suggestion: 'Copy it again, or recover the readable part with zcat.',
      cause,
    })
  }
}

/** Joins chunks for a format that is parsed in memory. */
export async function collectText(
  path: string,
  chunks: AsyncIterable<string>,
  sizeMax: number,
): Promise<string> {
  let text = ''
  for await (const chunk of chunks) {
    text += chunk
    if (text.length <= sizeMax) continue
    refuse(
      `${inputName(path)} exceeds the limit of ${formatBytes(sizeMax)}`,
      'Record for a shorter time.',
    )
  }
  return text
}
