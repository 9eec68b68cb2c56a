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
import { dirname, join, relative } from 'node:path'
import { systemCode } from '../errors.ts'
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

/**
 * Shell functions for `views/open-view.ts`.
 * Each mount is prepared in `mounts/NUMBER` while its source can still be seen, and is then moved to its place. Those paths are
 * relative, because a move may cover the working directory. Descriptors stand for paths, because mount options cannot hold every one.
 * The kernel gives a folder in `work` no rights, which would make `rm -r` fail.
 */
export const MOUNT_FUNCTIONS: string = `
bind() { mkdir -p mounts/$1; mount -nc --bind "$2" mounts/$1; }
read_only() {
  mkdir -p mounts; test -e mounts/$1 || : >mounts/$1
  mount -nc --bind "$2" mounts/$1; mount -n -o remount,bind,ro mounts/$1
}
overlay() {
  mkdir -p mounts/$1 work/$1 "$3"
  options=lowerdir=/proc/self/fd/3,upperdir=/proc/self/fd/4,workdir=work/$1,userxattr
  if mount -nc -t overlay view -o $options mounts/$1 3<"$2" 4<"$3"; then chmod 700 work/$1/work; else read_only $1 "$2"; fi
}
for_git() {
  mkdir -p mounts/$1; mount -nc -t tmpfs view mounts/$1; mkdir mounts/$1/folder mounts/$1/empty
  mount -nc -t overlay view -o lowerdir=mounts/$1/empty:/proc/self/fd/3,userxattr mounts/$1/folder 3<"$2"
}
move() { test -e "$2" || install -D /dev/null "$2"; mount -nc --move mounts/$1 "$2"; }`
