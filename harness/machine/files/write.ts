/**
 * Writes files and folders. A file gets its final name only when it is complete and on disk. An unwritable path
 * produces one clear error.
 */
import { existsSync } from 'node:fs'
import { mkdir, open, rename, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { systemCode, UserError } from '../errors.ts'
import { failedToWrite, writeFailure } from './capture.ts'
import { checkoutAround } from './read.ts'

/** Writes `folder/name` completely or not at all. Content that comes in chunks is gzipped. */
export async function writeWhole(
  folder: string,
  name: string,
  content: string | Uint8Array | Iterable<string>,
): Promise<void> {
  const path = join(folder, name)
  const unfinished = join(dirname(path), `.${basename(path)}.unfinished`)
  try {
    await makeIgnoredFolder(dirname(path))
    const file = await open(unfinished, 'w')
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

/** Creates a small file, and fails if anything has that name. */
export async function writeNew(path: string, content: string): Promise<void> {
  await writeFile(path, content, { flag: 'wx' }).catch(failedToWrite(path))
}

/** Atomically gives its final name to a file that another program wrote. Both paths must be in the same folder. */
export async function finishFile(unfinished: string, path: string): Promise<void> {
  await rename(unfinished, path).catch(failedToWrite(path))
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
  if (
    firstCreated === undefined ||
    !OUTPUT_FOLDERS.has(basename(firstCreated)) ||
    checkoutAround(dirname(resolve(firstCreated))) === undefined
  )
    return
  await writeFile(
    join(firstCreated, '.gitignore'),
    '# Created by swimbench. Delete this file to track the folder in git.\n*\n',
  )
}

/** Returns the first folder that was created. */
async function makeWithParents(path: string): Promise<string | undefined> {
  try {
    return await mkdir(path, { recursive: true })
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
    // Node reports a read-only or full file system as ENOENT here. Creating a single level gives the real error.
    let missing = resolve(path)
    while (!existsSync(dirname(missing)) && dirname(missing) !== missing) missing = dirname(missing)
    await mkdir(missing)
    await mkdir(path, { recursive: true })
    return missing
  }
}

/** Removes files that a tool has left behind, ignoring those that are already gone. */
export async function removeLeftovers(paths: readonly string[]): Promise<void> {
  await Promise.all(paths.map((path) => rm(path, { force: true }).catch(() => {})))
}

/** Removes a folder recursively. Use it only for data that can be regenerated. */
export async function removeFolder(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true })
}
