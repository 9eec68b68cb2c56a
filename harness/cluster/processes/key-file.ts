/**
 * Creates a random key for a new cluster. Members get it as a file in a folder that only this user can access,
 * because other users may see a process's arguments and environment. Disposal removes the file.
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
