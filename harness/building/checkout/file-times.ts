/**
 * A checkout gives all files nearly the same time, so make, Maven or Cargo could take an output that is in git for up to date, and
 * never compile an edit. This restores the order that the author's folder has: outputs first, and the changed files last.
 */
import { lutimes } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { isCompiledFile, isRegular } from '../../machine/files/read.ts'
import { differingPaths, listCommit } from './commit-files.ts'
import type { Revision } from './revision.ts'

const OUTPUT = /(?:^|\/)(?:dist|build|out|target)\/|\.(?:[oa]|so|jar|class)$/

/** `checkedOutAtMs` is before the time of every file. Outputs are not removed, because one may be an input, such as a vendored library. */
export async function orderFileTimes(
  repository: string,
  [revision, other]: readonly [Revision, Revision | undefined],
  tree: string,
  checkedOutAtMs: number,
): Promise<void> {
  const [{ ids }, before] = await Promise.all([
    listCommit(repository, revision.checkout),
    listCommit(repository, other?.checkout ?? revision.commit?.sha ?? revision.checkout),
  ])
  const changed = new Set(differingPaths(ids, before.ids))
  const [first, last] = [new Date(checkedOutAtMs + 1), new Date()]
  for (const name of ids.keys()) {
    const path = join(tree, name)
    const mayBeCompiled = extname(name) === '' || changed.has(name)
    if (!(mayBeCompiled || OUTPUT.test(name)) || !isRegular(path)) continue
    if (OUTPUT.test(name) || (mayBeCompiled && (await isCompiledFile(path))))
      await lutimes(path, first, first)
    else if (changed.has(name)) await lutimes(path, last, last)
  }
}
