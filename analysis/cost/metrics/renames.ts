/** Recognizes the functions that a commit has only renamed. A new name changes no statement, so no run has to reach it. */
import { outline, type SourceFunction, withRenamed } from '../../readers/source-outline.ts'
import type { ChangedFile } from './changed-code.ts'

export type Rename = { readonly from: string; readonly to: string }

/** The runtime calls these by their names. */
const ENTRY_POINTS = new Set(['init', 'main'])
/** A function outside any type, or a private method. Another method's name may decide which interface its type has. */
const PLAIN_NAME = /^\w+$|#\w+$/
const WITHOUT_LINKAGE = /\.(?:go|ts)$/

/**
 * The functions that have a new name at the same place in their file. The caller must check that the base has the new name
 * nowhere, and the candidate the old one. Otherwise an unchanged call could now reach another function.
 */
export function renamesIn({ path, base, candidate }: ChangedFile): Rename[] {
  const [before, after] = [outline(path, base), outline(path, candidate)]
  if (before.length !== after.length) return []
  return before.flatMap((one, index) => {
    const [from, to] = [one, after[index] as SourceFunction].map(
      ({ name }) => PLAIN_NAME.exec(name)?.[0],
    )
    if (!from || !to || from === to || ENTRY_POINTS.has(from) || ENTRY_POINTS.has(to)) return []
    return isKnownToLinker(path, one) ? [] : { from, to }
  })
}

/** The file as if the base already had the new names. */
export function afterRenames(file: ChangedFile, renames: readonly Rename[]): ChangedFile {
  const base = renames.reduce(
    (text, { from, to }) => withRenamed(file.path, text, from, to),
    file.base,
  )
  return { ...file, base }
}

/** Such a function can replace a library's, as a `malloc` of one's own does. */
function isKnownToLinker(path: string, { lines: [header = ''] }: SourceFunction): boolean {
  if (WITHOUT_LINKAGE.test(path)) return false
  return path.endsWith('.rs') ? header.includes('extern') : !header.startsWith('static')
}
