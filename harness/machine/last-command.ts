/**
 * The subject of the last `run` in each folder, with the options of its cluster. `compare` executes it without being asked to, so it must be the user's own:
 * it is kept in a private folder of their cache, and never in the project. Its credentials are not kept.
 */
import { createHash } from 'node:crypto'
import { chmod, lstat, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { maskCommand, rememberEnvironment, rememberSecrets } from './credentials.ts'
import { readText } from './files/read.ts'
import { userCache } from './files/user-cache.ts'
import { makeFolder, writeWhole } from './files/write.ts'
import type { Input } from './option.ts'

export type LastCommand = {
  readonly command: string
  /** Those of `CLUSTER_OPTIONS` that were set. */
  readonly options: Input
  readonly ranAt: Date
}

/** A program may form a cluster only with these, for example if its source lists the members. */
const CLUSTER_OPTIONS = ['nodes', 'basePort', 'network']

const PRIVATE = 0o700

/** A cache that cannot be written only costs the user some typing later, so this never throws. */
export async function keepLastCommand(
  folder: string,
  command: string,
  input: Input = {},
): Promise<void> {
  // On other hosts and among scripted peers, these options describe another kind of cluster.
  const isLocal = ['hosts', 'launcher', 'peers'].every((name) => input[name] === undefined)
  const names = isLocal ? CLUSTER_OPTIONS : []
  const options = Object.fromEntries(names.map((name) => [name, input[name]]))
  rememberEnvironment()
  rememberSecrets(command)
  try {
    await makeFolder(commandsFolder())
    if (!(await lstat(commandsFolder())).isDirectory()) return
    await chmod(commandsFolder(), PRIVATE)
    const text = JSON.stringify({ command: maskCommand(command), options })
    await writeWhole(commandsFolder(), await fileNameFor(folder), text)
  } catch {
    // `compare` will ask for --start.
  }
}

export async function lastCommand(folder: string): Promise<LastCommand | undefined> {
  try {
    const { mode, uid } = await lstat(commandsFolder())
    if ((mode & 0o777) !== PRIVATE || !isUser(uid)) return undefined
    const path = join(commandsFolder(), await fileNameFor(folder))
    const { command, options } = JSON.parse(await readText(path))
    return { command, options, ranAt: (await stat(path)).mtime }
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
