/** Recognizes the folders that tools fill, also where git does not ignore them. They are no part of a project's source. */
import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Those of venv, conda, and virtualenv before version 20. */
const PYTHON_MARKERS = ['pyvenv.cfg', 'conda-meta', 'bin/activate_this.py']
/** Also a configured CMake or Meson folder, and Cargo's `target`. */
const MARKERS = [...PYTHON_MARKERS, 'CMakeCache.txt', 'meson-private', 'CACHEDIR.TAG']

export function isPythonEnvironment(folder: string): boolean {
  return PYTHON_MARKERS.some((name) => existsSync(join(folder, name)))
}

/** Those above the untracked files of a repository. A folder with a tracked file is the author's. */
export function toolFoldersAmong(
  repository: string,
  untracked: readonly string[],
  tracked: readonly string[],
): string[] {
  const own = new Set(tracked.flatMap(foldersAbove))
  const found = new Set<string>()
  for (const folder of new Set(untracked.flatMap(foldersAbove))) {
    if (own.has(folder) || foldersAbove(folder).some((above) => found.has(above))) continue
    const isMarked = MARKERS.some((name) => existsSync(join(repository, folder, name)))
    if (isMarked || basename(folder) === 'node_modules') found.add(folder)
  }
  return [...found]
}

/** `a` and `a/b` for `a/b/c`. */
export function foldersAbove(path: string): string[] {
  const folder = dirname(path)
  return folder === '.' || folder === path ? [] : [...foldersAbove(folder), folder]
}
