/** A folder for files that are needed only for a moment. */
import { existsSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { guardFolder } from '../command.ts'
import { failedToWrite } from './capture.ts'
import { noteCreated } from './ownership.ts'
import { isWritable } from './read.ts'
import { temporaryDirectory } from './user-cache.ts'
import { removeFolder, removeFolderSync } from './write.ts'

/** The path of a Unix socket may have 103 bytes. This leaves room for our folder, a member's, and the socket's name. */
const SOCKET_PARENT_BYTES_MAX = 60

/** `/swimbench-` and six characters. */
const NAME_BYTES = 17

type Folder = AsyncDisposable & { readonly path: string }

/** For each value of TMPDIR, once `sharedTemporaryFolder` has made one. */
const sharedFolders = new Map<string, string>()
const liveFolders = new Set<string>()

function removeLiveFolders(): void {
  for (const path of liveFolders) removeFolderSync(path)
}

/**
 * The folder and its contents are removed on disposal, or when this process ends, even by SIGKILL on Linux. One that
 * `holdsSockets` is made in /tmp if the path of TMPDIR is too long for them.
 */
export async function temporaryFolder({ holdsSockets = false } = {}): Promise<Folder> {
  return await folderIn(
    currentShared() ?? (holdsSockets ? parentOfSockets() : temporaryDirectory()),
  )
}

/** The folder in which all later temporary folders are made, so that a confined member can write to those that we give it. */
export async function sharedTemporaryFolder(): Promise<string> {
  const path = currentShared() ?? (await folderIn(parentOfSockets(NAME_BYTES))).path
  sharedFolders.set(temporaryDirectory(), path)
  return path
}

function currentShared(): string | undefined {
  const path = sharedFolders.get(temporaryDirectory())
  return path !== undefined && existsSync(path) ? path : undefined
}

function parentOfSockets(addedBytes = 0): string {
  const isTooLong = Buffer.byteLength(temporaryDirectory()) + addedBytes > SOCKET_PARENT_BYTES_MAX
  return isTooLong && isWritable('/tmp') ? '/tmp' : temporaryDirectory()
}

async function folderIn(parent: string): Promise<Folder> {
  return asTemporary(await mkdtemp(join(parent, 'swimbench-')).catch(failedToWrite(parent)))
}

/** Makes a folder that this process has just created a temporary one. */
export function asTemporary(path: string): Folder {
  noteCreated(path)
  if (liveFolders.size === 0) process.on('exit', removeLiveFolders)
  liveFolders.add(path)
  const release = guardFolder(path)
  return {
    path,
    async [Symbol.asyncDispose]() {
      liveFolders.delete(path)
      if (liveFolders.size === 0) process.off('exit', removeLiveFolders)
      await removeFolder(path)
      release()
    },
  }
}

let rescueName: string | undefined

/** A free path for results that cannot be written to their own folder. It is kept, and all those of a process share one parent. */
export function rescueFolder(name: string): string {
  rescueName ??= `swimbench-${crypto.randomUUID()}`
  const path = join(temporaryDirectory(), rescueName, name)
  return existsSync(path) ? `${path}-${crypto.randomUUID()}` : path
}
