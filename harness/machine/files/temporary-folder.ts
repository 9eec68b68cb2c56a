/** A folder for files that are needed only for a moment. */
import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { guardFolder } from '../command.ts'
import { failedToWrite } from './capture.ts'

const liveFolders = new Set<string>()

function removeLiveFolders(): void {
  for (const path of liveFolders) rmSync(path, { recursive: true, force: true })
}

/** The folder and its contents are removed on disposal, or when this process ends, even by SIGKILL on Linux. */
export async function temporaryFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const parent = tmpdir()
  const path = await mkdtemp(join(parent, 'swimbench-')).catch(failedToWrite(parent))
  if (liveFolders.size === 0) process.on('exit', removeLiveFolders)
  liveFolders.add(path)
  const release = guardFolder(path)
  return {
    path,
    async [Symbol.asyncDispose]() {
      liveFolders.delete(path)
      if (liveFolders.size === 0) process.off('exit', removeLiveFolders)
      await rm(path, { recursive: true, force: true })
      release()
    },
  }
}
