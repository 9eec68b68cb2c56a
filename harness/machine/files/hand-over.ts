/**
 * Gives the output that root wrote in another user's folder to that user, as in a container with a mounted checkout. They
 * could otherwise neither delete it nor record a run beside it.
 */
import {
  closeSync,
  constants,
  fchownSync,
  fstatSync,
  lchownSync,
  lstatSync,
  openSync,
  readdirSync,
  type Stats,
  statSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'

type Output = { readonly path: string; readonly created: Stats; readonly owner: Stats }

const pending: Output[] = []

/** Call it for a folder that was just created. It stays root's until this process exits, while members may write to it. */
export function handOverAtExit(folder: string): void {
  if (process.platform !== 'linux' || process.geteuid?.() !== 0) return
  const path = resolve(folder)
  const owner = statSync(dirname(path))
  if (owner.uid === 0) return
  if (pending.length === 0) process.once('exit', handOver)
  pending.push({ path, created: lstatSync(path), owner })
}

function handOver(): void {
  for (const output of pending) {
    try {
      handOverFolder(output)
    } catch {
      // The folder is gone, or the container lacks CAP_CHOWN. The results are complete either way.
    }
  }
}

/** The parent's owner can replace the folder at any time, so it is identified once, and then reached by its descriptor. */
function handOverFolder({ path, created, owner }: Output): void {
  const fd = openSync(path, constants.O_DIRECTORY | constants.O_NOFOLLOW)
  try {
    const opened = fstatSync(fd)
    if (opened.dev !== created.dev || opened.ino !== created.ino || !isOnlyRoots(opened)) return
    handOverEntries(`/proc/self/fd/${fd}`, owner)
    fchownSync(fd, owner.uid, owner.gid)
  } finally {
    closeSync(fd)
  }
}

/** A folder comes after its entries, so that nobody else can change them meanwhile. What only root may read stays root's. */
function handOverEntries(folder: string, owner: Stats): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name)
    const entry = lstatSync(path)
    if (!isOnlyRoots(entry) || isPrivate(entry)) continue
    if (entry.isDirectory()) handOverEntries(path, owner)
    if (entry.isDirectory() || entry.nlink === 1) lchownSync(path, owner.uid, owner.gid)
  }
}

/** A tool such as perf makes its data private. A umask of 027 only hides all files from users outside the group. */
function isPrivate({ mode }: Stats): boolean {
  return (mode & (constants.S_IRGRP | constants.S_IROTH)) === 0
}

/** Whether nobody but root can write to it. */
function isOnlyRoots({ uid, mode }: Stats): boolean {
  return uid === 0 && (mode & (constants.S_IWGRP | constants.S_IWOTH)) === 0
}
