/**
 * A new key for a new cluster. Its members get it as a file in a folder that only this user may enter,
 * because arguments and environment of a process are shown to everybody on the machine. When it is disposed
 * of, the file is gone.
 */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { writeWhole } from '../../machine/files/write.ts'

const KEY_BYTES = 32
const NAME = 'cluster.key'

export type KeyFile = AsyncDisposable & { readonly path: string }

export async function makeKeyFile(): Promise<KeyFile> {
  const folder = await temporaryFolder()
  await writeWhole(folder.path, NAME, `${randomBytes(KEY_BYTES).toString('base64')}\n`)
  return {
    path: join(folder.path, NAME),
    [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose](),
  }
}
