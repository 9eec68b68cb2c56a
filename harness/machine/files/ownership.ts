/**
 * Decides whether swimbench made a folder. Every recursive removal asks here, so a wrong path from a stored record, an
 * argument or another program costs nothing. The decision is about the real location: a symbolic link in one of our
 * folders does not make its target ours.
 */

import { existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { unlessGone } from '../process-info.ts'
import { withAncestors } from './read.ts'
import { userCache } from './user-cache.ts'

/** The id of a run or measurement, as `newId` writes it. */
const GENERATED_ID = /^\d{8}-\d{6}-.+-[0-9a-z]{4}$/
/** The deepest folder that a measurement removes is `<id>/<commit>/random/<run>`. */
const LEVELS_BELOW_ID_MAX = 3
/** One of these is stored before a measurement's first run. */
const PLANS = ['experiment.json', 'blocks.json', 'bisection.json', 'check.json', 'survey.json']
const TRACE = /(?:^|[\\/])(?:events|journal)\.jsonl$/

/** A cache entry has this prefix while it is being filled or removed. */
export const UNFINISHED_PREFIX = '.unfinished-'
const PROGRAM = /^(?:.+-[0-9a-f]{16}(?:-checked)?|async-profiler-[\d.]+-\w+)$/
/** The build of a commit, with the digest of its recipe. */
const BUILD = /^[0-9a-f]{40,64}(?:-[\w-]+)?$/
const CACHE_PART = /^(?:cargo-target|compiled|(?:host|standalone)-[0-9a-f]{16})$/
/** A build of swimbench's own working tree. */
const REBUILT = /[\\/]dist[\\/]rebuilt[\\/][0-9a-f]{16}$/

const created = new Set<string>()

/** Records that this process has just created the folder. */
export function noteCreated(path: string): void {
  created.add(realLocation(path))
}

export function createdFolders(): string[] {
  return [...created]
}

export function noteRemoved(path: string): void {
  created.delete(realLocation(path))
}

/** Whether this process created the folder, or one above it. */
export function wasCreated(path: string): boolean {
  return withAncestors(realPath(resolve(path))).some((folder) => created.has(folder))
}

export function isGeneratedId(name: string): boolean {
  return GENERATED_ID.test(name)
}

/** The proof is that this process created the folder, that it is part of a stored measurement, or that it is in our cache. */
export function isOwnFolder(path: string): boolean {
  if (lstatSync(resolve(path), { throwIfNoEntry: false })?.isSymbolicLink() !== false) return false
  const location = realLocation(path)
  return (
    wasCreated(location) ||
    withAncestors(location)
      .slice(0, LEVELS_BELOW_ID_MAX + 1)
      .some(isMeasurement) ||
    isCacheEntry(location) ||
    (REBUILT.test(location) && existsSync(join(location, 'agent/main.js'))) ||
    holdsOnlyRandomRuns(location)
  )
}

/** A user's folder can have a name like our ids, so it needs our files too. The plan of a folder in `traces` is in `results`. */
function isMeasurement(folder: string): boolean {
  const id = basename(folder)
  if (!isGeneratedId(id)) return false
  const places = [folder, join(folder, '../../results', id)]
  const hasPlan = places.some((place) => PLANS.some((name) => existsSync(join(place, name))))
  // The library can put the two folders anywhere.
  return hasPlan || readdirSync(folder, { recursive: true }).some((name) => TRACE.test(`${name}`))
}

/** Whether the folder is in the cache and can be made again. */
export function isCacheEntry(path: string): boolean {
  const location = realLocation(path)
  const [parent, name] = [dirname(location), basename(location)]
  if (name.startsWith(UNFINISHED_PREFIX)) return true
  if (BUILD.test(name))
    return existsSync(join(parent, 'CACHEDIR.TAG')) && !holdsMovedRepository(location)
  if (parent === realPath(userCache())) return CACHE_PART.test(name)
  return parent === realPath(join(userCache(), 'programs')) && PROGRAM.test(name)
}

/** Started by git in a submodule, 0.5.0 and 0.6.0 moved its git directory into a build. That may be the only copy. */
export function holdsMovedRepository(build: string): boolean {
  return ['commondir', 'objects'].every((name) => existsSync(join(build, 'tree.git', name)))
}

/** A check can be resumed after its folder was renamed, and then no longer has its id in its path. */
function holdsOnlyRandomRuns(location: string): boolean {
  if (basename(location) !== 'random' || !existsSync(join(location, '../check.json'))) return false
  return readdirSync(location).every((name) => /\.run\d+$/.test(name))
}

/** Resolves the links that lead to `path`, but not `path` itself. */
function realLocation(path: string): string {
  const absolute = resolve(path)
  return join(realPath(dirname(absolute)), basename(absolute))
}

function realPath(path: string): string {
  return unlessGone(path, () => realpathSync.native(path))
}
