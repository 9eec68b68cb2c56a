/** Writes the files that a side of a comparison gets beside those of its commit, and the folders that its mounts need. */
import {
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readlinkSync,
  symlinkSync,
} from 'node:fs'
import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { systemCode } from '../errors.ts'
import { unlessGone } from '../process-info.ts'
import { failedToWrite, writeFailure } from './capture.ts'
import { isWithin } from './read.ts'

/** Returns a function that names a file in the `.git` of `folder`, both outside the view of `layer` and inside it, where it is read-only. */
export async function readOnlyPaths(
  folder: string,
  layer: string,
): Promise<(path: string) => string> {
  const [covered, alias] = [join(folder, '.git'), join(dirname(layer), 'read-only/folder')]
  await mkdir(dirname(alias), { recursive: true })
  await symlink(covered, alias).catch(failedToWrite(alias))
  return (path) => (isWithin(covered, path) ? join(alias, relative(covered, path)) : path)
}

/** A script becomes executable. */
export async function writeInLayer(path: string, text: string): Promise<void> {
  const mode = text.startsWith('#!') ? 0o777 : 0o666
  await mkdir(dirname(path), { recursive: true }).catch(failedToWrite(path))
  await writeFile(path, text, { mode }).catch(failedToWrite(path))
}

/** Copies a file or link with its mode and time, or a folder without its entries. Returns false if it is gone or cannot be read. */
export function copyEntry(from: string, to: string): boolean {
  try {
    const stats = lstatSync(from)
    mkdirSync(stats.isDirectory() ? to : dirname(to), { recursive: true })
    if (stats.isDirectory()) chmodSync(to, stats.mode | 0o700)
    else if (stats.isSymbolicLink()) symlinkSync(readlinkSync(from), to)
    else copyFileSync(from, to, constants.COPYFILE_FICLONE)
    lutimesSync(to, stats.atime, stats.mtime)
    return true
  } catch (error) {
    if (systemCode(error) === 'ENOENT' || systemCode(error) === 'EACCES') return false
    throw writeFailure(to, error)
  }
}

/** Whether the path in `folder` is a link to a place that a copy of that folder would not have. */
export function leadsOut(folder: string, path: string): boolean {
  const target = unlessGone('.', () => readlinkSync(join(folder, path)))
  return isAbsolute(target) || !isWithin(folder, resolve(folder, dirname(path), target))
}
