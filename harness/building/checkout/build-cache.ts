/**
 * The build cache has a folder per build, with its checkout, its log and `build.json`. That file is written last, so
 * a build without it is incomplete. One process at a time builds a commit or a repository.
 */

import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { findProgram, startCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { makeFolder, writeWhole } from '../../machine/files/write.ts'
import { onAbort } from '../../machine/wait.ts'
import { readPlan, writeStored } from '../../store/json-files.ts'
import { digestOf } from '../../subjects/fingerprint.ts'

const MARK_FILE = 'build.json'
const LOCKS = 'locks'

const mark = z.object({
  /** The checked-out commit. */
  checkout: z.string(),
  /** The repository that the checkout came from. */
  repository: z.string(),
  /** A digest of everything that decides what `npm ci` installs: equal digests mean equal `node_modules`. */
  installed: z.string(),
  /** Version of the harness's Node, which builds our agent. */
  node: z.string(),
  /** A sentence for each submodule or Git LFS file that the checkout lacks. */
  missing: z.array(z.string()).optional(),
  /** These tell which files the checkout and the build wrote. A build of an early release lacks them, and is not reused. */
  times: z
    .object({ checkedOutAtMs: z.number(), beganAtMs: z.number(), endedAtMs: z.number() })
    .optional(),
})

export type BuildMark = z.infer<typeof mark>

export type BuildFolders = { readonly folder: string; readonly tree: string }

export function cacheFolder(environment?: NodeJS.ProcessEnv): string {
  return join(userCache(environment), 'builds')
}

export function foldersOfBuild(cache: string, checkout: string): BuildFolders {
  const folder = join(cache, checkout)
  return { folder, tree: join(folder, 'tree') }
}

/** Reads `build.json`. Returns undefined if the build is missing or incomplete. */
export function readMark(folder: string): Promise<BuildMark | undefined> {
  return readPlan(join(folder, MARK_FILE), mark).catch(() => undefined)
}

export function writeMark(folder: string, content: BuildMark): Promise<void> {
  return writeStored(folder, MARK_FILE, content)
}

/** All complete builds. */
export async function listBuilds(cache: string): Promise<(BuildFolders & { mark: BuildMark })[]> {
  const names = await readdir(cache).catch(() => [])
  const builds = names.map(async (name) => {
    const folders = foldersOfBuild(cache, name)
    const buildMark = await readMark(folders.folder)
    return buildMark === undefined ? [] : [{ ...folders, mark: buildMark }]
  })
  return (await Promise.all(builds)).flat()
}

/** Programs that hold a file lock for as long as a child program runs, with their arguments. */
const LOCKERS = [
  { program: 'flock', args: (file: string) => ['--exclusive', file] },
  { program: 'lockf', args: (file: string) => ['-k', file] },
]
/** Backup tools skip folders with this file. */
const TAG_FILE = 'CACHEDIR.TAG'
const TAG = 'Signature: 8a477f597d28d172789f06886806bc55\n# Builds of swimbench; safe to delete.\n'
const WAIT_NOTICE_AFTER_MS = 300

/**
 * Keeps other processes from building `target` until the lock is disposed of. The kernel releases it when
 * this process ends, in whatever way. If neither flock nor lockf is installed, the cache is not locked.
 */
export async function lockCache(
  cache: string,
  signal: AbortSignal,
  onWaiting: () => void,
  target = '',
): Promise<AsyncDisposable> {
  const locks = join(cache, LOCKS)
  await makeFolder(locks)
  if (!existsSync(join(cache, TAG_FILE))) await writeWhole(cache, TAG_FILE, TAG)
  const locker = LOCKERS.find(({ program }) => findProgram(program) !== undefined)
  if (locker === undefined) return { async [Symbol.asyncDispose]() {} }
  const args = [...locker.args(join(locks, digestOf(target))), 'cat']
  // `cat` echoes the line once the lock is held, and exits when we close its stdin.
  const holder = await startCommand(locker.program, args, { stdin: 'pipe', bound: true })
  try {
    using _waiting = setTimeout(onWaiting, WAIT_NOTICE_AFTER_MS)
    using _abort = onAbort(signal, () => holder.stop())
    holder.stdin?.write('locked\n')
    const { done } = await holder.lines().next()
    signal.throwIfAborted()
    if (done === true) {
      throw new UserError(`${cache} could not be locked: ${holder.stderrTail.trim()}`)
    }
  } catch (error) {
    await holder.stop()
    throw error
  }
  return {
    async [Symbol.asyncDispose]() {
      holder.stdin?.end()
      await holder.endWithin(1000)
    },
  }
}
