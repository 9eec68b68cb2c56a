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
