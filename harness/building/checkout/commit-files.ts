/**
 * Lists the files of a commit, and finds those that its code refers to. Such a file may be embedded, or read long after a
 * member's start, so it is part of the program whatever its type.
 */

import { readlinkSync, statSync } from 'node:fs'
import { basename, dirname, extname, join } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { type GitLocation, treeEntries } from '../../machine/git.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { readManifest } from '../libraries/checkout.ts'
import { mapPerCommand } from './command-scope.ts'
import { snapshotRepository } from './snapshot.ts'

/** The mode and the object id of each file of a commit, by its path. */
export type Ids = ReadonlyMap<string, string>

export type Listing = {
  /** Where git finds the commit, also if it is a snapshot. */
  readonly location: GitLocation
  readonly checkout: string
  readonly entries: Awaited<ReturnType<typeof treeEntries>>
  readonly ids: Ids
}

export type CommitFiles = {
  readonly ids: Ids
  /** Whether code outside tests and comments has this file's name, or a pattern or folder that includes it. */
  refersTo(path: string): boolean
  /** The Go and Rust source files and Cargo's manifests, by their paths. A library's checkout is deleted after its build. */
  readonly texts: ReadonlyMap<string, string>
}

export const TEST =
  /(?:^|\/)(?:tests?|spec|__tests__|docs?)\/|(?:^|\/)test_[^/]*$|[._](?:test|spec)\.\w+$/

/** Documents and their pictures. */
const PROSE: readonly RegExp[] = [
  /\.(?:md|markdown|rst|adoc)$/i,
  /(?:^|\/)(?:README|LICEN[CS]E|COPYING|NOTICE|NOTES|TODO|CHANGELOG|AUTHORS|CODEOWNERS)(?:\.txt)?$/,
  /^LICEN[CS]E-[\w-]+(?:\.txt|\.csv)?$/,
  /^docs?\/.*\.(?:txt|png|jpe?g|gif|svg|pdf)$/,
]

/** Prose, the settings of git and CI, and tests that only a test runner compiles. */
const INERT: readonly RegExp[] = [
  ...PROSE,
  /^\.(?:github|circleci)\/.*\.ya?ml$/,
  /^\.(?:gitignore|gitlab-ci\.yml|golangci\.ya?ml|editorconfig)$/,
  /^\.?(?:rustfmt|clippy|deny)\.toml$/,
  /_test\.go$|^tests\/[^/]+\.rs$/,
]

