/** Recognizes the functions that a commit has only renamed. A new name changes no statement, so no run has to reach it. */
import { outline, type SourceFunction, withRenamed } from '../../readers/source-outline.ts'
import { bareName, type ChangedFile, type NewName } from './changed-code.ts'

/** `path` is the file that declares the function. */
export type Rename = NewName & { readonly path: string }

/** The runtime calls these by their names. */
const ENTRY_POINTS = new Set(['init', 'main'])
/** A function outside any type, or a private method. Another method's name may decide which interface its type has. */
const PLAIN_NAME = /^\w+$|#\w+$/
const WITHOUT_LINKAGE = /\.(?:go|ts)$/
/** These give a function of Rust or Go a name for the linker. They stand above its header. */
const LINKER_DIRECTIVE = /\bno_mangle\b|^\/\/(?:export|go:linkname) /m

/**
 * The functions whose new name cannot decide what runs. The caller must check that the base has the new name
 * nowhere, and the candidate the old one. Otherwise an unchanged call could now reach another function.
 */
export function renamesIn(file: ChangedFile): Rename[] {
  const { path, candidate } = file
  if (LINKER_DIRECTIVE.test(candidate)) return []
  return successorsIn(file).flatMap(([one, successor]) => {
    const [from, to] = [one, successor].map(({ name }) => PLAIN_NAME.exec(name)?.[0])
    if (!from || !to || from === to || ENTRY_POINTS.has(from) || ENTRY_POINTS.has(to)) return []
    return isKnownToLinker(path, one) ? [] : { from, to, path }
  })
}

/** The file as if the base already had the new names. */
export function afterRenames(file: ChangedFile, renames: readonly Rename[]): ChangedFile {
  const base = renames
    .filter(({ path }) => canCall(file.path, path))
    .reduce((text, { from, to }) => withRenamed(file.path, text, from, to), file.base)
  return { ...file, base }
}

/** All new names, those of methods too. They serve only to find one function in the measurements of both sides. */
export function newNamesIn(file: ChangedFile): NewName[] {
  return successorsIn(file).map(([one, successor]) => ({
    from: bareName(one.name),
    to: bareName(successor.name),
  }))
}

/** Returns what the candidate's measurement calls a function of the base's, so that its whole cost does not look new. */
export function namingAsIn(
  candidate: readonly { readonly name: string }[],
  newNames: readonly NewName[] = [],
): (name: string) => string {
  const known = new Set(candidate.map(({ name }) => name))
  const byOldName = Map.groupBy(newNames, ({ from }) => from)
  return (name) => {
    if (known.has(name)) return name
    const spellings = [...name.matchAll(/\w+/g)].flatMap(({ 0: word, index }) =>
      (byOldName.get(word) ?? []).map(
        ({ to }) => name.slice(0, index) + to + name.slice(index + word.length),
      ),
    )
    return spellings.find((one) => known.has(one)) ?? name
  }
}

/** Pairs each function whose name is gone with a new one that has its body, or else its place. */
function successorsIn({ path, base, candidate }: ChangedFile): [SourceFunction, SourceFunction][] {
  const [before, after] = [outline(path, base), outline(path, candidate)]
  const namesOf = (all: SourceFunction[]): Set<string> => new Set(all.map(({ name }) => name))
  const bodyOf = ({ lines }: SourceFunction): string => lines.slice(1).join('')
  const [oldNames, newNames] = [namesOf(before), namesOf(after)]
  const added = new Set(after.filter(({ name }) => !oldNames.has(name)))
  const byBody = Map.groupBy(added, bodyOf)
  return before.flatMap((one, index): [SourceFunction, SourceFunction][] => {
    if (newNames.has(one.name)) return []
    const inPlace = before.length === after.length ? after[index] : undefined
    const successor = byBody.get(bodyOf(one))?.shift() ?? inPlace
    return successor !== undefined && added.delete(successor) ? [[one, successor]] : []
  })
}

/** Outside its Go package or its C file, a plain name belongs to another function. */
function canCall(caller: string, declaring: string): boolean {
  const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1)
  if (declaring.endsWith('.go')) return folderOf(caller) === folderOf(declaring)
  return caller === declaring || !/\.c(?:c|pp|xx)?$/.test(declaring)
}

/** Such a function can replace a library's, as a `malloc` of one's own does. */
function isKnownToLinker(path: string, { lines: [header = ''] }: SourceFunction): boolean {
  if (WITHOUT_LINKAGE.test(path)) return false
  return path.endsWith('.rs') ? header.includes('extern') : !header.startsWith('static')
}
