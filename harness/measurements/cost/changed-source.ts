/** Reads from git which functions differ between the two sides of a cost measurement. */
import {
  type ChangedFile,
  differsOutsideFunctions,
  editsOf,
  isCompiledSource,
  isOtherSource,
  type SideSource,
} from '../../../analysis/metrics/cost/changed-code.ts'
import { UserError } from '../../machine/errors.ts'
import { git, treeEntries } from '../../machine/git.ts'
import type { SideName } from '../blocks/block-set.ts'
import type { Build } from '../building/side.ts'

/** Beyond this, a list of changed functions tells a reader nothing. */
const FILES_MAX = 300
/** A longer file is generated, and its literals can overflow the stack of a regular expression. */
const FILE_CHARS_MAX = 1_000_000

/** Undefined unless both sides are commits that git can read here. */
export async function readChangedSource(
  folder: string,
  { base, candidate }: Readonly<Record<SideName, Build>>,
): Promise<Record<SideName, SideSource> | undefined> {
  if (base.revision.commit === null || candidate.revision.commit === null) return undefined
  try {
    return await readBetween(folder, base.revision.checkout, candidate.revision.checkout)
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}

async function readBetween(
  folder: string,
  base: string,
  candidate: string,
): Promise<Record<SideName, SideSource>> {
  const blobsOf = async (commit: string): Promise<Map<string, string>> =>
    new Map((await treeEntries(folder, commit)).map(({ path, id }) => [path, id]))
  const [before, after] = [await blobsOf(base), await blobsOf(candidate)]
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => before.get(path) !== after.get(path),
  )
  const paths = changed.filter(isCompiledSource)
  const textOf = async (id: string | undefined): Promise<string> =>
    id === undefined ? '' : await git(folder, ['cat-file', 'blob', id])
  const files: ChangedFile[] = []
  for (const path of paths.length > FILES_MAX ? [] : paths)
    files.push({
      path,
      base: await textOf(before.get(path)),
      candidate: await textOf(after.get(path)),
    })
  const isShort = (text: string): boolean => text.length <= FILE_CHARS_MAX
  // A part of the changed functions would be taken for all of them.
  const isListed =
    paths.length <= FILES_MAX && files.every((one) => isShort(one.base) && isShort(one.candidate))
  const edits = editsOf(isListed ? files : [])
  const hasOtherChanges =
    !isListed || changed.some(isOtherSource) || files.some(differsOutsideFunctions)
  return {
    base: { paths: new Set(before.keys()), edits: edits.base, hasOtherChanges },
    candidate: { paths: new Set(after.keys()), edits: edits.candidate, hasOtherChanges },
  }
}
