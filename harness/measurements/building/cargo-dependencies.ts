/**
 * Copies compiled crates from the `target` of a donor into a new checkout. Only crates from a registry or from git are copied. Their
 * source cannot change, and Cargo itself checks their versions, features, flags and compiler. The project's own crates, which
 * Cargo judges by modification times, are always compiled again. The donor is only read, and Cargo may be running in it.
 */

import { existsSync, lstatSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { cacheBytesMax } from '../../machine/files/cache-limit.ts'
import { isWithin } from '../../machine/files/read.ts'
import { makeFolder, removeLeftovers } from '../../machine/files/write.ts'
import { namesIn } from '../../machine/process-info.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { stateOf } from './surroundings.ts'

/** Where a build puts its crates: `output` is relative to each of `roots`, which are the folders of the manifests in a tree. */
export type CargoLayout = { readonly roots: readonly string[]; readonly output: string }

/** Cargo names the files of each compilation after its package, with a hash of its settings. */
const UNIT = /^(.+)-([0-9a-f]{16})(?:\.[\w.]+)?$/
const FINGERPRINTS = '.fingerprint'
/** Cargo writes this into a unit's fingerprint folder when it starts the compiler. */
const INVOKED_FILE = 'invoked.timestamp'
const PATHS_PER_CALL = 300
const COPY_TIMEOUT_MS = 120_000

/** A script that calls Cargo is presumed to build for release. A wrong guess only costs time. */
export function outputFolder(command: string): string {
  const isDebug = /\bcargo build\b/.test(command) && !/ (?:--release|-r)\b/.test(command)
  const profile = /--profile[ =]([\w-]+)/.exec(command)?.[1] ?? (isDebug ? 'dev' : 'release')
  const platform = /--target[ =]([\w-]+)/.exec(command)?.[1] ?? ''
  return join('target', platform, profile === 'dev' ? 'debug' : profile)
}

/**
 * Whether a running build in `tree` has only its own crates left to compile. Cargo makes the fingerprint folders of all units before
 * it starts the first, so once one of the project's own has started, every dependency that is still to come shows as unfinished.
 */
export function hasAllDependencies(tree: string, { roots, output }: CargoLayout): boolean {
  const states = roots.flatMap((root) => {
    const folder = join(tree, root, output, FINGERPRINTS)
    const units = namesIn(folder)
    if (units.length === 0) return []
    const fetched = fetchedPackages([join(tree, root)])
    const isFetched = (unit: string): boolean => fetched.has(UNIT.exec(unit)?.[1])
    return (
      units.some((unit) => !isFetched(unit) && existsSync(join(folder, unit, INVOKED_FILE))) &&
      units.every((unit) => !isFetched(unit) || isFinished(dirname(folder), unit))
    )
  })
  return states.length > 0 && states.every(Boolean)
}

/** Returns whether the donor had anything to copy. */
export async function copyCrates(
  donor: string,
  tree: string,
  { roots, output }: CargoLayout,
): Promise<boolean> {
  let hasCopied = false
  for (const root of roots) if (await copyOutput(donor, tree, root, output)) hasCopied = true
  return hasCopied
}

async function copyOutput(
  donor: string,
  tree: string,
  root: string,
  output: string,
): Promise<boolean> {
  const [from, to] = [join(donor, root, output), join(tree, root, output)]
  // A committed `target` may be a link to any folder.
  if (!existsSync(from) || namesIn(join(tree, root)).includes('target')) return false
  const fetched = fetchedPackages([join(donor, root), join(tree, root)])
  const stateOfUnit = (unit: string): string => filesOf(from, unit).map(stateOf).join()
  const all = namesIn(join(from, FINGERPRINTS))
  const statesBefore = new Map(all.map((unit) => [unit, stateOfUnit(unit)]))
  const lists = namesIn(join(from, 'deps')).filter((name) => name.endsWith('.d'))
  const units = all.filter(
    (unit) =>
      fetched.has(UNIT.exec(unit)?.[1]) &&
      isFinished(from, unit) &&
      !namesProjectFile(unit, lists, from, donor),
  )
  const hashes = new Set(units.map((name) => UNIT.exec(name)?.[2]))
  const pathsIn = (part: string): string[] =>
    namesIn(join(from, part))
      .filter((name) => hashes.has(UNIT.exec(name)?.[2]))
      .map((name) => join(from, part, name))
  // Cargo never removes the output of earlier versions and compilers.
  if (units.length === 0 || bytesOf(pathsIn('deps')) > cacheBytesMax() / 2) return false
  // Cargo trusts only output that has a fingerprint, so these come last.
  for (const part of ['deps', 'build', FINGERPRINTS])
    if (!(await copyWithTimes(pathsIn(part), join(to, part)))) break
  // Cargo empties a fingerprint before it touches the output, so a unit whose fingerprint is as before was copied whole.
  for (const unit of units.filter((one) => stateOfUnit(one) !== statesBefore.get(one)))
    await removeLeftovers(filesOf(to, unit))
  return true
}

/** The files in the fingerprint folder of a unit. */
function filesOf(output: string, unit: string): string[] {
  const folder = join(output, FINGERPRINTS, unit)
  return namesIn(folder).map((name) => join(folder, name))
}

/** A unit's fingerprint is the file that has a twin in JSON. It is missing or empty until the unit has been compiled. */
function isFinished(output: string, unit: string): boolean {
  const twins = filesOf(output, unit).filter((path) => path.endsWith('.json'))
  const fingerprints = twins.map((path) => path.slice(0, -'.json'.length))
  return fingerprints.length > 0 && fingerprints.every((path) => bytesOf([path]) > 0)
}

/**
 * Whether a unit has told Cargo that it depends on a file of the project. It does so by an absolute path, so Cargo would go on
 * watching the donor's file. `from` is the donor's output folder, and `lists` has the names of the `.d` files in its `deps`.
 */
function namesProjectFile(
  unit: string,
  lists: readonly string[],
  from: string,
  donor: string,
): boolean {
  const ofScript = namesIn(join(from, 'build', unit)).filter((name) => /^output$|\.d$/.test(name))
  const ofLibrary = lists.filter((name) => name.endsWith(`${unit.slice(-17)}.d`))
  const texts = [
    ...ofScript.map((name) => readManifest(join(from, 'build', unit), name)),
    ...ofLibrary.map((name) => readManifest(join(from, 'deps'), name)),
  ]
  const tails = texts.flatMap((text) => text.replaceAll('\\ ', ' ').split(donor).slice(1))
  return tails.some((tail) => !isWithin(from, join(donor, /^[^\s:]*/.exec(tail)?.[0] ?? '')))
}

/** The names of the packages that none of the lock files in these folders takes from a path. */
function fetchedPackages(folders: readonly string[]): Set<string | undefined> {
  const entries = folders.flatMap((one) =>
    readManifest(one, 'Cargo.lock').split('[[package]]').slice(1),
  )
  const nameOf = (entry: string): string | undefined => /^name = "(.+)"/m.exec(entry)?.[1]
  const local = entries.filter((entry) => !/^source = /m.test(entry)).map(nameOf)
  return new Set(entries.map(nameOf).filter((name) => !local.includes(name)))
}

function bytesOf(paths: readonly string[]): number {
  const sizes = paths.map((path) => lstatSync(path, { throwIfNoEntry: false })?.size ?? 0)
  return sizes.reduce((total, size) => total + size, 0)
}

/** Cargo compares the times of a crate and its dependencies more precisely than Node can set them. */
async function copyWithTimes(paths: readonly string[], folder: string): Promise<boolean> {
  await makeFolder(folder)
  for (let start = 0; start < paths.length; start += PATHS_PER_CALL) {
    // Links are followed, so that the build cannot write through one into the donor.
    const args = ['-pRL', ...paths.slice(start, start + PATHS_PER_CALL), folder]
    const { exit } = await runCommand('cp', args, { timeoutMs: COPY_TIMEOUT_MS })
    if (exit.code !== 0) return false
  }
  return true
}
