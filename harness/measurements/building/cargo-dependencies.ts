/**
 * Gives a new checkout the crates that an earlier build has compiled. Only crates from a registry or from git are copied. Their
 * source cannot change, and Cargo itself checks their versions, features, flags and compiler. The project's own crates, which
 * Cargo judges by modification times, are always compiled again.
 */
import { existsSync, lstatSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { cacheBytesMax } from '../../machine/files/cache-limit.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { listFiles } from '../../machine/git.ts'
import { namesIn } from '../../machine/process-info.ts'
import { readManifest } from '../../subjects/building/checkout.ts'

/** Cargo names the files of each compilation after its package, with a hash of its settings. */
const UNIT = /^(.+)-([0-9a-f]{16})(?:\.[\w.]+)?$/
const FINGERPRINTS = '.fingerprint'
const PATHS_PER_CALL = 300
const COPY_TIMEOUT_MS = 120_000

/** `donors` are other trees of the project, the best first. They are only read. */
export async function reuseCrates(
  tree: string,
  donors: readonly string[],
  command: string,
): Promise<void> {
  const files = await listFiles(tree, ['--', ':(glob)**/Cargo.toml', '*/.cargo-checksum.json'])
  // Vendored crates count as a registry's, although a commit can edit them.
  if (files.some((path) => path.endsWith('.json'))) return
  for (const root of files.map(dirname)) {
    for (const donor of donors) {
      if (await copyCrates(join(donor, root), join(tree, root), outputFolder(command))) break
    }
  }
}

/** A script that calls Cargo is presumed to build for release. A wrong guess only costs time. */
function outputFolder(command: string): string {
  const isDebug = /\bcargo build\b/.test(command) && !/ (?:--release|-r)\b/.test(command)
  const profile = /--profile[ =]([\w-]+)/.exec(command)?.[1] ?? (isDebug ? 'dev' : 'release')
  const platform = /--target[ =]([\w-]+)/.exec(command)?.[1] ?? ''
  return join('target', platform, profile === 'dev' ? 'debug' : profile)
}

/** Returns whether the donor had crates to offer. */
async function copyCrates(donor: string, root: string, output: string): Promise<boolean> {
  const [from, to] = [join(donor, output), join(root, output)]
  // A committed `target` may be a link to any folder.
  if (!existsSync(from) || namesIn(root).includes('target')) return false
  const beganAtMs = Date.now()
  const fetched = fetchedPackages([donor, root].map((one) => readManifest(one, 'Cargo.lock')))
  const units = namesIn(join(from, FINGERPRINTS)).filter((name) =>
    fetched.has(UNIT.exec(name)?.[1] ?? ''),
  )
  const hashes = new Set(units.map((name) => UNIT.exec(name)?.[2]))
  const pathsIn = (part: string): string[] =>
    namesIn(join(from, part))
      .filter((name) => hashes.has(UNIT.exec(name)?.[2]))
      .map((name) => join(from, part, name))
  // Cargo never removes the output of earlier versions and compilers.
  if (units.length === 0 || bytesOf(pathsIn('deps')) > cacheBytesMax() / 2) return false
  for (const part of ['deps', 'build']) {
    if (!(await copyWithTimes(pathsIn(part), join(to, part)))) return true
  }
  // Cargo trusts only output that has a fingerprint. So these come last, without any that another Cargo has written meanwhile.
  const settled = pathsIn(FINGERPRINTS).filter((folder) => isUnchangedSince(folder, beganAtMs))
  await copyWithTimes(settled, join(to, FINGERPRINTS))
  return true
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

function isUnchangedSince(folder: string, timeMs: number): boolean {
  return namesIn(folder).every(
    (name) =>
      (lstatSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? timeMs) < timeMs,
  )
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
