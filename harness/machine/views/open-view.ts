/**
 * Mounts a view in a private mount namespace. Only this process's descriptors and the programs in the view keep that namespace, so
 * nothing has to be unmounted, however the process ends. It needs Linux 5.13.
 */
import { closeSync, constants, openSync, readlinkSync } from 'node:fs'
import { basename, dirname, extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startCommand } from '../command.ts'
import { messageOf, UserError } from '../errors.ts'
import { isWithin } from '../files/read.ts'
import { makeFolder } from '../files/write.ts'
import { isPrivileged } from '../sudo/sudo-user.ts'
import { onlyOnce } from '../wait.ts'
import { type Contents, planMounts } from './plan-mounts.ts'
import { addView, besideViews } from './view.ts'

/** This machine or this folder allows no view. */
export class NoViewError extends UserError {}

const OWN_USER_NAMESPACE = ['--user', '--map-current-user']
const MOUNTER = fileURLToPath(
  new URL(`./mount-process${extname(import.meta.url)}`, import.meta.url),
)

/** Shows `layer` at the path of `folder`. What the view needs is made beside `layer`. `writable` has its outermost writable mounts. */
export async function openView(
  folder: string,
  layer: string,
  contents: Contents,
): Promise<Disposable & { readonly writable: readonly string[] }> {
  const userNamespace = isPrivileged() ? undefined : await sharedUserNamespace()
  const rights = userNamespace === undefined ? [] : [...OWN_USER_NAMESPACE, '--keep-caps']
  const unshare = [...besideViews(userNamespace), 'unshare', ...rights, '--mount', '--']
  const plan = planMounts(folder, layer, contents)
  const writable: string[] = []
  for (const { from, at, isWritable } of plan.mounts) {
    if (from !== at && isWithin(dirname(layer), from)) await makeFolder(from)
    if (isWritable && !writable.some((outer) => isWithin(outer, at))) writable.push(at)
  }
  const lent = new Set(plan.mounts.flatMap(({ at, isWritable }) => (isWritable ? [] : at)))
  return await withProcess([...unshare, process.execPath, MOUNTER], plan, (proc) => {
    const namespace = keepOpen(`${proc}/ns/mnt`)
    const mounted = keepOpen(`${proc}/root${folder}`)
    const namespaceName = readlinkSync(`${proc}/ns/mnt`)
    const view = { folder, layer, lent, mounted, namespace, namespaceName, userNamespace }
    const forget = addView(view)
    return {
      writable,
      [Symbol.dispose]() {
        forget()
        for (const path of [namespace, mounted]) closeSync(Number(basename(path)))
      },
    }
  })
}

const sharedUserNamespace: () => Promise<string> = onlyOnce(() =>
  withProcess(['unshare', ...OWN_USER_NAMESPACE, 'cat'], '', (proc) => keepOpen(`${proc}/ns/user`)),
)

/** Sends `input` to a program in new namespaces. Once that has answered, calls `use` with its folder in /proc. */
async function withProcess<T>(
  [file = '', ...args]: readonly string[],
  input: unknown,
  use: (proc: string) => T,
): Promise<T> {
  try {
    const environment = { NODE_OPTIONS: '' }
    const options = { cwd: '/', environment, stdin: 'pipe', bound: true } as const
    await using holder = await startCommand(file, args, options)
    holder.stdin?.write(`${JSON.stringify(input)}\n`)
    if (!(await holder.lines().next()).done) return use(`/proc/${holder.pid}`)
    await holder.exited
    throw new Error(await holder.lastWords())
  } catch (cause) {
    throw new NoViewError(firstLine(messageOf(cause)), { cause })
  }
}

/** The result is a path that our children can open too. */
function keepOpen(path: string): string {
  return `/proc/${process.pid}/fd/${openSync(path, constants.O_RDONLY)}`
}

function firstLine(text: string): string {
  return text.trim().replace(/\.?(?:\n.*)?$/s, '')
}
