/**
 * Writes files and folders. A file gets its final name only when it is complete and on disk. An unwritable path
 * produces one clear error.
 */
import { chmodSync, readdirSync, rmSync } from 'node:fs'
import { lstat, mkdir, open, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { systemCode, UserError } from '../errors.ts'
import { failedToWrite, writeFailure } from './capture.ts'
import { handOverAtExit } from './hand-over.ts'
import { isOwnFolder, noteCreated, noteRemoved, UNFINISHED_PREFIX } from './ownership.ts'
import { keepPrivate } from './private-cache.ts'
import { checkoutAround, isWithin } from './read.ts'
import { userCache } from './user-cache.ts'

/** Writes `folder/name` completely or not at all. Content that comes in chunks is gzipped. */
export async function writeWhole(
  folder: string,
  name: string,
  content: string | Uint8Array | Iterable<string>,
): Promise<void> {
  const path = join(folder, name)
  const unfinished = unfinishedPath(path)
  await refuseSpecialFile(path)
  try {
    await makeIgnoredFolder(dirname(path))
    const file = await open(unfinished, 'wx')
    try {
      if (typeof content === 'string' || content instanceof Uint8Array) {
        await file.writeFile(content)
      } else {
        await pipeline(content, createGzip(), async (pieces: AsyncIterable<Uint8Array>) => {
          for await (const piece of pieces) await file.writeFile(piece)
        })
      }
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(unfinished, path)
  } catch (error) {
    await removeLeftovers([unfinished])
    throw error instanceof UserError ? error : writeFailure(path, error)
  }
}

/** A new name beside `path`, for its content while that is being written. */
export function unfinishedPath(path: string): string {
  return join(dirname(path), `.${basename(path)}.${randomSuffix()}.unfinished`)
}

function randomSuffix(): string {
  return Math.random().toString(36).slice(2, 10)
}

/** Renaming a file to `/dev/null`, `/dev/stdout` or a named pipe would replace it. */
async function refuseSpecialFile(path: string): Promise<void> {
  const info = await lstat(path).catch(() => undefined)
  if (info === undefined || info.isFile() || info.isDirectory()) return
  if (info.isSymbolicLink() && dirname(resolve(path)) !== '/dev') return
  throw new UserError(`${path} cannot be written: it is not a regular file`, {
    suggestion: 'Name a file in a writable directory.',
  })
}

/** Renames a file or link to the first free name of the form `PATH.~1~`, and returns that. */
export async function moveToBackup(path: string): Promise<string> {
  await refuseSpecialFile(path)
  for (let number = 1; ; number++) {
    const backup = `${path}.~${number}~`
    // Creating the name reserves it. That fails for an earlier backup, even if it is a dangling link or another process's.
    try {
      await writeFile(backup, '', { flag: 'wx' })
    } catch (error) {
      if (systemCode(error) === 'EEXIST') continue
      throw writeFailure(backup, error)
    }
    try {
      await rename(path, backup)
      return backup
    } catch (error) {
      await removeLeftovers([backup])
      throw writeFailure(path, error)
    }
  }
}

/** Creates a small file, and fails if anything has that name. */
export async function writeNew(path: string, content: string): Promise<void> {
  await writeFile(path, content, { flag: 'wx' }).catch(failedToWrite(path))
}

/** Creates an empty file that only its owner may read, for another program to fill. An existing file stays as it is. */
export async function createPrivate(path: string): Promise<void> {
  await writeFile(path, '', { flag: 'a', mode: 0o600 }).catch(failedToWrite(path))
}

/** Atomically gives its final name to a file that another program wrote. Both paths must be in the same folder. */
export async function finishFile(unfinished: string, path: string): Promise<void> {
  await rename(unfinished, path).catch(failedToWrite(path))
}

/** Makes `path` a link to `name` in the same folder, unless `path` exists or the file system has no links. */
export async function linkToSibling(path: string, name: string): Promise<void> {
  await symlink(name, path, 'dir').catch(() => {})
}

/** Creates a folder and its parents. */
export async function makeFolder(path: string): Promise<void> {
  await makeIgnoredFolder(path).catch(failedToWrite(path))
}

const OUTPUT_FOLDERS: ReadonlySet<string> = new Set(['results', 'traces'])

/**
 * Creates a folder and its parents. A new output folder inside a git checkout gets a .gitignore, because traces are
 * large, and because measuring a working tree must not change it.
 */
async function makeIgnoredFolder(path: string): Promise<void> {
  const firstCreated = await makeWithParents(path)
  if (isWithin(userCache(), path)) keepPrivate(path)
  if (firstCreated === undefined) return
  noteCreated(firstCreated)
  if (path.split(sep).some((name) => OUTPUT_FOLDERS.has(name))) handOverAtExit(firstCreated)
  if (
    !OUTPUT_FOLDERS.has(basename(firstCreated)) ||
    checkoutAround(dirname(resolve(firstCreated))) === undefined
  )
    return
  await writeFile(
    join(firstCreated, '.gitignore'),
    '# Created by swimbench. Delete this file to track the folder in git.\n*\n',
  )
}

/**
 * Returns the first folder that was created. Node's recursive `mkdir` reports a read-only or full file system as ENOENT,
 * and retries forever where a folder that exists answers with ENOENT, as /proc does.
 */
async function makeWithParents(path: string): Promise<string | undefined> {
  try {
    return await makeUnlessPresent(path)
  } catch (error) {
    if (systemCode(error) !== 'ENOENT' || dirname(path) === path) throw error
    const firstCreated = await makeWithParents(dirname(path))
    const created = await makeUnlessPresent(path)
    return firstCreated ?? created
  }
}

/** Returns `path` if this call created it. */
async function makeUnlessPresent(path: string): Promise<string | undefined> {
  try {
    await mkdir(path)
    return path
  } catch (error) {
    const existing = await stat(path).catch(() => undefined)
    if (existing?.isDirectory()) return undefined
    throw error
  }
}

/** Removes files that a tool has left behind, ignoring those that are already gone. */
export async function removeLeftovers(paths: readonly string[]): Promise<void> {
  await Promise.all(paths.map((path) => rm(path, { force: true }).catch(() => {})))
}

/** Changes a file of ours that another process has mapped. */
export async function overwriteFirstByte(path: string, value: number): Promise<void> {
  await writeFile(path, Uint8Array.of(value), { flag: 'r+' }).catch(failedToWrite(path))
}

/** Removes a folder recursively if swimbench made it, and leaves any other as it is. */
export async function removeFolder(path: string): Promise<void> {
  if (!isOwnFolder(path)) return
  await rm(resolve(path), { recursive: true, force: true }).catch(() => removeFolderSync(path))
  noteRemoved(path)
}

/** `removeFolder` for a process that is exiting. */
export function removeFolderSync(path: string): void {
  if (!isOwnFolder(path)) return
  try {
    rmSync(resolve(path), { recursive: true, force: true })
  } catch {
    openFolders(resolve(path))
    rmSync(resolve(path), { recursive: true, force: true })
  }
}

/** A build may leave read-only folders, as Go does for its modules. Links are not followed. */
function openFolders(folder: string): void {
  chmodSync(folder, 0o700)
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) openFolders(join(folder, entry.name))
}

/** Renames the folder first, so that an interrupted removal leaves no part of it under its name. Returns whether it was ours. */
export async function removeFolderAtomically(path: string): Promise<boolean> {
  if (!isOwnFolder(path)) return false
  const doomed = join(dirname(path), `${UNFINISHED_PREFIX}${randomSuffix()}`)
  await rename(path, doomed)
  noteRemoved(path)
  await removeFolder(doomed)
  return true
}
