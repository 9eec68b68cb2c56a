/** The folders in the cache that have a project's checkout, or copies of its ignored files. They may hold keys, so none outlasts its command. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { useEntry } from './cache-use.ts'
import { asTemporary } from './temporary-folder.ts'
import { makeFolder } from './write.ts'

/** Disposal removes `path`. `folder` is the one above it, and stays for the build's log. */
export async function sideFolder(
  cache: string,
  commit: string,
): Promise<AsyncDisposable & { readonly folder: string; readonly path: string }> {
  // Each build gets a path that none has had. Go's own cache does not see a changed C header, and would restore old output at an old path.
  const folder = join(cache, `${commit}-${randomBytes(6).toString('hex')}`)
  await useEntry(folder)
  await makeFolder(join(folder, 'side'))
  return { ...asTemporary(join(folder, 'side')), folder }
}
