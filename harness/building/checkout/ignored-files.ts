/**
 * Takes the files of the author's that git ignores, as they are when a command begins, and sorts them by what a side may get. Build
 * output is left out, because a missing file fails loudly where a stale one would pass.
 */
import { existsSync, lstatSync, type Stats } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { copyEntry } from '../../machine/files/layer.ts'
import { isBinaryExecutable } from '../../machine/files/read.ts'
import { listFiles } from '../../machine/git.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import { foldersAbove, isPythonEnvironment, toolFoldersAmong } from '../../machine/tool-folders.ts'
import { readManifest } from '../libraries/checkout.ts'

/** Paths are relative to the repository. */
export type IgnoredFiles = {
  /** Has the copies of `settings` and `code`. */
  readonly copies: string
  /** Settings, keys and data, with their folders. */
  readonly settings: readonly string[]
  /** Source code, scripts and libraries. Either the build or the author makes them. */
  readonly code: readonly string[]
  /** The rest is too large to copy, so only a view has it. */
  readonly packages: readonly string[]
  readonly cargoTargets: readonly string[]
  readonly largeData: readonly string[]
  /** No side gets the settings at the top of an output folder, although the author may have put them there. */
  readonly amongOutput: readonly string[]
}

type Kind = Exclude<keyof IgnoredFiles, 'copies'>
type Entry = { readonly path: string; readonly kind: Kind }
/** An outermost ignored file or folder. */
type Root = { readonly path: string; readonly entries: readonly Entry[]; readonly bytes: number }

const OUTPUT_FOLDER =
  /^(?:_?build|dist|out|bin|objs?|target|classes|CMakeFiles|zig-out|\.?zig-cache|\.gradle|\.next|__pycache__|\.\w+_cache|\.tox|\.git)$/
const OUTPUT_MARKERS = ['CMakeCache.txt', 'meson-private', 'build.ninja']
/** Their tools check the packages in `vendor` or `deps` against the manifest. */
const VENDORING = ['Gemfile', '../Gemfile', 'composer.json', 'go.mod', 'Cargo.toml', 'mix.exs'].map(
  (manifest) => `../${manifest}`,
)
const OUTPUT_FILE = /\.(?:[od]|lo|obj|gch|rlib|class|beam|pyc|tsbuildinfo|map)$|^CMakeCache\.txt$/
const SETTINGS_FILE = /\.(?:conf|cfg|ini|toml|ya?ml|json|xml|properties|env|pem|crt|key)$/
const LIBRARY_OR_SCRIPT = /\.(?:a|so(?:\.\d+)*|dylib|node|jar|wasm|sh|[jt]sx)$/
/** For all of them together. The smallest come first. */
const COPIED_MAX = { files: 10_000, bytes: 256 * 1024 ** 2 }

export async function takeIgnoredFiles(repository: string, copies: string): Promise<IgnoredFiles> {
  const roots: Root[] = []
  for (const path of await ignoredPaths(repository)) roots.push(await measure(repository, path))
  const shareOf = ({ entries, bytes }: Root): number =>
    Math.max(entries.length / COPIED_MAX.files, bytes / COPIED_MAX.bytes)
  const entries: Entry[] = []
  let share = 0
  for (const root of roots.sort((a, b) => shareOf(a) - shareOf(b))) {
    share += shareOf(root)
    if (share <= 1) entries.push(...root.entries)
    else entries.push({ path: root.path, kind: 'largeData' })
  }
  const pathsOf = (wanted: Kind): string[] =>
    entries.filter(({ kind }) => kind === wanted).map(({ path }) => path)
  const isCopied = (path: string): boolean => copyEntry(join(repository, path), join(copies, path))
  return {
    copies,
    settings: pathsOf('settings').filter(isCopied),
    code: pathsOf('code').filter(isCopied),
    packages: pathsOf('packages'),
    cargoTargets: pathsOf('cargoTargets'),
    largeData: pathsOf('largeData'),
    amongOutput: pathsOf('amongOutput'),
  }
}

/** The outermost ones, also in submodules. The folders of tools count although git may not ignore them. */
async function ignoredPaths(repository: string): Promise<string[]> {
  const [tracked, untracked, ignored] = await Promise.all([
    listFiles(repository, ['--cached']),
    listFiles(repository, ['--others', '--exclude-standard']),
    listFiles(repository, ['--others', '--ignored', '--exclude-standard', '--directory']),
  ])
  const paths = new Set(ignored.map((path) => path.replace(/\/$/, '')))
  for (const folder of toolFoldersAmong(repository, untracked, tracked)) paths.add(folder)
  for (const inner of tracked.filter((path) => existsSync(join(repository, path, '.git'))))
    for (const path of await ignoredPaths(join(repository, inner))) paths.add(join(inner, path))
  return [...paths].filter((path) => !foldersAbove(path).some((folder) => paths.has(folder)))
}

/** It stops at the limit. */
async function measure(repository: string, root: string): Promise<Root> {
  const entries: Entry[] = []
  const pending = [root]
  let bytes = 0
  for (const path of pending) {
    const stats = unlessGone(undefined, () => lstatSync(join(repository, path)))
    const kind = stats && (await kindOf(join(repository, path), stats))
    if (stats === undefined || kind === undefined) continue
    if (kind === 'amongOutput') entries.push(...settingsIn(repository, path))
    else entries.push({ path, kind })
    if (kind === 'settings' || kind === 'code') bytes += stats.size
    if (kind === 'settings' && stats.isDirectory())
      for (const name of namesIn(join(repository, path))) pending.push(join(path, name))
    if (pending.length > COPIED_MAX.files || bytes > COPIED_MAX.bytes)
      return { path: root, entries, bytes: Infinity }
  }
  return { path: root, entries, bytes }
}

function settingsIn(repository: string, folder: string): Entry[] {
  return namesIn(join(repository, folder))
    .filter((name) => SETTINGS_FILE.test(name))
    .map((name) => ({ path: join(folder, name), kind: 'amongOutput' }))
}

/** Undefined for built files, for our own results, and for sockets and pipes. */
async function kindOf(path: string, stats: Stats): Promise<Kind | undefined> {
  const name = basename(path)
  const has = (...names: string[]): boolean => names.some((one) => existsSync(join(path, one)))
  if (stats.isDirectory()) {
    const isVendored = /\/(?:vendor(?:\/bundle)?|deps)$/.test(path) && has(...VENDORING)
    if (name === 'node_modules' || isVendored || isPythonEnvironment(path)) return 'packages'
    if (has('.rustc_info.json') || (name === 'target' && has('../Cargo.toml')))
      return 'cargoTargets'
    if (readManifest(path, '.gitignore').startsWith('# Created by swimbench')) return undefined
    return OUTPUT_FOLDER.test(name) || has(...OUTPUT_MARKERS) ? 'amongOutput' : 'settings'
  }
  if (stats.isSymbolicLink() ? OUTPUT_FOLDER.test(name) : !stats.isFile()) return undefined
  if (OUTPUT_FILE.test(name)) return undefined
  if (CODE_FILE.test(name) || LIBRARY_OR_SCRIPT.test(name)) return 'code'
  if ((stats.mode & 0o111) === 0) return 'settings'
  if (await isBinaryExecutable(path)) return undefined
  return stats.isFile() && readManifest(dirname(path), name).startsWith('#!') ? 'code' : 'settings'
}
