/** Resolves the paths on the command line to sources of bytes: files, the files in folders, pipes and stdin. */
import { createReadStream } from 'node:fs'
import { readdir, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf, systemCode, UserError } from '../../../machine/errors.ts'
import { buffered, type Chunks, identify, sliced } from './byte-stream.ts'
import { checkFileCount } from './limits.ts'

export type Source = {
  readonly name: string
  /** Set for a regular file. */
  readonly path?: string
  /** Undefined for text from a pipe, which can be opened only once. */
  readonly sizeBytes: number | undefined
  open(): Chunks
}

const METADATA = /(?:^|\/)(?:(?:\.git|__MACOSX|\.DS_Store)(?:\/|$)|\._)/

/** Version control data, and the files that macOS adds to folders and archives. */
export function isMetadata(name: string): boolean {
  return METADATA.test(name)
}

/** A file that is reached twice, also through a link, is listed once. */
export async function findSources(paths: readonly string[]): Promise<Source[]> {
  const sources: Source[] = []
  const seen = new Set<string>()
  async function visit(path: string, root: string): Promise<void> {
    try {
      const stats = await stat(path)
      if (!stats.isFile() && !stats.isDirectory()) {
        // A pipe that merely lies in a folder may never have a writer.
        if (path === root) sources.push(await pipeSource(path, createReadStream(path)))
        return
      }
      const target = await realpath(path).catch(() => path)
      if (seen.has(target)) return
      checkFileCount(root, seen.add(target).size)
      if (stats.isFile()) sources.push(fileSource(path, stats.size))
      else {
        for (const name of (await readdir(path)).sort()) {
          if (!isMetadata(name)) await visit(join(path, name), root)
        }
      }
    } catch (error) {
      if (error instanceof UserError) throw error
      if (path === root) throw unreadable(path, error)
      // Opening it fails in the same way, and is reported as missing coverage.
      sources.push(fileSource(path, 0))
    }
  }
  for (const path of new Set(paths)) {
    if (path === '-' || path === '/dev/stdin')
      sources.push(await pipeSource('stdin', process.stdin))
    else await visit(path, path)
  }
  return sources
}

function fileSource(path: string, sizeBytes: number): Source {
  return { name: path, path, sizeBytes, open: () => createReadStream(path) }
}

/** Text is streamed. Archives and captures are read more than once, so they are kept in memory. */
async function pipeSource(name: string, stream: Chunks): Promise<Source> {
  const { format, chunks, close } = await identify(stream)
  if (format === 'text') return { name, sizeBytes: undefined, open: () => chunks }
  const bytes = await buffered(name, chunks).finally(close)
  return { name, sizeBytes: bytes.length, open: () => sliced(bytes) }
}

function unreadable(path: string, cause: unknown): UserError {
  const message =
    systemCode(cause) === 'ENOENT'
      ? `there is no file ${path}`
      : `cannot read ${path}: ${messageOf(cause)}`
  return new UserError(message, {
    suggestion: 'Check the path and its permissions.',
    exitCode: 2,
    cause,
  })
}
