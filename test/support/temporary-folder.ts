/** Creates a temporary folder that is removed on disposal. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export async function temporaryFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await mkdtemp(join(tmpdir(), 'swimbench-test-'))
  return {
    path,
    async [Symbol.asyncDispose]() {
      // A process that is ending may still write its compile cache there.
      await rm(path, { recursive: true, force: true, maxRetries: 5 })
    },
  }
}

/** A temporary folder that the builds and members of every side may write, so that a test sees what they do. */
export async function openedFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const folder = await temporaryFolder()
  process.env['SWIMBENCH_WRITABLE'] = folder.path
  return {
    path: folder.path,
    async [Symbol.asyncDispose]() {
      delete process.env['SWIMBENCH_WRITABLE']
      await folder[Symbol.asyncDispose]()
    },
  }
}
