/**
 * Whether a changed file gives Go or Cargo the same program as before. Their executables cannot show that: Cargo hashes the
 * checkout's path into every symbol, and both embed line numbers.
 */

import { basename, dirname, join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parse } from 'smol-toml'
import { programTokens } from '../../../analysis/readers/source-tokens.ts'
import type { ExecutedFile } from '../../../analysis/records/executed.ts'
import type { CommitFiles } from '../checkout/commit-files.ts'
import type { Table } from '../libraries/cargo-manifest.ts'

/** A library is built as a dependency of our member. A project builds its own executable. */
export type BuildRole = 'library' | 'project'

type Commits = readonly [CommitFiles, CommitFiles]

const MANIFEST = 'Cargo.toml'
const SCRIPT = /(?:^|\/)(?:GNUm|M)akefile$|\.sh$/
/** The folders of a package, and the tables of its manifest, that Cargo builds only on request. */
const OTHER_TARGET = /^(?:examples|benches|tests)\//
const UNUSED_TABLES = ['example', 'bench', 'test', 'lints', 'badges']
const BUILT_EXAMPLE = /\/examples\/[^/]+$/
/** These keys of `[package]` reach the program only through a variable, such as `CARGO_PKG_VERSION`. */
const DESCRIPTIVE_KEYS =
  'version authors description homepage repository documentation readme license keywords categories'
const VARIABLE_SUFFIXES = ['', '_MAJOR', '_MINOR', '_PATCH', '_PRE']

/** Whether the command only runs the compiler, on its default targets. Any other build may read comments or ask git. */
export function isPlainBuild(command = ''): boolean {
  return (
    /^(?:\w+=\w* )*(?:go|cargo) build(?: [\w ./=,'"-]*)?$/.test(command) &&
    !/-(?:example|bench|test|all-targets|toolexec)/.test(command)
  )
}

/** Whether a member that ran these files is what a plain build compiles. `cargo run --example` compiles another at its start. */
export function runsDefaultTarget(files: readonly ExecutedFile[] = []): boolean {
  const code = files.filter(({ isCode }) => isCode)
  return (
    code.length > 0 &&
    code.every(({ origin, path }) => origin === 'built' && !BUILT_EXAMPLE.test(path))
  )
}

export function compilesAlike(path: string, commits: Commits, role: BuildRole): boolean {
  if (commits.some((files) => files.refersTo(path))) return false
  if (commits.every((files) => isOtherTarget(path, files, role))) return true
  const [before, after] = commits.map((files) => essenceOf(path, files, role))
  return before !== undefined && isDeepStrictEqual(before, after)
}

/** The part of a file that the build uses. Null if it uses none, and undefined if that is not known. */
function essenceOf(path: string, files: CommitFiles, role: BuildRole): unknown {
  if (!files.ids.has(path)) return null
  if (role === 'library' && SCRIPT.test(path) && !runsScripts(files)) return null
  const text = files.texts.get(path)
  if (!text) return undefined
  if (basename(path) === MANIFEST) return usedTables(text, files, role)
  const tokens = programTokens(path, text)
  // Go cannot import a command, such as an example.
  const isCommand = path.endsWith('.go') && tokens?.[tokens.indexOf('package') + 1] === 'main'
  return role === 'library' && isCommand ? null : tokens
}

/** `go build` runs nothing of a module's own, and Cargo only a build script. */
function runsScripts({ ids }: CommitFiles): boolean {
  if (ids.has('go.mod')) return false
  return !ids.has(MANIFEST) || [...ids.keys()].some((path) => basename(path) === 'build.rs')
}

function isOtherTarget(path: string, files: CommitFiles, role: BuildRole): boolean {
  let root = dirname(path)
  while (root !== '.' && !files.ids.has(join(root, MANIFEST))) root = dirname(root)
  const [folder] = OTHER_TARGET.exec(relative(root, path)) ?? []
  if (folder === undefined || !path.endsWith('.rs')) return false
  const hasUsualLayout = ['lib.rs', 'main.rs'].some((one) => files.ids.has(join(root, 'src', one)))
  // A manifest can put a binary or its build script in such a folder.
  const manifest = essenceOf(join(root, MANIFEST), files, role)
  return hasUsualLayout && !!manifest && !JSON.stringify(manifest).includes(folder)
}

function usedTables(text: string, files: CommitFiles, role: BuildRole): Table | undefined {
  const isUnread = (key: string): boolean =>
    !VARIABLE_SUFFIXES.some((suffix) => files.refersTo(`CARGO_PKG_${key.toUpperCase()}${suffix}`))
  try {
    const manifest = parse(text)
    // In the root of a build, a development dependency can turn on a feature of another dependency.
    const unused = role === 'library' ? [...UNUSED_TABLES, 'dev-dependencies'] : UNUSED_TABLES
    const descriptive = DESCRIPTIVE_KEYS.split(' ').filter(isUnread)
    // A dependency with a path is taken from there, so its version only has to match.
    const dependencies = Object.entries(manifest['dependencies'] ?? {}).map(([name, source]) => [
      name,
      Object.hasOwn(source, 'path') ? without(source, ['version']) : source,
    ])
    return {
      ...without(manifest, unused),
      dependencies,
      package: without(manifest['package'], descriptive),
    }
  } catch {
    // A manifest that no build reads need not be valid.
    return undefined
  }
}

function without(table: unknown, keys: readonly string[]): Table {
  return Object.fromEntries(Object.entries(table ?? {}).filter(([key]) => !keys.includes(key)))
}
