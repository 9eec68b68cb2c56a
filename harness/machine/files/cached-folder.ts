/** Folders in a cache that several processes share. Each appears complete or not at all. */
import { existsSync } from 'node:fs'
import { cp, mkdtemp, rename, symlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { guardFolder } from '../command.ts'
import { cacheBytesMax, removeAbandoned, trimCache } from './cache-limit.ts'
import { useEntry } from './cache-use.ts'
import { failedToWrite, writeFailure } from './capture.ts'
import { UNFINISHED_PREFIX } from './ownership.ts'
import { makeFolder, removeFolder } from './write.ts'

type Fill = (folders: { readonly output: string; readonly scratch: string }) => Promise<void>

const fillsInProgress = new Map<string, Promise<void>>()

/**
 * Unless `path` exists, creates it from the files that `fill` writes to `output`. Callers in one process share the work.
 * Processes take no lock, because a killed process would leave it behind: the first process to finish wins.
 * The folder is not evicted while this process runs.
 */
export async function cachedFolder(path: string, fill: Fill): Promise<void> {
  await useEntry(path)
  if (existsSync(path)) return
  const completion =
    fillsInProgress.get(path) ?? create(path, fill).finally(() => fillsInProgress.delete(path))
  fillsInProgress.set(path, completion)
  await completion
}

/** Copies files, given by their relative paths, from one folder to another. */
export async function copyFiles(from: string, to: string, files: readonly string[]): Promise<void> {
  for (const file of files) {
    await cp(join(from, file), join(to, file), { dereference: true }).catch(
      failedToWrite(join(to, file)),
    )
  }
}

/** Makes `path` a symbolic link to a folder. */
export async function linkFolder(target: string, path: string): Promise<void> {
  await symlink(target, path, 'junction').catch(failedToWrite(path))
}

/** Makes `path` a symbolic link to a file. Deleting the link, or its folder, does not delete the file. */
export async function linkFile(target: string, path: string): Promise<void> {
  await symlink(target, path).catch(failedToWrite(path))
}

async function create(path: string, fill: Fill): Promise<void> {
  const bytesMax = cacheBytesMax()
  const cache = dirname(path)
  await makeFolder(cache)
  await removeAbandoned(cache)
  const stagingFolder = await mkdtemp(join(cache, UNFINISHED_PREFIX)).catch(failedToWrite(cache))
  const release = guardFolder(stagingFolder)
  try {
    const folders = {
      output: join(stagingFolder, 'output'),
      scratch: join(stagingFolder, 'scratch'),
    }
    await Promise.all(Object.values(folders).map(makeFolder))
    await fill(folders)
    await rename(folders.output, path).catch((error: unknown) => {
      if (!existsSync(path)) throw writeFailure(path, error)
    })
  } finally {
    await removeFolder(stagingFolder)
    release()
  }
  await trimCache(bytesMax)
}
