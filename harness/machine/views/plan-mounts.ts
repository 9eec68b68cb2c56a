/**
 * Chooses the mounts of a view. All else in it is read-only, so an overlay is a convenience: it lets a program write where its author's
 * does, and keeps that to the view.
 */
import { existsSync, lstatSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { isWithin, isWritable, realPath, withAncestors } from '../files/read.ts'
import { temporaryDirectory, userCache, userHome } from '../files/user-cache.ts'
import { namesIn, readText, unlessGone } from '../process-info.ts'
import { outsideFiles } from './view.ts'

/** All paths are real ones. */
export type Contents = {
  /** Paths in the folder that the view shows as they are. Writes to them go to the layer. */
  readonly shown: readonly string[]
  /** Paths that take the writes of all views. */
  readonly shared: readonly string[]
}

export type Mount = {
  readonly from: string
  readonly at: string
  readonly isWritable: boolean
  /** Makes it an overlay, and takes its writes. */
  readonly upper?: string
  /** Without it there is no view. Any other mount is read-only if it fails, and is left out if its source is gone. */
  readonly isNeeded?: boolean
}

/** `mounts` has the outer ones first. */
export type Plan = {
  readonly folder: string
  readonly layer: string
  readonly mounts: readonly Mount[]
}

/** The kernel's files, the sockets of services, and the system's programs. */
const SYSTEM = /^\/(?:proc|sys|run|dev\/(?!shm)|usr\/(?!local))/
/** As deep as `/var/lib/member`. */
const DEPTH_MAX = 3

export function planMounts(folder: string, layer: string, { shown, shared }: Contents): Plan {
  const points = mountPoints()
  const hasMountBelow = (path: string): boolean => points.some((one) => one.startsWith(`${path}/`))
  const upperOf = (path: string): string =>
    isWithin(folder, path) ? join(layer, relative(folder, path)) : join(outsideFiles(layer), path)
  const cover = (path: string, isNeeded = false): Mount[] => {
    if (!isFolder(path)) return [bind(path, false)]
    const upper = upperOf(path)
    if (!hasMountBelow(path)) return [{ ...bind(path, true), upper, isNeeded }]
    // An overlay cannot show a mount below it. So the upper folder alone takes new files, and each entry is mounted into it.
    return [{ from: upper, at: path, isWritable: true, isNeeded }, ...coverEntries(path)]
  }
  const coverEntries = (path: string): Mount[] =>
    pathsIn(path).flatMap((one) => (one === folder || shared.includes(one) ? [] : cover(one)))
  const writableBelow = (path: string, depth: number): string[] => {
    if (!isFolder(path) || SYSTEM.test(path)) return []
    if (isWritable(path) && !hasMountBelow(path) && !['/', '/dev', '/usr'].includes(path))
      return [path]
    return depth < DEPTH_MAX ? pathsIn(path).flatMap((one) => writableBelow(one, depth + 1)) : []
  }
  const needed = ['/tmp', userHome(), dirname(folder)].flatMap(outermostWritable)
  const others = writableBelow('/', 0).filter((path) => !needed.some((one) => isWithin(one, path)))
  const outside = [
    ...[...new Set(needed)].flatMap((path) => cover(path, true)),
    ...others.flatMap((path) => cover(path)),
    ...scratchFolder(folder).flatMap((path) => [bind(path, true), ...coverEntries(path)]),
    // An overlay cuts a socket off from its server, such as the SSH agent.
    ...socketsIn('/tmp').map((path) => bind(path, false)),
  ].filter(({ at }) => ![folder, ...shared].some((one) => isWithin(one, at)))
  // See `readOnlyPaths`.
  const alias = join(dirname(layer), 'read-only')
  const forGit = [
    { from: `${alias}.view`, at: alias, isWritable: true, isNeeded: true },
    { from: realPath(join(folder, '.git')), at: join(alias, 'folder'), isWritable: false },
  ]
  const mounts = [
    ...outside,
    bind(realPath(userCache()), false),
    ...['/proc', dirname(layer), ...shared].map((path) => bind(path, true)),
    ...(existsSync(alias) ? forGit : []),
    { from: layer, at: folder, isWritable: true, isNeeded: true },
    ...shown.flatMap((path) => cover(path, true)),
  ]
  // Of two mounts at one place, the later counts.
  const distinct = new Map(mounts.map((mount) => [mount.at, mount])).values().toArray()
  return { folder, layer, mounts: distinct.sort((one, other) => one.at.length - other.at.length) }
}

function bind(path: string, isWritable: boolean): Mount {
  return { from: path, at: path, isWritable }
}

/** Without root, an overlay cannot write below a folder that the user may not write. */
function outermostWritable(path: string): string[] {
  const chain = withAncestors(realPath(path)).filter(isFolder)
  const end = chain.findIndex((one) => one === '/' || SYSTEM.test(one) || !isWritable(one))
  return chain.slice(0, end).slice(-1)
}

/** The folder in /tmp around a TMPDIR of the user's choice belongs to their job, so new files in it are shared like those in TMPDIR. */
function scratchFolder(folder: string): string[] {
  const around = dirname(realPath(temporaryDirectory()))
  const isAuthors = [dirname(folder), realPath(userHome())].includes(around)
  return around.startsWith('/tmp/') && !isAuthors ? [around] : []
}

function socketsIn(folder: string): string[] {
  const paths = readText('/proc/net/unix').match(/(?<= )\/.*/g) ?? []
  return paths.filter((path) => isWithin(folder, path) && existsSync(path))
}

function mountPoints(): string[] {
  return readText('/proc/self/mountinfo')
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '/')
    .map((point) => point.replace(/\\(\d{3})/g, (_, code) => String.fromCodePoint(+`0o${code}`)))
}

function pathsIn(folder: string): string[] {
  return namesIn(folder).map((name) => join(folder, name))
}

function isFolder(path: string): boolean {
  return unlessGone(false, () => lstatSync(path).isDirectory())
}
