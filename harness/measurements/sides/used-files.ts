/**
 * Finds the files of a checkout that its program uses: those that a member loads, and those that are compiled into it. That the build has
 * opened a file is not enough, because it also opens generators, and git opens every file.
 */
import { readFileSync } from 'node:fs'
import { basename, dirname, extname, isAbsolute, relative } from 'node:path'
import { CODE_FILE, COMPILED } from '../../../analysis/records/executed.ts'
import type { BuiltProject } from '../../building/checkout/build-project.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { isRegular, isWithin } from '../../machine/files/read.ts'

/** A side, and the absolute paths of all that its first member has run or read. Unless that `isObserved`, they are only those of its command. */
export type Inputs = {
  readonly built: BuiltProject
  readonly loaded: readonly string[]
  readonly isObserved: boolean
}

const TRANSPILED = /\.[cm]?[jt]sx?$/
/** A statement that imports, includes or embeds a file, in C, Go, JavaScript, Python, Ruby or Rust. */
const IMPORT =
  /^[ \t]*(?:import|from \S+ import|# *(?:include|embed)|\/\/go:embed)\b.*|\b(?:from|require(?:_relative)?|import|include\w*!)\s?\(?["'][^"'\s]+["']/gm
const QUOTED = /["'`<][^"'`<>]+["'`>]/g
const CONSTRAINT = /^\/\/ ?(?:go:|\+)build /m
const EXCLUDED = /^\/\/ ?(?:go:|\+)build ignore\b/m

/** Relative to the checkout. `skipped` has files that are known not to be compiled in. */
export function usedFiles(
  { built, loaded, isObserved }: Inputs,
  skipped: ReadonlySet<string>,
): Set<string> {
  const { repository, folder, tree, commit, given, reads, hasBuilt } = built
  const tracked = [...commit.ids.keys()]
  const files = new Set([...tracked, ...given.code, ...given.settings])
  const own = loaded.filter((path) => isWithin(tree, path)).map((path) => relative(tree, path))
  const outputs = loaded.filter(
    (path) =>
      isWithin(folder, path) &&
      !files.has(relative(tree, path)) &&
      !path.includes('/node_modules/'),
  )
  const scripts = outputs.filter((path) => TRANSPILED.test(path))
  // Unless the members run a script that the build has written, it has read JavaScript only to run or to check it.
  const isSource = (path: string): boolean =>
    COMPILED.test(path) || ((scripts.length > 0 || !isObserved) && TRANSPILED.test(path))
  const sources = hasBuilt ? tracked.filter(isSource) : []
  const read = sources.filter((path) => !skipped.has(path) && (reads?.has(path) ?? true))
  // The standard library has files of the same names.
  const isOwn = (name: string): boolean =>
    !isAbsolute(name) || isWithin(repository, name) || isWithin(tree, name)
  const names = [...scripts, ...outputs.flatMap(sourcesNamedIn).filter(isOwn)]
  const compiled = compiledAmong(read, sources, names, tree)
  return withImports([...own, ...compiled], [...files], tree)
}

/** An executable names its source files in its symbols, or for stack traces. Cargo lists them beside it. */
export function sourcesNamedIn(path: string): string[] {
  using elf = ElfFile.open(path)
  if (elf === undefined) return []
  const texts = [path, `${path}.d`].filter(isRegular).map((one) => readFileSync(one, 'latin1'))
  const words = texts.flatMap((text) => text.match(/[\w./+-]{3,}/g) ?? [])
  return [...new Set(words.filter((word) => COMPILED.test(word)))]
}

/** A program that names no source of a language, such as a stripped one or a jar, is made of all that its build has read. */
function compiledAmong(read: string[], files: string[], names: string[], tree: string): string[] {
  const sources = Map.groupBy(files, (path) => basename(keyOf(path)))
  const named = new Set(names.flatMap((name) => closest(name, sources.get(basename(keyOf(name))))))
  const languages = new Set(named.values().map(languageOf))
  const packages = new Set(
    named
      .values()
      .filter((path) => path.endsWith('.go'))
      .map(dirname),
  )
  return read.filter((path) => {
    if (!path.endsWith('.go')) return named.has(path) || !languages.has(languageOf(path))
    const text = readManifest(tree, path)
    // A file with nothing but constants and types is compiled with its package.
    const isInPackage = packages.has(dirname(path)) && !CONSTRAINT.test(text)
    return !EXCLUDED.test(text) && (named.has(path) || isInPackage || packages.size === 0)
  })
}

/** A header belongs to the source that includes it. */
function languageOf(path: string): string {
  if (TRANSPILED.test(path)) return 'js'
  return /\.[ch](?:c|h|pp|xx)?$/.test(path) ? 'c' : extname(path)
}

/** `src/a.ts` becomes `dist/a.js`. */
function keyOf(path: string): string {
  return path.replace(TRANSPILED, '.js')
}

/** The files whose paths end most like the name. A compiler gives all of a path or its end, whereas a script is written to another folder. */
function closest(name: string, files: readonly string[] = []): string[] {
  const wanted = keyOf(name)
    .split('/')
    .filter((part) => !/^\.*$/.test(part))
    .toReversed()
  const scoreOf = (path: string): number => {
    const parts = keyOf(path).split('/').toReversed()
    const differingAt = parts.findIndex((part, at) => part !== wanted[at])
    if (differingAt === -1) return parts.length + 0.5
    return differingAt === wanted.length || TRANSPILED.test(name) ? differingAt : 0
  }
  const best = Math.max(1, ...files.map(scoreOf))
  return files.filter((path) => scoreOf(path) === best)
}

/** Adds what the used code includes or imports, because a member may load a module long after its start. */
function withImports(
  roots: readonly string[],
  files: readonly string[],
  tree: string,
): Set<string> {
  const used = new Set(roots)
  const byName = Map.groupBy(files, importName)
  // A name that has been resolved does not also mean another file.
  for (const path of roots) byName.delete(importName(path))
  for (const path of used) {
    if (!CODE_FILE.test(path) && !TRANSPILED.test(path)) continue
    const lines = readManifest(tree, path).match(IMPORT) ?? []
    const words = lines.flatMap(
      (line) => (line.match(QUOTED) ?? [line]).join(' ').match(/[\w.-]+/g) ?? [],
    )
    for (const name of words.flatMap((word) => [word, ...word.split('.')])) {
      for (const other of byName.get(name) ?? []) used.add(other)
      byName.delete(name)
    }
  }
  return used
}

/** A module is imported without its extension, and a package by its folder. Any other file is included by its whole name. */
function importName(path: string): string {
  const isModule = TRANSPILED.test(path) || (CODE_FILE.test(path) && !COMPILED.test(path))
  if (!isModule) return basename(path)
  const stem = basename(path, extname(path))
  return ['__init__', 'index'].includes(stem) ? basename(dirname(path)) : stem
}
