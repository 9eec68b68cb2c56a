/** The source files of a checkout of swimbench, and which of them each of its builds was made from. */

// This runs before every command. Importing a built-in module would evaluate all of its lazy exports.
const { existsSync, readdirSync, readFileSync, statSync } = process.getBuiltinModule('node:fs')
const { join } = process.getBuiltinModule('node:path')

/** By path from the root. `status` has the file's size and times: while they are the same, it is not read again. */
export type Sources = Readonly<Record<string, { readonly status: string; readonly hash: string }>>

/** A build writes this file last. */
export const SOURCES_FILE = 'sources.json'
/** Has a folder for each build of a tree that differs from dist/. */
export const REBUILT = 'dist/rebuilt'
/** Small libraries that the build bundles, also into the bundles of commands, so that they add no files to load. */
export const SMALL_LIBRARIES =
  /^(?:@exodus\/bytes|damerau-levenshtein|diff|fast-wrap-ansi|ipaddr\.js|shlex|strip-ansi|unbash)(?:\/|$)/

const FOLDERS = ['agent', 'analysis', 'harness', 'packaging']
const FILES = ['package.json', 'package-lock.json', 'tsconfig.json']
const SOURCE_NAME = /^[^.].*\.(?:ts|patch)$|^tsconfig.*\.json$/
const BUILD_NAME = /^[0-9a-f]{16}$/

/** `known`: an earlier result, which saves reading the files that have not been touched since. */
export function readSources(root: string, known: Sources = {}): Sources {
  const sources: Record<string, Sources[string]> = {}
  const addFile = (path: string): void => {
    const stats = statSync(`${root}/${path}`, { throwIfNoEntry: false })
    if (!stats?.isFile()) return
    // Tools such as `cp -p` restore the modification time, but none can restore the change time.
    const status = `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`
    const before = known[path]
    sources[path] =
      before?.status === status ? before : { status, hash: hashOf(readFileSync(`${root}/${path}`)) }
  }
  const addFolder = (folder: string): void => {
    for (const entry of readdirSync(`${root}/${folder}`, { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`
      if (entry.isDirectory() && entry.name !== 'node_modules') addFolder(path)
      else if (SOURCE_NAME.test(entry.name)) addFile(path)
    }
  }
  for (const file of FILES) addFile(file)
  for (const folder of FOLDERS) if (existsSync(join(root, folder))) addFolder(folder)
  return sources
}

/** None for a build that is missing or incomplete. */
export function sourcesOfBuild(folder: string): Sources {
  try {
    return JSON.parse(readFileSync(join(folder, SOURCES_FILE), 'utf8'))
  } catch {
    return {}
  }
}

/** The paths that were edited, added or removed. */
export function changedSources(before: Sources, after: Sources): string[] {
  return [
    ...Object.keys(after).filter((path) => before[path]?.hash !== after[path]?.hash),
    ...Object.keys(before).filter((path) => after[path] === undefined),
  ]
}

/** Where the build of these sources belongs. It depends on their content alone. */
export function rebuiltFolder(root: string, sources: Sources): string {
  const lines = Object.entries(sources).map(([path, { hash }]) => `${path} ${hash}`)
  return join(root, REBUILT, hashOf(lines.sort().join('\n')))
}

export function rebuiltFolders(root: string): string[] {
  const parent = join(root, REBUILT)
  const names = existsSync(parent) ? readdirSync(parent) : []
  return names.filter((name) => BUILD_NAME.test(name)).map((name) => join(parent, name))
}

function hashOf(content: string | Buffer): string {
  return process.getBuiltinModule('node:crypto').hash('sha256', content).slice(0, 16)
}
