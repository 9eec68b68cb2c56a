/**
 * A view shows a layer at the path of a folder, and cannot write to the author's files. Several views
 * of one folder share its path, so this process names a view's files by the path of its layer. A command whose working directory
 * is in a layer runs in its view (`command.ts`), and `onDisk` says where a file of a view can be read.
 */
import { lstatSync, readlinkSync } from 'node:fs'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import type { Launch } from '../confinement/confinement.ts'
import { isWithin } from '../files/read.ts'
import { unlessGone } from '../process-info.ts'

export type View = {
  readonly folder: string
  readonly layer: string
  /** The author's files that it shows read-only. An empty file of its own may lie below each. */
  readonly lent: ReadonlySet<string>
  /** Leads to the mounted view from outside it. `realpath` and git would resolve it to `folder`. */
  readonly mounted: string
  /** The file of its mount namespace, and the kernel's name for that. */
  readonly namespace: string
  readonly namespaceName: string
  /** The file of the user namespace from which all views are entered. Root needs none. */
  readonly userNamespace: string | undefined
}

const views: View[] = []

/** Returns the function that forgets it. */
export function addView(view: View): () => void {
  views.push(view)
  return () => void views.splice(views.indexOf(view), 1)
}

/** The view whose layer has this path. */
export function viewAround(path: string | undefined): View | undefined {
  return path === undefined ? undefined : views.find(({ layer }) => isWithin(layer, path))
}

/** The view in which a running process is. */
export function viewOf(pid: number): View | undefined {
  if (views.length === 0) return undefined
  const name = unlessGone('', () => readlinkSync(`/proc/${pid}/ns/mnt`))
  return views.find(({ namespaceName }) => namespaceName === name)
}

/** Our name for a path that a process in the view has used. */
export function inLayer(view: View | undefined, path: string): string {
  if (view === undefined || !isAbsolute(path) || !isWithin(view.folder, path)) return path
  return join(view.layer, relative(view.folder, path))
}

/** Has the files that were written outside the folder, below their absolute paths. */
export function outsideFiles(layer: string): string {
  return join(dirname(layer), 'installed')
}

function throughView(view: View, path: string): string {
  return join(view.mounted, relative(view.layer, path))
}

/** Where a file is that `view` shows: among those written in it, or else in the author's folders. */
export function onDisk(path: string, view: View | undefined = viewAround(path)): string {
  if (view === undefined) return path
  const statsOf = (one: string) => unlessGone(undefined, () => lstatSync(one))
  const own = inLayer(view, path)
  if (!isWithin(view.layer, own)) {
    const written = join(outsideFiles(view.layer), path)
    return statsOf(written)?.isDirectory() === false && !view.lent.has(path) ? written : path
  }
  const authors = join(view.folder, relative(view.layer, own))
  if (view.lent.has(authors)) return authors
  return statsOf(own) || !statsOf(throughView(view, own)) ? own : authors
}

/**
 * The words that put a program into the user namespace of the views, if there is one. A member enters its view and then its network,
 * and has the rights for that only if the network's namespaces were created from there.
 */
export function besideViews(userNamespace: string | undefined = views[0]?.userNamespace): string[] {
  return userNamespace === undefined ? [] : ['nsenter', ...asUserIn(userNamespace), '--']
}

function asUserIn(userNamespace: string | undefined): string[] {
  return userNamespace === undefined ? [] : ['--preserve-credentials', `--user=${userNamespace}`]
}

/** If `cwd` is in a layer: the same command in its view, with the paths that the folder has there. No process comes between. */
export function inViewAt(cwd: string | undefined, launch: Launch): Launch | undefined {
  const view = viewAround(cwd)
  if (cwd === undefined || view === undefined) return undefined
  const moved = (text: string): string => text.replaceAll(view.layer, () => view.folder)
  const entering = [`--mount=${view.namespace}`, `--wd=${throughView(view, cwd)}`]
  const variables = Object.entries({ ...launch.variables, PWD: resolve(cwd) })
  return {
    words: [
      'nsenter',
      ...asUserIn(view.userNamespace),
      ...entering,
      '--',
      ...launch.words.map(moved),
    ],
    variables: Object.fromEntries(variables.map(([name, text]) => [name, text && moved(text)])),
  }
}
