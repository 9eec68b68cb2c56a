/**
 * What `compare` remembers about the builds of a folder. It may execute a note without being asked to, so notes are kept like the
 * last command: in a private folder of the user's cache, under a name that no clone or archive can know.
 */
import { createHash } from 'node:crypto'
import { chmod, lstat, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { ZodType } from 'zod'
import { readText } from './files/read.ts'
import { userCache } from './files/user-cache.ts'
import { makeFolder, writeWhole } from './files/write.ts'

const PRIVATE = 0o700

/** A cache that cannot be written only costs the user some typing later, so this never throws. */
export async function keepNote(folder: string, topic: string, note: unknown): Promise<void> {
  try {
    await makeFolder(notesFolder())
    if (!(await lstat(notesFolder())).isDirectory()) return
    await chmod(notesFolder(), PRIVATE)
    await writeWhole(notesFolder(), await nameFor(folder, topic), JSON.stringify(note))
  } catch {
    // `compare` will do without it.
  }
}

export async function readNote<T>(
  folder: string,
  topic: string,
  schema: ZodType<T>,
): Promise<T | undefined> {
  try {
    const { mode, uid } = await lstat(notesFolder())
    if ((mode & 0o777) !== PRIVATE || uid !== process.getuid?.()) return undefined
    const text = await readText(join(notesFolder(), await nameFor(folder, topic)))
    return schema.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

function notesFolder(): string {
  return join(userCache(), 'notes')
}

async function nameFor(folder: string, topic: string): Promise<string> {
  const { ino, birthtimeNs } = await stat(folder, { bigint: true })
  const identity = [await realpath(folder), ino, birthtimeNs, topic].join('\0')
  return createHash('sha256').update(identity).digest('hex')
}
