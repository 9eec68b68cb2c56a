/**
 * A working tree may hold the output of the author's last build, if git does not ignore it. That is older than their edit, but a
 * checkout gives all files nearly the same time, so make, Maven or Cargo could take it for up to date and never compile the edit.
 */
import { lutimes } from 'node:fs/promises'
import { join } from 'node:path'
import { isCompiledFile, isRegular } from '../../machine/files/read.ts'
import { git } from '../../machine/git.ts'
import type { Revision } from './revision.ts'

const OUTPUT = /(?:^|\/)(?:dist|build|out|target)\/|\.a$/

/**
 * Gives the uncommitted outputs in `tree` a time just after `checkedOutAtMs`, which is before that of every other file. They are
 * not removed, because a new binary may also be an input, such as a vendored library.
 */
export async function backdateOutputs(
  { commit, checkout }: Revision,
  tree: string,
  checkedOutAtMs: number,
): Promise<void> {
  if (!commit?.dirty) return
  const query = ['diff-tree', '-r', '-z', '--name-only', '--no-renames', commit.sha, checkout]
  const time = new Date(checkedOutAtMs + 1)
  for (const name of (await git(tree, query)).split('\0')) {
    const path = join(tree, name)
    if (isRegular(path) && (OUTPUT.test(name) || (await isCompiledFile(path))))
      await lutimes(path, time, time)
  }
}
