/**
 * Mounts a view in a private mount namespace. Only this process's descriptors and the programs in the view keep that namespace, so
 * nothing has to be unmounted, however the process ends. It needs Linux 5.13.
 */
import { closeSync, constants, existsSync, openSync, readlinkSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { startCommand } from '../command.ts'
import { messageOf, UserError } from '../errors.ts'
import { MOUNT_FUNCTIONS } from '../files/layer.ts'
import { isRegular, isWithin } from '../files/read.ts'
import { temporaryDirectory, userCache } from '../files/user-cache.ts'
import { isPrivileged, sudoUser } from '../sudo/sudo-user.ts'
import { onlyOnce } from '../wait.ts'
import { authorsFolders, realPath, splitAtMounts } from './authors-folders.ts'
import { addView, besideViews, outsideFiles } from './view.ts'

/** This machine or this folder allows no view. */
export class NoViewError extends UserError {}

/** All paths are absolute. */
export type Mounts = {
  /** Paths in the folder that the view shows as they are. Writes to them go to the layer. */
  readonly shown?: readonly string[]
  /** Paths elsewhere to which the project leads. Writes to them stay in the view, as do those to the author's usual folders. */
  readonly outside?: readonly string[]
  /** Folders that take the writes of all views. */
  readonly shared?: readonly string[]
}

const OWN_USER_NAMESPACE = ['--user', '--map-current-user']

function mountScript(folder: string, layer: string, mounts: Mounts): string {
  const { shown = [], outside = [] } = mounts
  const home = dirname(layer)
  const shared = [temporaryDirectory(), userCache(), home, ...(mounts.shared ?? [])].map(realPath)
  const covered = authorsFolders([folder, ...outside])
    .flatMap((path) => splitAtMounts(path, [folder, ...shared]))
    .filter((path) => !isWithin(folder, path) && !isWithin(userCache(), path))
  // See `readOnlyPaths`. Not even root can write to an overlay without an upper layer.
  const forGit = [join(home, 'read-only')].filter((path) => existsSync(join(path, 'folder/HEAD')))
  const protect = (path: string, upper: string) => ({
    at: path,
    words: isRegular(path) ? ['read_only', path] : ['overlay', path, upper],
  })
  const steps = [
    ...covered.map((path) => protect(path, join(outsideFiles(layer), path))),
    ...[...new Set(shared)]
      .filter((path) => existsSync(path) && covered.some((one) => isWithin(one, path)))
      .map((path) => ({ at: path, words: ['bind', path] })),
    ...forGit.map((at) => ({ at, words: ['for_git', join(folder, '.git')] })),
    { at: folder, words: ['bind', layer] },
    ...shown
      .flatMap((path) => splitAtMounts(path))
      .map((path) => protect(path, join(layer, relative(folder, path)))),
  ].sort((one, other) => one.at.length - other.at.length)
  const line = (...words: unknown[]): string => words.map(String).map(shellWord).join(' ')
  return [
    MOUNT_FUNCTIONS,
    ...steps.map(({ words: [name, ...paths] }, number) => line(name, number, ...paths)),
    ...steps.map(({ at }, number) => line('move', number, at)),
    // Our names for the view's files work inside it too.
    line('mount', '-n', '--rbind', folder, layer),
  ].join('\n')
}

/** Shows `layer` at the path of `folder`. What the view needs is made beside `layer`. It need not be closed. */
export async function openView(
  folder: string,
  layer: string,
  mounts: Mounts = {},
): Promise<Disposable> {
  const userNamespace = isPrivileged() ? undefined : await sharedUserNamespace()
  const rights = userNamespace === undefined ? [] : [...OWN_USER_NAMESPACE, '--keep-caps']
  const unshare = [
    ...besideViews(userNamespace),
    ...withoutSetuid(),
    'unshare',
    ...rights,
    '--mount',
  ]
  const script = mountScript(folder, layer, mounts)
  return await withProcess(unshare, script, dirname(layer), (proc) => {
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
}

/** Under sudo, `mount` runs with the user's id, and then refuses to go on while it could become root. */
function withoutSetuid(): string[] {
  const setpriv = sudoUser()?.setpriv
  const flags = ['--no-new-privs', '--inh-caps=-setuid', '--ambient-caps=-setuid']
  return setpriv === undefined ? [] : [setpriv, ...flags, '--']
}

const sharedUserNamespace: () => Promise<string> = onlyOnce(() =>
  withProcess(['unshare', ...OWN_USER_NAMESPACE], '', '/', (proc) => keepOpen(`${proc}/ns/user`)),
)

/** Runs a script in new namespaces, and then calls `use` with the shell's folder in /proc. */
async function withProcess<T>(
  [file = '', ...flags]: readonly string[],
  script: string,
  cwd: string,
  use: (proc: string) => T,
): Promise<T> {
  try {
    const shell = ['sh', '-ec', `${script}\necho; read _`]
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
