/** A folder for files that are needed only for a moment. */
import { accessSync, constants, existsSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { guardFolder } from '../command.ts'
import { unlessGone } from '../process-info.ts'
import { failedToWrite } from './capture.ts'
import { noteCreated } from './ownership.ts'
import { temporaryDirectory } from './user-cache.ts'
import { removeFolder, removeFolderSync } from './write.ts'

/** The path of a Unix socket may have 103 bytes. This leaves room for our folder, a member's, and the socket's name. */
const SOCKET_PARENT_BYTES_MAX = 60

const liveFolders = new Set<string>()

function removeLiveFolders(): void {
  for (const path of liveFolders) removeFolderSync(path)
}

/**
 * The folder and its contents are removed on disposal, or when this process ends, even by SIGKILL on Linux. One that
 * `holdsSockets` is made in /tmp if the path of TMPDIR is too long for them.
 */
export async function temporaryFolder({
  holdsSockets = false,
} = {}): Promise<AsyncDisposable & { readonly path: string }> {
  const isTooLong = Buffer.byteLength(temporaryDirectory()) > SOCKET_PARENT_BYTES_MAX
  const parent = holdsSockets && isTooLong && isWritable('/tmp') ? '/tmp' : temporaryDirectory()
  const path = await mkdtemp(join(parent, 'swimbench-')).catch(failedToWrite(parent))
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

function isWritable(folder: string): boolean {
  return unlessGone(false, () => accessSync(folder, constants.W_OK) === undefined)
}
