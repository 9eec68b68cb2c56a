/**
 * What swimbench remembers about a folder: its last `run`, and its builds. Other commands may execute a note without being asked to, so
 * it must be the user's own. It is kept in a private folder of their cache, and never in the project.
 */

import { createHash } from 'node:crypto'
import { chmod, lstat, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { ZodType } from 'zod'
import { isUsersFolder, PRIVATE } from './files/private-cache.ts'
import { readText } from './files/read.ts'
import { userCache } from './files/user-cache.ts'
import { makeFolder, writeWhole } from './files/write.ts'

/** The one note without a topic. It has its own folder in the cache. */
export const LAST_COMMAND = undefined

type Topic = string | typeof LAST_COMMAND

/** A cache that cannot be written only costs the user some typing later, so this never throws. */
export async function keepNote(folder: string, topic: Topic, note: unknown): Promise<void> {
  try {
    await makeFolder(notesFolder(topic))
    if (!isUsersFolder(await lstat(notesFolder(topic)))) return
    await chmod(notesFolder(topic), PRIVATE)
    await writeWhole(notesFolder(topic), await nameFor(folder, topic), JSON.stringify(note))
  } catch {
    // `compare` will do without it.
  }
}

export async function readNote<T>(
  folder: string,
  topic: string,
  schema: ZodType<T>,
): Promise<T | undefined> {
  return (await readDatedNote(folder, topic, schema.parse))?.note
}

export async function readDatedNote<T>(
  folder: string,
  topic: Topic,
  parse: (note: unknown) => T,
): Promise<{ readonly note: T; readonly keptAt: Date } | undefined> {
  try {
    const entry = await lstat(notesFolder(topic))
    if ((entry.mode & 0o777) !== PRIVATE || !isUsersFolder(entry)) return undefined
    const path = join(notesFolder(topic), await nameFor(folder, topic))
    return { note: parse(JSON.parse(await readText(path))), keptAt: (await stat(path)).mtime }
  } catch {
    return undefined
  }
}

function notesFolder(topic: Topic): string {
  return join(userCache(), topic === LAST_COMMAND ? 'commands' : 'notes')
}

/**
 * A CI job may put its cache inside the checkout, where a clone or an archive could supply files. Those cannot know the inode and
 * the birth time that the folder will get. A new project at the same path does not inherit a note either.
 */
async function nameFor(folder: string, topic: Topic): Promise<string> {
  const { ino, birthtimeNs } = await stat(folder, { bigint: true })
  const identity = [
    await realpath(folder),
    ino,
    birthtimeNs,
    ...(topic === LAST_COMMAND ? [] : [topic]),
  ].join('\0')
  return createHash('sha256').update(identity).digest('hex')
}
