/**
 * The evidence on which a build is reused: the state of everything outside its checkout that it has looked at. No cache key could
 * name that in advance, because it may be any compiler, header, library or settings file, or the absence of one.
 */
import { type BigIntStats, statSync } from 'node:fs'
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path'
import { z } from 'zod'
import { isWithin } from '../../machine/files/read.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { namesIn } from '../../machine/process-info.ts'
import { readPlan, writeStored } from '../../store/json-files.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import type { BuildFolders } from './build-cache.ts'
import type { Accesses } from './build-trace.ts'

const FILE = 'inputs.json'
const ABSENT = 'absent'
/** The kernel's files, git's data and the addresses of hosts are no ingredients of a program. */
const NO_INGREDIENT = /^\/(?:proc|sys|dev|run)\/|\/\.git(?:\/|$)|^\/etc\/(?:hosts|resolv\.conf)$/
/** Node and Go rewrite these now and then. Counting them would only cause needless builds. */
const HOUSEKEEPING = /\/(?:node-compile-cache|go\/telemetry)\/|\/trim\.txt$/
/** A cache entry that is named after a hash keeps its content, although Go, for example, renews its time. */
const NAMED_BY_CONTENT = /\/[0-9a-f]{38,}(?:-[ad])?$/
const INSTALLED = /(?:^|\/)node_modules\//

const buildInputs = z.object({
  /** Without a trace, `programs` has all of `PATH`, and nothing else is known. */
  isTraced: z.boolean(),
  usesServer: z.boolean(),
  /** By their absolute paths. Here and in `own`, a folder that was listed ends with a slash. */
  files: z.record(z.string(), z.string()),
  /** By the names that were sought on `PATH`, whose text differs between terminals. */
  programs: z.record(z.string(), z.string()),
  /** The paths that it has looked at inside its checkout. */
  own: z.array(z.string()),
})

export type BuildInputs = z.infer<typeof buildInputs>

/** Call it when the build has ended. What has changed since `beganAtMs` is its output, or the state of its tools. */
export function inputsOf(
  { read, written, programs, isTraced, usesServer }: Accesses,
  { folder, tree }: BuildFolders,
  beganAtMs: number,
): BuildInputs {
  const isOld = (path: string): boolean => (statsOf(path)?.ctimeMs ?? 0) < beganAtMs
  const onPath = new Set(searchFolders())
  const names = new Set([...programs, ...(isTraced ? [] : [...onPath].flatMap(namesIn))])
  const inputs: BuildInputs = { isTraced, usesServer, files: {}, programs: {}, own: [] }
  for (const path of [...read].sort()) {
    const isListed = path.endsWith('/') && path !== '/'
    if (isWithin(tree, path)) {
      const name = `${relative(tree, path) || '.'}${isListed ? '/' : ''}`
      if (!INSTALLED.test(name)) inputs.own.push(name)
      continue
    }
    const isOurs = [dirname(folder), userCache()].some((cache) => isWithin(cache, path))
    if (isOurs || [NO_INGREDIENT, HOUSEKEEPING, NAMED_BY_CONTENT].some((one) => one.test(path)))
      continue
    if (written.has(path) || !isOld(path)) continue
    const state = stateOf(path)
    if (!isListed && onPath.has(dirname(path))) {
      names.add(basename(path))
      if (isExecutable(path)) continue
    }
    if (isListed || statsOf(path)?.isDirectory() !== true) inputs.files[path] = state
  }
  for (const name of [...names].sort())
    if (programsNamed(name).every(isOld)) inputs.programs[name] = stateOfProgram(name)
  return inputs
}

/** The first input that is no longer as the build found it. */
export function changedInput({ files, programs }: BuildInputs): string | undefined {
  return (
    Object.keys(programs).find((name) => stateOfProgram(name) !== programs[name]) ??
    Object.keys(files).find((path) => stateOf(path) !== files[path])
  )
}

export function readInputs(folder: string): Promise<BuildInputs | undefined> {
  return readPlan(join(folder, FILE), buildInputs).catch(() => undefined)
}

export function writeInputs(folder: string, inputs: BuildInputs): Promise<void> {
  return writeStored(folder, FILE, inputs)
}

/** Changes when any program on `PATH` is installed, replaced or hidden by another. */
export function stateOfAllPrograms(): string {
  const names = [...new Set(searchFolders().flatMap(namesIn))].sort()
  return digestOf(names.map(stateOfProgram).filter(Boolean))
}

/** Covers every program of this name, because a wrapper such as ccache calls the next one. */
export function stateOfProgram(name: string): string {
  return [...new Set(programsNamed(name).map(stateOf))].join()
}

/** Installers keep modification times, but no program can keep a change time. */
export function stateOf(path: string): string {
  const stats = statsOf(path)
  if (stats === undefined) return ABSENT
  return stats.isDirectory()
    ? digestOf(namesIn(path).sort())
    : [stats.ino, stats.size, stats.ctimeNs].join(' ')
}

function programsNamed(name: string): string[] {
  return searchFolders()
    .map((folder) => join(folder, name))
    .filter(isExecutable)
}

function searchFolders(): string[] {
  const folders = (process.env['PATH'] ?? '').split(delimiter)
  return folders.filter((folder) => folder.startsWith('/')).map((folder) => resolve(folder))
}

function isExecutable(path: string): boolean {
  const stats = statsOf(path)
  return stats?.isFile() === true && (stats.mode & 0o111n) !== 0n
}

function statsOf(path: string): BigIntStats | undefined {
  try {
    return statSync(path, { bigint: true, throwIfNoEntry: false })
  } catch {
    return undefined
  }
}
