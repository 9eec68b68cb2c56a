/**
 * The subject of the last `run` in each folder. `compare` executes it without being asked to, so it must be the user's own:
 * it is kept in a private folder of their cache, and never in the project. Its credentials are not kept.
 */
import { createHash } from 'node:crypto'
import { chmod, lstat, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { maskCommand, rememberEnvironment, rememberSecrets } from './credentials.ts'
import { readText } from './files/read.ts'
import { userCache } from './files/user-cache.ts'
import { makeFolder, writeWhole } from './files/write.ts'

export type LastCommand = { readonly command: string; readonly ranAt: Date }

const PRIVATE = 0o700

/** A cache that cannot be written only costs the user some typing later, so this never throws. */
export async function keepLastCommand(folder: string, command: string): Promise<void> {
  rememberEnvironment()
  rememberSecrets(command)
  try {
    await makeFolder(commandsFolder())
    if (!(await lstat(commandsFolder())).isDirectory()) return
    await chmod(commandsFolder(), PRIVATE)
    await writeWhole(commandsFolder(), await fileNameFor(folder), maskCommand(command))
  } catch {
    // `compare` will ask for --start.
  }
}

export async function lastCommand(folder: string): Promise<LastCommand | undefined> {
  try {
    const { mode, uid } = await lstat(commandsFolder())
    if ((mode & 0o777) !== PRIVATE || !isUser(uid)) return undefined
    const path = join(commandsFolder(), await fileNameFor(folder))
    return { command: await readText(path), ranAt: (await stat(path)).mtime }
  } catch {
    return undefined
  }
}

function commandsFolder(): string {
  return join(userCache(), 'commands')
}

/**
 * A CI job may put its cache inside the checkout, where a clone or an archive could supply files. Those cannot know the inode and
 * the birth time that the folder will get. A new project at the same path does not inherit a command either.
 */
async function fileNameFor(folder: string): Promise<string> {
  const { ino, birthtimeNs } = await stat(folder, { bigint: true })
  const identity = [await realpath(folder), ino, birthtimeNs].join('\0')
  return createHash('sha256').update(identity).digest('hex')
}

function isUser(uid: number): boolean {
  const own = process.getuid?.()
  return uid === own || (own === 0 && String(uid) === process.env['SUDO_UID'])
}
