/**
 * Gives the user the files that a program has made as root. Such a program runs with the user's group, so its files are those that
 * belong to root and to that group, and that were created since it started. Nothing else is touched, and no link is followed.
 */
import {
  chownSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  realpathSync,
  type Stats,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { createdFolders } from '../files/ownership.ts'
import { checkoutAround } from '../files/read.ts'
import { temporaryDirectory, userCache, userHome } from '../files/user-cache.ts'
import { unlessGone } from '../process-info.ts'
import type { SudoUser } from './sudo-user.ts'

/** Where a program that runs as root may leave files, and when it started. */
export type RootFiles = { readonly folders: readonly string[]; readonly sinceMs: number }

/** Opens an entry without reading it. With O_NOFOLLOW, a link is opened itself. */
const O_PATH = 0o1000_0000
const SET_GROUP_ID = 0o2000
/** File times come from a coarser clock than `Date.now`. */
const CLOCK_TICK_MS = 20

/** An instrument writes only where we tell it to. The user's own code, which runs in `cwd`, may write wherever they work. */
export function rootFilesOf(user: SudoUser, isUsersCode: boolean, cwd = '.'): RootFiles {
  const projects = ['.', cwd].map((folder) => checkoutAround(resolve(folder)) ?? resolve(folder))
  const hasUsersHome = user.rootVariables['HOME'] === userHome()
  const theirs = [...projects, temporaryDirectory(), ...(hasUsersHome ? toolchainCaches() : [])]
  const folders = [...createdFolders(), userCache(), ...(isUsersCode ? theirs : [])]
  return {
    // A cache may be a link to another disk. That is resolved before the program can have made any link.
    folders: folders.map((folder) => unlessGone(folder, () => realpathSync(folder))),
    sinceMs: Date.now() - CLOCK_TICK_MS,
  }
}

function toolchainCaches(): string[] {
  const names = ['.cache', '.cargo', '.rustup', '.config', '.local', '.m2', '.gradle', '.npm', 'go']
  return names.map((name) => join(userHome(), name))
}

export function mergeRootFiles(one: RootFiles | undefined, other: RootFiles): RootFiles {
  return {
    folders: [...new Set([...(one?.folders ?? []), ...other.folders])],
    sinceMs: Math.min(one?.sinceMs ?? other.sinceMs, other.sinceMs),
  }
}

type Owner = Pick<SudoUser, 'uid' | 'gid'>

/** An entry that is gone, or that cannot be changed, is skipped. */
export function handOverRootFiles({ folders, sinceMs }: RootFiles, { uid, gid }: Owner): void {
  const visited = new Set<string>()
  const isNew = (entry: Stats, group: number): boolean =>
    entry.uid === 0 && entry.gid === group && (entry.birthtimeMs || entry.ctimeMs) >= sinceMs
  // Other programs can replace an entry at any time, so it is opened once, and then reached only by its descriptor.
  const visit = (path: string, parent: Stats | undefined): void => {
    const descriptor = openSync(path, O_PATH | constants.O_NOFOLLOW)
    try {
      const [entry, opened] = [fstatSync(descriptor), `/proc/self/fd/${descriptor}`]
      const group = parent !== undefined && parent.mode & SET_GROUP_ID ? parent.gid : gid
      const isRoots = isNew(entry, group)
      if (isRoots) chownSync(opened, uid, group)
      const isUsers = entry.uid === uid && parent?.dev === entry.dev
      if (!entry.isDirectory() || !(parent === undefined || isRoots || isUsers)) return
      if (visited.has(`${entry.dev} ${entry.ino}`)) return
      visited.add(`${entry.dev} ${entry.ino}`)
      // A folder that has not changed has no new file.
      const hasChanged = isRoots || entry.ctimeMs >= sinceMs
      for (const child of readdirSync(opened, { withFileTypes: true })) {
        if (hasChanged || child.isDirectory()) tryToVisit(join(opened, child.name), entry)
      }
    } finally {
      closeSync(descriptor)
    }
  }
  const tryToVisit = (path: string, parent?: Stats): void => {
    try {
      visit(path, parent)
    } catch {
      // The other entries are handed over all the same.
    }
  }
  for (const folder of folders) tryToVisit(folder)
}
