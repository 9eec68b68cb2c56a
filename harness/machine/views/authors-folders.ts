/** Finds the folders outside a project in which a build or a member could replace a file of the author's. */
import { accessSync, constants, lstatSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isWithin } from '../files/read.ts'
import { temporaryDirectory, userHome } from '../files/user-cache.ts'
import { namesIn, readText, unlessGone } from '../process-info.ts'
import { foldersAbove } from '../tool-folders.ts'

/** The system's own folders, and those through which a member talks to our tools. */
const NOT_THE_AUTHORS =
  /^\/(?:proc|sys|dev|run|boot|snap|nix|s?bin|lib\w*|usr(?!\/local)|var\/run|lost\+found)(?:\/|$)/
const BESIDE_TOP_LEVEL = ['/usr/local', '/var/lib', '/var/log']

/** The outermost writable folders around the home folder and the `named` paths, and the other writable ones, such as those in /opt. */
export function authorsFolders(named: readonly string[]): string[] {
  const temporary = ['/tmp', '/var/tmp', realPath(temporaryDirectory())]
  const wanted = [userHome(), ...named].map(realPath)
  const isUsable = (folder: string): boolean =>
    !NOT_THE_AUTHORS.test(folder) && ![...temporary, '/', '/var'].includes(folder)
  const outermost = wanted.flatMap((path) => {
    const chain = [...foldersAbove(path), path].filter(isFolder)
    const from = chain.findLastIndex((folder) => !isUsable(folder) || !isWritable(folder))
    return chain[from + 1] ?? []
  })
  const others = [...pathsIn('/'), ...BESIDE_TOP_LEVEL]
    .filter((folder) => isUsable(folder) && isFolder(folder))
    .flatMap((folder) => (isWritable(folder) ? folder : pathsIn(folder).filter(isFolder)))
    .filter((folder) => isWritable(folder) && mountsBelow(folder).length === 0)
  // A folder in /tmp that holds TMPDIR is a temporary one itself, so only the folders in it count.
  const withoutTemporary = (folder: string): string[] => {
    if (temporary.includes(folder)) return []
    const isTemporary = isWithin('/tmp', folder) && temporary.some((one) => isWithin(folder, one))
    return isTemporary ? pathsIn(folder).filter(isFolder).flatMap(withoutTemporary) : [folder]
  }
  const all = [...new Set([...outermost, ...others].flatMap(withoutTemporary))]
  return all.filter((folder) => !all.some((one) => one !== folder && isWithin(one, folder)))
}

/** An overlay cannot show a mount below its folder. So such a folder is replaced by its entries, which include its files. */
export function splitAtMounts(path: string, skipped: readonly string[] = []): string[] {
  if (skipped.includes(path)) return []
  if (mountsBelow(path).length === 0) return [path]
  return pathsIn(path)
    .filter((one) => unlessGone(false, () => isFolder(one) || lstatSync(one).isFile()))
    .flatMap((one) => splitAtMounts(one, skipped))
}

function mountsBelow(folder: string): string[] {
  const points = readText('/proc/self/mountinfo')
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '/')
    .map((point) => point.replace(/\\(\d{3})/g, (_, code) => String.fromCodePoint(+`0o${code}`)))
  return points.filter((point) => point.startsWith(`${folder}/`))
}

/** Also for a path that does not exist yet. */
export function realPath(path: string): string {
  return unlessGone('', () => realpathSync(path)) || join(realPath(dirname(path)), basename(path))
}

function pathsIn(folder: string): string[] {
  return namesIn(folder).map((name) => join(folder, name))
}

function isFolder(path: string): boolean {
  return unlessGone(false, () => lstatSync(path).isDirectory())
}

function isWritable(folder: string): boolean {
  return unlessGone(false, () => accessSync(folder, constants.R_OK | constants.W_OK) === undefined)
}
