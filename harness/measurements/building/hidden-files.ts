/** Decides which files of the author's folder a commit's view must lack. What git ignores stays visible, with few exceptions. */
import { existsSync, lstatSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { headOf, isBinaryExecutable, isRegular, isWithin } from '../../machine/files/read.ts'
import { listFiles } from '../../machine/git.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { foldersAbove } from '../../machine/tool-folders.ts'
import { workingFiles } from '../../subjects/building/checkout.ts'
import { isOfVirtualEnvironment } from '../../subjects/building/project-build.ts'
import { scriptsNamedIn } from '../../subjects/building/start-script.ts'
import type { Ids } from './commit-files.ts'

const IGNORED = ['--others', '--ignored', '--exclude-standard']
const OUTPUT_NAME = /^(?:target|build|dist|out|bin|node_modules)$/
const OUTPUT_FILE = /\.(?:[oa]|so|rlib|class|jar)$/
const C_SOURCE = /\.(?:c|cc|cpp|cxx)$/
const ARCHIVE_BYTES = 64 * 1024 ** 2
/** As in `test -e FILE || …` and `if [ ! -f FILE ]`. */
const GUARD = /(?:test|\[) (?:! -[efsx] "?([\w./-]+)|-[efsx] "?([\w./-]+)"?(?: \]+)? *\|\|)/g
const NOT_OUTPUT = ['node_modules', 'site-packages', '__pycache__', 'incremental', 'traces']

/** `tree` has the commit's files. Paths are relative to the repository. */
export async function filesToHide(repository: string, tree: string, ids: Ids): Promise<string[]> {
  const [lacking, ignored] = await Promise.all([
    lackingFiles(repository, tree, ids),
    listFiles(repository, [...IGNORED, '--directory']),
  ])
  // As in `git checkout`, a folder goes with its last file. Python would import an empty one.
  const kept = new Set(ignored.filter((path) => !isBytecode(path)).flatMap(foldersAbove))
  const emptied = lacking
    .flatMap(foldersAbove)
    .filter((folder) => !kept.has(folder) && !existsSync(join(tree, folder)))
  const hidden = [...lacking, ...new Set(emptied), ...(await objectsOf(lacking, repository))]
  for (const path of ignored.map((one) => one.replace(/\/$/, '')))
    if (isBytecode(path) || (await leadsToOutput(repository, path))) hidden.push(path)
  return hidden
}

/** The author's objects of C and C++ sources that the commit lacks, and the archives that hold them. `ar` and `*.o` would keep them. */
async function objectsOf(lacking: readonly string[], repository: string): Promise<string[]> {
  const names = lacking
    .filter((path) => C_SOURCE.test(path))
    .flatMap((path) => [`${basename(path)}.o`, basename(path).replace(C_SOURCE, '.o')])
  if (names.length === 0) return []
  const objects: string[] = []
  for (const path of await listFiles(repository, [...IGNORED, '--', '*.o', '*.a'])) {
    // In an archive, a member's name ends with a slash.
    const archive = path.endsWith('.a') ? await headOf(join(repository, path), ARCHIVE_BYTES) : ''
    if (names.some((name) => name === basename(path) || archive.includes(`${name}/`)))
      objects.push(path)
  }
  return objects
}

/** The files that a build, or a shell script that it names, makes only if they are missing. The author's would be kept. */
export function guardedFiles(build: string, repository: string, subfolder: string): string[] {
  const text = [build, ...scriptsNamedIn(build, join(repository, subfolder))].join('\n')
  return [...text.matchAll(GUARD)]
    .map(([, negated, plain]) => join(subfolder, negated ?? plain ?? ''))
    .filter((path) => !path.startsWith('..') && isRegular(join(repository, path)))
    .filter((path) => !isOfVirtualEnvironment(join(repository, path)))
}

/**
 * What the author has added or built since the checkout. A build in the view may have compiled such a source file, or taken such
 * an output for up to date, because it is newer than the commit's files.
 */
export async function filesAddedSince(
  sinceMs: number,
  repository: string,
  tree: string,
  ids: Ids,
): Promise<string[]> {
  const exclusions = NOT_OUTPUT.map((name) => `:(exclude,glob)**/${name}/**`)
  const [lacking, others] = await Promise.all([
    lackingFiles(repository, tree, ids),
    listFiles(repository, ['--others', '--', '.', ...exclusions]),
  ])
  const added = lacking.filter((path) => CODE_FILE.test(path))
  for (const name of others.filter((path) => !ids.has(path))) {
    const path = join(repository, name)
    const info = lstatSync(path, { throwIfNoEntry: false })
    if (!info?.isFile() || info.mtimeMs < sinceMs) continue
    if (OUTPUT_FILE.test(name) || CODE_FILE.test(name) || (await isBinaryExecutable(path)))
      added.push(name)
  }
  return added
}

/** The files of the working tree, and of its submodules, that the commit does not have. */
async function lackingFiles(repository: string, tree: string, ids: Ids): Promise<string[]> {
  const lacking: string[] = []
  for (const path of (await workingFiles(repository)).map((one) => one.replace(/\/$/, ''))) {
    const [theirs, ours] = [join(repository, path), join(tree, path)]
    if (!unlessGone(false, () => Boolean(lstatSync(ours)))) lacking.push(path)
    else if (!ids.get(path)?.startsWith('100') && [theirs, ours].every(isRepository)) {
      const inner = await lackingFiles(theirs, ours, new Map())
      lacking.push(...inner.map((name) => join(path, name)))
    }
  }
  return lacking
}

function isRepository(folder: string): boolean {
  return (
    lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() === true &&
    existsSync(join(folder, '.git'))
  )
}

/** Python trusts its cache by the size and the second of the source, which two sides can share. */
function isBytecode(path: string): boolean {
  return basename(path) === '__pycache__'
}

/** A build would write through such a link, and so replace the author's program. */
async function leadsToOutput(repository: string, name: string): Promise<boolean> {
  const target = unlessGone(repository, () => realpathSync(join(repository, name)))
  if (isWithin(repository, target)) return false
  return OUTPUT_NAME.test(basename(name)) || (await isBinaryExecutable(target))
}
