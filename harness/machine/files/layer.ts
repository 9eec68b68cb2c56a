/** Writes the folders that the overlay of a view needs beside its layer. `views/open-view.ts` mounts them. */
import { chmod, link, mkdir, symlink, writeFile } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { runCommand } from '../command.ts'
import { throughView } from '../views/view.ts'
import { failedToWrite } from './capture.ts'
import { isWithin } from './read.ts'

export async function makeOverlayFolders(
  folder: string,
  layer: string,
  hidden: readonly string[],
): Promise<void> {
  const home = dirname(layer)
  for (const name of ['mask', 'work', 'bypass']) await mkdir(join(home, name), { recursive: true })
  await symlink(folder, join(home, 'lower'))
  await writeWhiteouts(home, hidden)
}

/** The kernel gives a folder in `work` no rights, which would make `rm -r` fail. */
export async function makeRemovable(layer: string): Promise<void> {
  await chmod(join(dirname(layer), 'work/work'), 0o700).catch(() => {})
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

/** A character device with the number 0 hides the file or folder of its name in the layers below. Any user may make one. */
async function writeWhiteouts(home: string, hidden: readonly string[]): Promise<void> {
  if (hidden.length === 0) return
  const whiteout = join(home, 'whiteout')
  const { exit, stderr } = await runCommand('mknod', [whiteout, 'c', '0', '0'])
  if (exit.code !== 0) throw new Error(stderr)
  const all = new Set(hidden)
  const isCovered = (path: string): boolean =>
    dirname(path) !== '.' && (all.has(dirname(path)) || isCovered(dirname(path)))
  for (const path of [...all].filter((one) => !isCovered(one))) {
    await mkdir(join(home, 'mask', dirname(path)), { recursive: true })
    await link(whiteout, join(home, 'mask', path)).catch(failedToWrite(join(home, 'mask', path)))
  }
}
