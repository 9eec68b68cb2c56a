/**
 * A process that mounts a view in its own mount namespace, and makes all else there read-only. It reads its `Plan` as one line of
 * JSON, answers with an empty line, and ends with its stdin. It calls the kernel itself, because a view may need a thousand mounts.
 */
import { chmodSync, closeSync, existsSync, fstatSync, openSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { getSystemErrorMessage } from 'node:util'
import koffi from 'koffi'
import { makeMountPoint } from '../files/mount-point.ts'
import type { Mount, Plan } from './plan-mounts.ts'

const [OPEN_TREE, MOVE_MOUNT, FSOPEN, FSCONFIG, FSMOUNT] = [428, 429, 430, 431, 432]
const MOUNT_SETATTR = 442
const [AT_FDCWD, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH, AT_RECURSIVE] = [-100, 0x100, 0x1000, 0x8000]
const [OPEN_TREE_CLONE, MOVE_MOUNT_F_EMPTY_PATH] = [1, 4]
const [SET_FLAG, SET_STRING, CREATE] = [0, 1, 6]
const READ_ONLY = BigUint64Array.of(1n, 0n, 0n, 0n)

const syscall = koffi.load(null).func('long syscall(long, ...)')

function call(what: string, number: number, ...args: (number | string | BigUint64Array)[]): number {
  const typeOf = (arg: unknown): string =>
    typeof arg === 'number' ? 'long' : typeof arg === 'string' ? 'str' : 'void *'
  const result: number = syscall(number, ...args.flatMap((arg) => [typeOf(arg), arg]))
  if (result < 0) throw new Error(`${what}: ${getSystemErrorMessage(-koffi.errno())}`)
  return result
}

function makeReadOnly(what: string, fd: number, path: string): void {
  const flags = AT_EMPTY_PATH | AT_RECURSIVE
  call(what, MOUNT_SETATTR, fd, path, flags, READ_ONLY, READ_ONLY.byteLength)
}

function bind(path: string, isWritable: boolean): number {
  const fd = call(
    path,
    OPEN_TREE,
    AT_FDCWD,
    path,
    OPEN_TREE_CLONE | AT_RECURSIVE | AT_SYMLINK_NOFOLLOW,
  )
  if (!isWritable) makeReadOnly(path, fd, '')
  return fd
}

function overlay(lowerdir: string, upperdir: string, workdir: string): number {
  const what = `an overlay of ${lowerdir}`
  using opened = new DisposableStack()
  const context = opened.adopt(call(what, FSOPEN, 'overlay', 0), closeSync)
  for (const folder of [upperdir, workdir]) makeMountPoint(folder, true)
  // Descriptors stand for the paths, because an option cannot hold every path.
  for (const [name, path] of Object.entries({ lowerdir, upperdir, workdir })) {
    const fd = opened.adopt(openSync(path, 'r'), closeSync)
    call(what, FSCONFIG, context, SET_STRING, name, `/proc/self/fd/${fd}`, 0)
  }
  call(what, FSCONFIG, context, SET_FLAG, 'userxattr', 0, 0)
  call(what, FSCONFIG, context, SET_STRING, 'index', 'off', 0)
  call(what, FSCONFIG, context, CREATE, 0, 0, 0)
  // The kernel gives this folder no rights, which would make its removal fail.
  chmodSync(`${workdir}/work`, 0o700)
  return call(what, FSMOUNT, context, 0, 0)
}

function prepare({ from, at, isWritable, upper, isNeeded }: Mount, workdir: string): number[] {
  try {
    return [upper === undefined ? bind(from, isWritable) : overlay(from, upper, workdir)]
  } catch (error) {
    if (isNeeded) throw error
    if (isWritable) return prepare({ from, at, isWritable: false }, workdir)
    // Another program may have removed it since it was listed.
    if (existsSync(from)) throw error
    return []
  }
}

function attach(fd: number, { at, isNeeded }: Pick<Mount, 'at' | 'isNeeded'>): void {
  try {
    makeMountPoint(at, fstatSync(fd).isDirectory())
    call(at, MOVE_MOUNT, fd, '', AT_FDCWD, at, MOVE_MOUNT_F_EMPTY_PATH)
  } catch (error) {
    // The kernel refuses a source that another program has removed since it was prepared.
    if (isNeeded || fstatSync(fd).nlink > 0) throw error
  }
  closeSync(fd)
}

/** Each mount is prepared while its source can still be seen. */
function mountAll({ folder, layer, mounts }: Plan): void {
  const prepared = mounts.flatMap((mount, number) =>
    prepare(mount, join(dirname(layer), 'work', String(number))).map((fd) => ({ fd, mount })),
  )
  makeReadOnly('/', AT_FDCWD, '/')
  for (const { fd, mount } of prepared) attach(fd, mount)
  // Our names for the view's files work inside it too.
  attach(bind(folder, true), { at: layer, isNeeded: true })
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    mountAll(JSON.parse(line))
    console.log()
  } catch (error) {
    console.error((error as Error).message)
    process.exit(1)
  }
}
