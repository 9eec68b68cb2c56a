/** The subject of the last `run` in each folder, with the options of its cluster. Its credentials are not kept. */

import { dirname, resolve } from 'node:path'
import { maskCommand, rememberEnvironment, rememberSecrets } from './credentials.ts'
import { checkoutAround } from './files/read.ts'
import { keepNote, LAST_COMMAND, readDatedNote } from './folder-notes.ts'
import type { Input } from './option.ts'

export type LastCommand = {
  readonly command: string
  /** Those of `CLUSTER_OPTIONS` that were set. */
  readonly options: Input
  readonly ranAt: Date
}

/** A program may form a cluster, or be timed correctly, only with these, for example if its source lists the members. */
const CLUSTER_OPTIONS = ['nodes', 'basePort', 'network', 'probe']

export async function keepLastCommand(
  folder: string,
  command: string,
  input: Input = {},
): Promise<void> {
  // On other hosts and among scripted peers, these options describe another kind of cluster.
  const isLocal = ['hosts', 'launcher', 'peers'].every((name) => input[name] === undefined)
  const names = isLocal ? CLUSTER_OPTIONS : []
  const options = Object.fromEntries(names.map((name) => [name, input[name]]))
  rememberEnvironment()
  rememberSecrets(command)
  await keepNote(folder, LAST_COMMAND, { command: maskCommand(command), options })
}

export async function lastCommand(folder: string): Promise<LastCommand | undefined> {
  const kept = await readDatedNote(folder, LAST_COMMAND, (note) => note as LastCommand)
  return kept && { ...kept.note, ranAt: kept.keptAt }
}

/** The last `run` in the folder, or else in the nearest one above it in its repository. */
export async function nearestRun(
  start: string,
): Promise<(LastCommand & { readonly folder: string }) | undefined> {
  const folder = resolve(start)
  const last = await lastCommand(folder)
  if (last !== undefined) return { ...last, folder }
  const isTop = (checkoutAround(folder) ?? folder) === folder
  return isTop ? undefined : await nearestRun(dirname(folder))
}
