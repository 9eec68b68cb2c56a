/** Resolves paths to the files to read, descending into folders. */
import { readdir, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { redact } from '../../../analysis/readers/logs/redact.ts'
import { messageOf, systemCode, UserError } from '../../machine/errors.ts'
import { checkFileCount } from './limits.ts'

export type Source = { readonly name: string; readonly path: string; readonly sizeBytes: number }

const METADATA = /(?:^|\/)(?:(?:\.git|__MACOSX|\.DS_Store)(?:\/|$)|\._)/

/** Version control data, and the files that macOS adds to folders and archives. */
export function isMetadata(name: string): boolean {
  return METADATA.test(name)
}

/** A file that is reached twice, also through a link, is listed once. */
export async function findSources(
  paths: readonly string[],
  names?: ReadonlyMap<string, string>,
): Promise<Source[]> {
  const sources: Source[] = []
  const visitedPaths = new Set<string>()
  async function visit(path: string, root: string): Promise<void> {
    try {
      const stats = await stat(path)
      if (!stats.isFile() && !stats.isDirectory()) {
        if (path === root) throw new Error('it is not a regular file or folder')
        return
      }
      const target = await realpath(path).catch(() => path)
      if (visitedPaths.has(target)) return
      checkFileCount(root, visitedPaths.add(target).size)
      if (stats.isFile())
        sources.push({ name: names?.get(path) ?? path, path, sizeBytes: stats.size })
      else {
        for (const name of (await readdir(path)).sort()) {
          if (!isMetadata(name)) await visit(join(path, name), root)
        }
      }
    } catch (error) {
      if (error instanceof UserError) throw error
      if (path === root) throw unreadable(path, error)
      // The file is listed anyway. Opening it will fail with the same error, which is then reported as missing coverage.
      sources.push({ name: path, path, sizeBytes: 0 })
    }
  }
  for (const path of paths) await visit(path, path)
  return sources
}

function unreadable(path: string, cause: unknown): UserError {
  const message =
    systemCode(cause) === 'ENOENT'
      ? `there is no file ${path}`
      : `cannot read ${path}: ${messageOf(cause)}`
  // A URL that was given in place of a path may contain a password, so it is redacted.
  return new UserError(path.includes('://') ? redact(message) : message, {
    suggestion: 'Check the path and its permissions.',
    exitCode: 2,
    cause,
  })
}