const KEPT = /^(?!vendor\/).*(?:(?<!_test)\.go|\.rs|Cargo\.toml)$/
const LINK_MODE = '120000'
const SOURCE_BYTES_MAX = 2 * 1024 ** 2
/** Lines of comments, and Rust's documentation that is included from a file. */
const COMMENT =
  /^[ \t]*(?:\/\/(?!go:embed)|\/\*(?!.*\*\/.*\w)|\* |# (?! *(?:include|embed|define)\b)|#!?\[doc\b).*/gm
/** An extension that is appended or matched, as in `"%s.md"`, `name + ".md"` and `*.md`. */
const OPEN_NAME = /(?:%\w|[*}"'`])(\.\w+)["'`]/g
const QUOTED_FOLDER = /["'`](?:[\w$.{}%]*\/)*([\w.-]+)\/?(?:[*%${][^"'`\s]{0,40})?["'`]/g
/** In a chain of calls, `.env(` looks like the name of a hidden file. */
const METHOD_CALL = /\.\w+\(/g
const GO_EMBED = /^[ \t]*\/\/go:embed (.*)/gm

type References = Record<'names' | 'extensions' | 'folders' | 'embedded', Set<string>>

const listings = mapPerCommand<Listing>()
/** By the ids of a folder's source files. Two commits share most of their folders. */
const referencesOfFolders = mapPerCommand<References>()

export async function listCommit(repository: string, checkout: string): Promise<Listing> {
  const key = `${repository}\0${checkout}`
  const known = listings.get(key)
  if (known !== undefined) return known
  const location = snapshotRepository(checkout) ?? repository
  const entries = await treeEntries(location, checkout)
  const ids = new Map(entries.map(({ path, mode, id }) => [path, `${mode} ${id}`]))
  return getOrInsert(listings, key, () => ({ location, checkout, entries, ids }))
}

export function differingPaths(one: Ids, other: Ids): string[] {
  const paths = new Set([...one.keys(), ...other.keys()])
  return [...paths].filter((path) => one.get(path) !== other.get(path))
}

export function isProse(path: string): boolean {
  return PROSE.some((prose) => prose.test(path))
}

/** Whether the file can be no part of a member. */
export function isInert(path: string, files: CommitFiles): boolean {
  return INERT.some((inert) => inert.test(path)) && !files.refersTo(path)
}

/** `tree` has the commit's files. `isSource` selects those in which references are sought. */
export async function readCommitFiles(
  { repository, checkout, tree }: Readonly<Record<'repository' | 'checkout' | 'tree', string>>,
  isSource: (path: string) => boolean = isMemberSource,
): Promise<CommitFiles> {
  const { entries, ids } = await listCommit(repository, checkout)
  const isSmall = (path: string): boolean =>
    (statSync(join(tree, path), { throwIfNoEntry: false })?.size ?? 0) <= SOURCE_BYTES_MAX
  const read = (path: string): string => (isSmall(path) ? readManifest(tree, path) : '')
  const isNamed = findReferences([...ids.keys()].filter(isSource), read, ids)
  const linked = entries
    .filter(({ path, mode }) => mode === LINK_MODE && isNamed(path))
    .flatMap(({ path }) => linkTarget(tree, path) ?? [])
  const compiled = entries.filter(
    ({ path, mode }) => KEPT.test(path) && mode !== LINK_MODE && isSmall(path),
  )
  return {
    ids,
    refersTo: (path) => isNamed(path) || linked.some((target) => `${path}/`.startsWith(target)),
    texts: new Map(compiled.map(({ path }) => [path, readManifest(tree, path)])),
  }
}

/** Relative to the tree, with a final slash. Undefined if git has checked the link out as a plain file, or not at all. */
function linkTarget(tree: string, path: string): string | undefined {
  return unlessGone(undefined, () => join(dirname(path), readlinkSync(join(tree, path)), '/'))
}

/** `setup.py` reads the README for the package's description. */
export function isMemberSource(path: string): boolean {
  return CODE_FILE.test(path) && !TEST.test(path) && basename(path) !== 'setup.py'
}

/** A false match only costs a measurement, so this goes by words and does not parse any language. */
export function findReferences(
  sources: readonly string[],
  read: (path: string) => string,
  ids?: Ids,
): CommitFiles['refersTo'] {
  const parts = [...Map.groupBy(sources, (path) => dirname(path)).values()].map((paths) => {
    const key = paths.map((path) => [path, ids?.get(path)]).join()
    const find = (): References => referencesIn(paths, read)
    return ids ? getOrInsert(referencesOfFolders, key, find) : find()
  })
  const all = (kind: keyof References) => new Set(parts.flatMap((part) => [...part[kind]]))
  const [names, extensions, folders] = [all('names'), all('extensions'), all('folders')]
  const embeddedPrefixes = [...all('embedded')]
  // The name of a folder with code is usually that of a package, which code quotes for other reasons.
  for (const source of ['.', ...sources])
    for (const folder of dirname(source).split('/')) folders.delete(folder)
  return (path) =>
    wordsOf(basename(path)).every((word) => names.has(word)) ||
    extensions.has(extname(path)) ||
    folders.has(basename(dirname(path))) ||
    embeddedPrefixes.some((prefix) => path.startsWith(prefix))
}

function referencesIn(sources: readonly string[], read: (path: string) => string): References {
  const [names, extensions, folders] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const embedded = new Set<string>()
  for (const source of sources) {
    const text = read(source).replace(COMMENT, '')
    for (const word of wordsOf(text.replace(METHOD_CALL, ' '))) names.add(word)
    for (const [, extension = ''] of text.matchAll(OPEN_NAME)) extensions.add(extension)
    for (const [, folder = ''] of text.matchAll(QUOTED_FOLDER)) folders.add(folder)
    for (const [, patterns = ''] of text.matchAll(GO_EMBED)) {
      for (const pattern of patterns.trim().split(/\s+/)) {
        const path = join(dirname(source), pattern.replace(/["`]|all:/g, ''))
        embedded.add(path.replace(/[*?[].*/, ''))
      }
    }
  }
  return { names, extensions, folders, embedded }
}

function wordsOf(text: string): string[] {
  return text.match(/[\w.-]+/g) ?? []
}
