/**
 * Gives a new checkout the crates that an earlier build has compiled. Only crates from a registry or from git are copied. Their
 * source cannot change, and Cargo itself checks their versions, features, flags and compiler. The project's own crates, which
 * Cargo judges by modification times, are always compiled again.
 *
 * But a build script or macro of a dependency can read any variable or file, without telling Cargo. So the earlier build must have
 * had the same variables and inputs, and the same settings files in its checkout. That excludes the user's own `target`, of which
 * none of this is known.
 */
import { existsSync, lstatSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { cacheBytesMax } from '../../machine/files/cache-limit.ts'
import { useEntry } from '../../machine/files/cache-use.ts'
import { isWithin } from '../../machine/files/read.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { listFiles } from '../../machine/git.ts'
import { namesIn } from '../../machine/process-info.ts'
import { readCargoManifest } from '../../subjects/building/cargo-manifest.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { hashFiles } from '../../subjects/fingerprint.ts'
import { listBuilds } from './build-cache.ts'
import { type BuildInputs, changedInput, readInputs } from './build-inputs.ts'
import type { Accesses } from './build-trace.ts'
import { REQUIREMENT_TABLE } from './requirements.ts'

/** Cargo names the files of each compilation after its package, with a hash of its settings. */
const UNIT = /^(.+)-([0-9a-f]{16})(?:\.[\w.]+)?$/
const FINGERPRINTS = '.fingerprint'
const PATHS_PER_CALL = 300
const COPY_TIMEOUT_MS = 120_000
/** Earlier builds may be of other branches, with other settings. */
const DONORS_MAX = 4
/** Cargo's knowledge of the available versions. It compares the chosen ones itself. */
const INDEX = /\/(?:registry\/index|git\/db)\//
/** What an ordinary edit changes. A dependency that includes such a file names it to Cargo. */
const NO_SETTING = /\.(?:rs|md)$|(?:^|\/)Cargo\.lock$/

/** `family` is in the names of the builds with the same commands and variables. What the donor used is added to `accesses`. */
export async function reuseCrates(
  tree: string,
  command: string,
  accesses: Accesses,
  { repository, family, cache }: Readonly<Record<'repository' | 'family' | 'cache', string>>,
): Promise<void> {
  const files = await listFiles(tree, ['--', ':(glob)**/Cargo.toml', '*/.cargo-checksum.json'])
  // Vendored crates count as a registry's, although a commit can edit them.
  if (files.length === 0 || files.some((path) => path.endsWith('.json'))) return
  const donors = (await listBuilds(cache)).filter(
    ({ mark, folder }) => mark.repository === repository && basename(folder).includes(family),
  )
  for (const donor of donors.slice(0, DONORS_MAX)) {
    await using _use = await useEntry(donor.folder)
    const inputs = await readInputs(donor.folder)
    if (inputs === undefined) continue
    const used = Object.entries(inputs.files).filter(([path]) => !INDEX.test(path))
    if (changedInput({ ...inputs, files: Object.fromEntries(used) }) !== undefined) continue
    if (!(await haveSameSettings(donor.tree, tree, inputs))) continue
    for (const root of files.map(dirname))
      await copyCrates(donor.tree, tree, root, outputFolder(command))
    for (const [path] of used) accesses.read.add(path)
    for (const path of inputs.own) accesses.read.add(join(tree, path))
    for (const name of Object.keys(inputs.programs)) accesses.programs.add(name)
    accesses.isTraced &&= inputs.isTraced
    return
  }
}

/** Whether the new checkout has the same files as the donor's, as far as the donor's build has looked at them. */
async function haveSameSettings(
  donor: string,
  tree: string,
  { own, isTraced }: BuildInputs,
): Promise<boolean> {
  const listing = ['--cached', '--recurse-submodules']
  const [before, after, supplied] = await Promise.all([
    listFiles(donor, listing),
    listFiles(tree, listing),
    listFiles(tree, ['--others']),
  ])
  const seen = new Set(own)
  for (const path of new Set([...before, ...after, ...supplied])) {
    if (NO_SETTING.test(path)) continue
    const [old, current] = [join(donor, path), join(tree, path)]
    if (existsSync(old) !== existsSync(current) && seen.has(`${dirname(path)}/`)) return false
    if (isTraced && !seen.has(path)) continue
    if ((await settingsIn(old)) !== (await settingsIn(current))) return false
  }
  return true
}

/** A dependency may read the metadata in a manifest. Cargo itself follows a change of the requirements. */
async function settingsIn(path: string): Promise<string> {
  if (basename(path) !== 'Cargo.toml') return await hashFiles([path])
  return JSON.stringify(readCargoManifest(dirname(path)), (key, value) =>
    REQUIREMENT_TABLE.test(key) ? undefined : value,
  )
}

/** A script that calls Cargo is presumed to build for release. A wrong guess only costs time. */
function outputFolder(command: string): string {
  const isDebug = /\bcargo build\b/.test(command) && !/ (?:--release|-r)\b/.test(command)
  const profile = /--profile[ =]([\w-]+)/.exec(command)?.[1] ?? (isDebug ? 'dev' : 'release')
  const platform = /--target[ =]([\w-]+)/.exec(command)?.[1] ?? ''
  return join('target', platform, profile === 'dev' ? 'debug' : profile)
}

/** `folder` is that of a manifest, in both trees. */
async function copyCrates(
  donorTree: string,
  tree: string,
  folder: string,
  output: string,
): Promise<void> {
  const [donor, root] = [join(donorTree, folder), join(tree, folder)]
  const [from, to] = [join(donor, output), join(root, output)]
  // A committed `target` may be a link to any folder.
  if (!existsSync(from) || namesIn(root).includes('target')) return
  const fetched = fetchedPackages([donor, root].map((one) => readManifest(one, 'Cargo.lock')))
  const units = namesIn(join(from, FINGERPRINTS)).filter(
    (name) => fetched.has(UNIT.exec(name)?.[1] ?? '') && !namesProjectFile(name, from, donorTree),
  )
  const hashes = new Set(units.map((name) => UNIT.exec(name)?.[2]))
  const pathsIn = (part: string): string[] =>
    namesIn(join(from, part))
      .filter((name) => hashes.has(UNIT.exec(name)?.[2]))
      .map((name) => join(from, part, name))
  // Cargo never removes the output of earlier versions and compilers.
  if (units.length === 0 || bytesOf(pathsIn('deps')) > cacheBytesMax() / 2) return
  // Cargo trusts only output that has a fingerprint, so these come last.
  for (const part of ['deps', 'build', FINGERPRINTS]) {
    if (!(await copyWithTimes(pathsIn(part), join(to, part)))) return
  }
}

/**
 * Whether a unit has told Cargo that it depends on a file of the project. It does so by an absolute path, so Cargo would go on
 * watching the donor's file. `from` is the donor's output folder.
 */
function namesProjectFile(unit: string, from: string, donorTree: string): boolean {
  const ofScript = namesIn(join(from, 'build', unit)).filter((name) => /^output$|\.d$/.test(name))
  const ofLibrary = namesIn(join(from, 'deps')).filter((name) =>
    name.endsWith(`${unit.slice(-17)}.d`),
  )
  const lists = [
    ...ofScript.map((name) => readManifest(join(from, 'build', unit), name)),
    ...ofLibrary.map((name) => readManifest(join(from, 'deps'), name)),
  ]
  const tails = lists.flatMap((text) => text.replaceAll('\\ ', ' ').split(donorTree).slice(1))
  return tails.some((tail) => !isWithin(from, join(donorTree, /^[^\s:]*/.exec(tail)?.[0] ?? '')))
}

/** The names of the packages that none of these lock files takes from a path. */
function fetchedPackages(locks: readonly string[]): Set<string | undefined> {
  const entries = locks.flatMap((text) => text.split('[[package]]').slice(1))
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
