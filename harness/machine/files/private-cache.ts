/** Closes the cache to other users. It has copies of the author's source, and may have those of their keys. */
import { chmodSync, lstatSync, type Stats } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { userCache } from './user-cache.ts'

export const PRIVATE = 0o700

/**
 * Closes the way to `path`, which is in the cache, at the first folder that is the user's. That is usually the cache itself. A link's
 * target may serve other purposes, so it stays as it is, and the next folder is closed instead.
 */
export function keepPrivate(path: string = userCache()): void {
  let folder = userCache()
  let isClosed = false
  try {
    for (const name of ['', ...relative(folder, path).split(sep)]) {
      folder = join(folder, name)
      const entry = lstatSync(folder)
      if (entry.isSymbolicLink()) isClosed = false
      if (isClosed || !isUsersFolder(entry)) continue
      if (entry.mode & 0o077) chmodSync(folder, entry.mode & PRIVATE)
      isClosed = true
    }
  } catch {
    // There is no cache yet, it is read-only, or its file system has no modes.
  }
}

export function isUsersFolder(entry: Stats): boolean {
  const own = process.getuid?.()
  const isUsers = entry.uid === own || (own === 0 && `${entry.uid}` === process.env['SUDO_UID'])
  return isUsers && entry.isDirectory()
}
