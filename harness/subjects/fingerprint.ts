/** Hashes the files that a member program consists of, so that a resumed measurement can name what has changed. */

import { createHash } from 'node:crypto'
import { createReadStream, readFileSync, statSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { basename, dirname, extname, join, relative, resolve } from 'node:path'
import { configFrom } from '../../agent/protocol/presets.ts'
import { findProgram } from '../machine/command.ts'
import { maskCommand } from '../machine/credentials.ts'
import { unlessGone } from '../machine/process-info.ts'
import type { MemberProgram } from './implementation.ts'
import { sampleCommand } from './sample-command.ts'

/** A short hash by file name, and the program's version under `version`. */
export type Fingerprint = Readonly<Record<string, string>>

const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|sh|pl|lua|exs?|go|java)$/
/** Files that members write. They change while the program does not, so they are not hashed. */
const OUTPUT = /\.(?:log|out|err|pid|lock|jsonl)$/
const SCRIPT_BYTES_MAX = 1024 ** 2
const FILES_MAX = 500
const LARGE_BYTES = 16 * 1024 ** 2
/** A file that changed more recently could change again and keep its change time. */
const SETTLED_MS = 3000

/** A comparison asks five times for the digest of a runtime such as Node.js, which has over 100 MB. */
const largeFileDigests = new Map<string, string>()

/** Covers the executable, the files on its command line, and the scripts and executables that those name. */
export async function fingerprintOf(program: MemberProgram): Promise<Fingerprint> {
  const { file, args, cwd = '.' } = sampleCommand(program, configFrom('default'))
  const words = [executablePath(file), ...args, ...(program.files ?? [])]
  const files = new Set(pathsAmong([...words, ...(program.sources ?? [])], cwd))
  const entry = program.isOurs ? [...files].find((path) => SCRIPT.test(path)) : undefined
  if (entry !== undefined) return { 'the agent': await hashFolder(dirname(entry)) }
  const { version } = program
  return { ...(version !== undefined && { version }), ...(await fingerprintOfFiles(files, cwd)) }
}

export function executablePath(file: string): string {
  return file.includes('/') ? file : (findProgram(file) ?? file)
}

export function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12)
}

/** Tells the runs of two typed commands apart. Credentials are left out, because a short one could be guessed from a digest. */
export function commandDigest({ typedCommand }: MemberProgram): string | undefined {
  return typedCommand && digestOf(maskCommand(typedCommand))
}

/** The files that the words of a command line name, also as in `--config=FILE` or a class path. */
export function pathsAmong(words: readonly string[], cwd: string): string[] {
  return words
    .flatMap((word) => [word, ...word.split(/[=:\s]/)])
    .map((word) => resolve(cwd, word))
    .filter((path) => modeOf(path) !== undefined && !OUTPUT.test(path))
}

/** Hashes the files, and the scripts and executables that they refer to. Paths without a file are left out. */
export async function fingerprintOfFiles(paths: Iterable<string>, cwd = '.'): Promise<Fingerprint> {
  const hashes = new Map<string, string>()
  for (const path of await withReferencedFiles(paths, cwd)) {
    const name = relative(cwd, path).startsWith('..') ? basename(path) : relative(cwd, path)
    hashes.set(name, `${hashes.get(name) ?? ''}${await hashFiles([path])}`)
  }
  return Object.fromEntries(hashes)
}

/** Adds the scripts and executables that the files refer to, directly or not. */
export async function withReferencedFiles(paths: Iterable<string>, cwd: string): Promise<string[]> {
  const files = new Set([...paths].filter((path) => modeOf(path) !== undefined))
  const tried = new Set<string>()
  // The loop also visits the files that it adds.
  for (const script of files) {
    if (files.size >= FILES_MAX) break
    for (const path of await pathsNamedBy(script, cwd)) {
      if (!tried.has(path) && isProgramFile(path)) files.add(path)
      tried.add(path)
    }
  }
  return [...files]
}

/** The names whose hashes differ, or that only one side has. */
export function changedFiles(before: Fingerprint, after: Fingerprint): string[] {
  return Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name])
}

/** Any word of a script may be an import or a command. Returns the path of each, next to the script and in `cwd`. */
async function pathsNamedBy(script: string, cwd: string): Promise<string[]> {
  if (statSync(script).size > SCRIPT_BYTES_MAX) return []
  const text = await readFile(script, 'latin1').catch(() => '')
  if (!SCRIPT.test(script) && !text.startsWith('#!')) return []
  const extension = extname(script)
  return [...new Set(text.match(/[\w./-]+/g))]
    .flatMap((word) => [
      word,
      `.${word}`,
      `${word.replaceAll(/(?<=\w)\.(?=\w)/g, '/')}${extension}`,
    ])
    .filter((word) => !word.startsWith('/'))
    .flatMap((word) => [resolve(dirname(script), word), resolve(cwd, word)])
}

export function isProgramFile(path: string): boolean {
  const mode = modeOf(path)
  return mode !== undefined && (SCRIPT.test(path) || (mode & 0o111) !== 0)
}

/** Undefined for anything but a regular file, including words that cannot be paths. */
function modeOf(path: string): number | undefined {
  // Most words name nothing, and an error costs several times as much as the call.
  const stats = unlessGone(undefined, () => statSync(path, { throwIfNoEntry: false }))
  return stats?.isFile() === true ? stats.mode : undefined
}

async function hashFolder(folder: string): Promise<string> {
  const names = (await readdir(folder, { recursive: true })).filter((name) => SCRIPT.test(name))
  return await hashFiles(names.sort().map((name) => join(folder, name)))
}

export async function hashFiles(paths: readonly string[]): Promise<string> {
  const [path, ...others] = paths
  const info = path && others.length === 0 ? await stat(path).catch(() => undefined) : undefined
  if (info === undefined || info.size < LARGE_BYTES || Date.now() - info.ctimeMs < SETTLED_MS)
    return await hashContent(paths)
  const identity = [info.dev, info.ino, info.size, info.ctimeMs].join()
  const digest = largeFileDigests.get(identity) ?? (await hashContent(paths))
  largeFileDigests.set(identity, digest)
  return digest
}

async function hashContent(paths: readonly string[]): Promise<string> {
  const hash = createHash('sha256')
  try {
    for (const path of paths) {
      // A stream costs more than a small file does.
      if (statSync(path).size < LARGE_BYTES) hash.update(readFileSync(path))
      else for await (const chunk of createReadStream(path)) hash.update(chunk)
    }
  } catch {
    // An executable need not be readable.
    return 'unreadable'
  }
  return hash.digest('hex').slice(0, 12)
}
