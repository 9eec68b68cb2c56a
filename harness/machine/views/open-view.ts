/**
 * Mounts a view: an overlay in a private mount namespace. Only this process's descriptors and the programs in the view keep that
 * namespace, so nothing has to be unmounted, however the process ends. It needs Linux 5.11.
 */
import { closeSync, constants, openSync, readlinkSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { startCommand } from '../command.ts'
import { messageOf, UserError } from '../errors.ts'
import { makeOverlayFolders, makeRemovable } from '../files/layer.ts'
import { isPrivileged, sudoUser } from '../sudo/sudo-user.ts'
import { onlyOnce } from '../wait.ts'
import { addView, besideViews } from './view.ts'

/** This machine or this folder allows no view. */
export class NoViewError extends UserError {}

/**
 * It runs in the layer's parent, because mount options cannot hold every path. The first mount keeps the folder itself within
 * reach (see `bypassTo`), and the last makes our names for the view's files work inside it too.
 */
const MOUNT = `mount --rbind "$(dirname "$0")" bypass
mount -t overlay view -o "lowerdir=mask:lower,upperdir=$1,workdir=work,userxattr" "$0"
mount --bind "$0" "$1"`
const OWN_USER_NAMESPACE = ['--user', '--map-current-user']

/** `hidden` has paths in `folder` that the view must lack. The other folders of the overlay are made beside `layer`. It need not be closed. */
export async function openView(
  folder: string,
  layer: string,
  hidden: readonly string[],
): Promise<Disposable> {
  const home = dirname(layer)
  const userNamespace = isPrivileged() ? undefined : await sharedUserNamespace()
  await makeOverlayFolders(folder, layer, hidden).catch((cause: unknown) => {
    throw new NoViewError(firstLine(messageOf(cause)), { cause })
  })
  const rights = userNamespace === undefined ? [] : [...OWN_USER_NAMESPACE, '--keep-caps']
  const unshare = [
    ...besideViews(userNamespace),
    ...withoutSetuid(),
    'unshare',
    ...rights,
    '--mount',
  ]
  try {
    return await withProcess(unshare, MOUNT, [folder, basename(layer)], home, (proc) => {
      const namespace = keepOpen(`${proc}/ns/mnt`)
      const mounted = keepOpen(`${proc}/root${folder}`)
      const namespaceName = readlinkSync(`${proc}/ns/mnt`)
      const forget = addView({ folder, layer, mounted, namespace, namespaceName, userNamespace })
      return {
        [Symbol.dispose]() {
          forget()
          for (const path of [namespace, mounted]) closeSync(Number(basename(path)))
        },
      }
    })
  } finally {
    await makeRemovable(layer)
  }
}

/** Under sudo, `mount` runs with the user's id, and then refuses to go on while it could become root. */
function withoutSetuid(): string[] {
  const setpriv = sudoUser()?.setpriv
  const flags = ['--no-new-privs', '--inh-caps=-setuid', '--ambient-caps=-setuid']
  return setpriv === undefined ? [] : [setpriv, ...flags, '--']
}

const sharedUserNamespace: () => Promise<string> = onlyOnce(() =>
  withProcess(['unshare', ...OWN_USER_NAMESPACE], '', [], '/', (proc) =>
    keepOpen(`${proc}/ns/user`),
  ),
)

/** Runs a script in new namespaces, and then calls `use` with the shell's folder in /proc. */
async function withProcess<T>(
  [file = '', ...flags]: readonly string[],
  script: string,
  args: readonly string[],
  cwd: string,
  use: (proc: string) => T,
): Promise<T> {
  try {
    const shell = ['sh', '-ec', `${script}\necho; read _`, ...args]
    const options = { cwd, stdin: 'pipe', bound: true } as const
    await using holder = await startCommand(file, [...flags, '--', ...shell], options)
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
