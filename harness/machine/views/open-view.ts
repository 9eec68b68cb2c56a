/**
 * Mounts a view: an overlay in a private mount namespace. Only this process's descriptors and the programs in the view keep that
 * namespace, so nothing has to be unmounted, however the process ends. It needs Linux 5.11.
 */
import { constants, openSync, readlinkSync } from 'node:fs'
import { chmod, link, mkdir, symlink, writeFile } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { runCommand, startCommand } from '../command.ts'
import { messageOf, UserError } from '../errors.ts'
import { failedToWrite } from '../files/capture.ts'
import { isWithin } from '../files/read.ts'
import { isPrivileged } from '../sudo/sudo-user.ts'
import { onlyOnce } from '../wait.ts'
import { addView, besideViews, throughView } from './view.ts'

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

/** `hidden` has paths in `folder` that the view must lack. The other folders of the overlay are made beside `layer`. */
export async function openView(
  folder: string,
  layer: string,
  hidden: readonly string[],
): Promise<void> {
  const home = dirname(layer)
  const userNamespace = isPrivileged() ? undefined : await sharedUserNamespace()
  for (const name of ['mask', 'work', 'bypass']) await mkdir(join(home, name), { recursive: true })
  await symlink(folder, join(home, 'lower'))
  await writeWhiteouts(home, hidden)
  const rights = userNamespace === undefined ? [] : [...OWN_USER_NAMESPACE, '--keep-caps']
  const unshare = [...besideViews(userNamespace), 'unshare', ...rights, '--mount']
  try {
    await withProcess(unshare, MOUNT, [folder, basename(layer)], home, (proc) => {
      const namespace = keepOpen(`${proc}/ns/mnt`)
      const mounted = keepOpen(`${proc}/root${folder}`)
      const namespaceName = readlinkSync(`${proc}/ns/mnt`)
      addView({ folder, layer, mounted, namespace, namespaceName, userNamespace })
    })
  } finally {
    // The kernel gives this folder no rights, which would make `rm -r` fail.
    await chmod(join(home, 'work/work'), 0o700).catch(() => {})
  }
}

/** Returns a function that gives a path to a file of `folder` itself, which works both outside the view of `layer` and inside it. */
export async function bypassTo(folder: string, layer: string): Promise<(path: string) => string> {
  const bypass = join(dirname(layer), 'bypass', basename(folder))
  await mkdir(dirname(bypass), { recursive: true })
  await symlink(folder, bypass).catch(failedToWrite(bypass))
  return (path) => (isWithin(folder, path) ? join(bypass, relative(folder, path)) : path)
}

/** Writes a file of a layer or of a plain folder. A script becomes executable. */
export async function writeInView(path: string, text: string): Promise<void> {
  const mode = text.startsWith('#!') ? 0o777 : 0o666
  await mkdir(throughView(dirname(path)), { recursive: true }).catch(failedToWrite(path))
  await writeFile(throughView(path), text, { mode }).catch(failedToWrite(path))
}

const sharedUserNamespace: () => Promise<string> = onlyOnce(() =>
  withProcess(['unshare', ...OWN_USER_NAMESPACE], '', [], '/', (proc) =>
    keepOpen(`${proc}/ns/user`),
  ),
)

/** A character device with the number 0 hides the file or folder of its name in the layers below. Any user may make one. */
async function writeWhiteouts(home: string, hidden: readonly string[]): Promise<void> {
  if (hidden.length === 0) return
  const whiteout = join(home, 'whiteout')
  const { exit, stderr } = await runCommand('mknod', [whiteout, 'c', '0', '0'])
  if (exit.code !== 0) throw new NoViewError(firstLine(stderr))
  const all = new Set(hidden)
  const isCovered = (path: string): boolean =>
    dirname(path) !== '.' && (all.has(dirname(path)) || isCovered(dirname(path)))
  for (const path of [...all].filter((one) => !isCovered(one))) {
    await mkdir(join(home, 'mask', dirname(path)), { recursive: true })
    await link(whiteout, join(home, 'mask', path)).catch(failedToWrite(join(home, 'mask', path)))
  }
}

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
