/** A folder with a library's source. Builds read it and never write to it. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeText } from '../../../analysis/records/text-decoding.ts'
import { readCommit } from '../../machine/commit.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { isRegular } from '../../machine/files/read.ts'
import { askGit, listFiles } from '../../machine/git.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { toolFoldersAmong } from '../../machine/tool-folders.ts'

/** The random part of the temporary path at which a library's commit is built. */
export const COMMIT_CHECKOUT: RegExp = /(?:swimbench-\w{6}\/)+tree/g

/** Version control, build output and swimbench's own results. */
const NOT_SOURCE = [
  '**/{.git,.venv,__pycache__,node_modules}',
  '{target,*/target,*/*/target,results,traces}',
]

/** Relative paths, sorted. Includes uncommitted and untracked files. */
export async function checkoutFiles(folder: string): Promise<string[]> {
  const { glob } = await import('tinyglobby')
  return (await glob('**', { cwd: folder, dot: true, ignore: NOT_SOURCE })).sort()
}

/** The tracked and the new files of a working tree, without those that git ignores and the folders of tools. */
export async function workingFiles(repository: string): Promise<string[]> {
  const [tracked, untracked] = await Promise.all([
    listFiles(repository, ['--cached']),
    listFiles(repository, ['--others', '--exclude-standard']),
  ])
  const ofTools = toolFoldersAmong(repository, untracked, tracked)
  const own = untracked.filter((path) => !ofTools.some((folder) => path.startsWith(`${folder}/`)))
  return [...tracked, ...own]
}

/** For build tools that write next to the source. */
export async function copyCheckout(folder: string, to: string): Promise<void> {
  await copyFiles(folder, to, await checkoutFiles(folder))
}

/** A file's text, or nothing if it cannot be read. */
export function readManifest(folder: string, name: string): string {
  const path = join(folder, name)
  return unlessGone('', () => (isRegular(path) ? decodeText(readFileSync(path)) : ''))
}

/** As git describes it: `v0.5.1-3-g1a2b3c4`, with `-dirty` appended if there are changes. */
export async function checkoutVersion(folder: string): Promise<string> {
  // `git describe --dirty` would rewrite the index.
  const [description, commit] = await Promise.all([
    askGit(folder, ['describe', '--tags', '--always']).catch(() => undefined),
    readCommit(folder),
  ])
  if (!description?.ok) return `from ${folder}`
  return commit?.dirty ? `${description.text}-dirty` : description.text
}
