/** Finds the user's project around a folder. Nothing here loads an adapter. */
import { existsSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { checkoutAround } from '../machine/files/read.ts'

/** The adapter that makes its folder a subject. */
export const ADAPTER_FILE = 'swimbench.adapter.ts'

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}

export function hasAdapter(folder: string): boolean {
  return existsSync(join(folder, ADAPTER_FILE))
}

/**
 * The first of `start` and its parents that passes the test, relative to the working directory. The search never
 * leaves the git checkout, because a file above it may belong to another user.
 */
export function nearestFolder(
  start: string,
  test: (folder: string) => boolean,
): string | undefined {
  const root = checkoutAround(start) ?? resolve(start)
  for (let folder = resolve(start); ; folder = dirname(folder)) {
    if (test(folder)) return relative('.', folder) || '.'
    if (folder === root) return undefined
  }
}
