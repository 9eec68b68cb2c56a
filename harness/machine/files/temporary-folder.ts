/** A folder for files that are needed only for a moment. */
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { guardFolder } from '../command.ts'
import { failedToWrite } from './capture.ts'
import { noteCreated } from './ownership.ts'
import { temporaryDirectory } from './user-cache.ts'
import { removeFolder, removeFolderSync } from './write.ts'

const liveFolders = new Set<string>()

function removeLiveFolders(): void {
  for (const path of liveFolders) removeFolderSync(path)
}

/** The folder and its contents are removed on disposal, or when this process ends, even by SIGKILL on Linux. */
export async function temporaryFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const parent = temporaryDirectory()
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
