/**
 * The source of a side: a commit, or the working tree. Uncommitted changes are put into a commit on no branch, so both
 * are built and cached in the same way, and later edits do not affect the measurement.
 */

import { lstatSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { digestChanges } from '../../machine/commit.ts'
import { rememberName } from '../../machine/credentials.ts'
import { askGit, git, listFiles, repositoryAt, shaOf } from '../../machine/git.ts'
import { refuse } from '../../machine/option.ts'
import { mapPerCommand } from './command-scope.ts'
import { snapshotRepository, takeSnapshot } from './snapshot.ts'

export type Revision = {
  /** As the user wrote it: `main`, `HEAD~2`, `working tree`, `serf`. */
  readonly name: string
  /** For a changed working tree, its HEAD. Null for an installed implementation. */
  readonly commit: RunRecord['commit']
  /** The commit to check out, including uncommitted changes; or the installed name and version. */
  readonly checkout: string
  /** The first line of the commit message. */
  readonly subject: string
}

export type CommitRevision = Revision & { readonly commit: NonNullable<Revision['commit']> }

/** The name of the working tree as a side. It contains a space, so it cannot collide with a git ref. */
export const WORKING_TREE = 'working tree'

/** Allows for the stdout and stderr of three calls. */
const OUTPUTS_MAX = 6

/** Resolves `ref` to a commit. Undefined stands for the working tree. */
export async function resolveRevision(
  repository: string,
  ref: string | undefined,
): Promise<CommitRevision> {
  if (ref === undefined || ref === WORKING_TREE) return workingTree(repository)
  const sha = await shaOf(repository, ref)
  if (sha === undefined) {
    refuse(
      `unknown commit ${JSON.stringify(ref)} in ${repository}`,
      'See `git log --oneline` and `git branch --all`; a shallow clone lacks history.',
    )
  }
  const abbreviated = await askGit(repository, ['rev-parse', '--abbrev-ref', ref])
  const branch = abbreviated.ok && abbreviated.text !== 'HEAD' ? abbreviated.text : ''
  for (const name of [ref, sha, branch]) rememberName(name)
  const commit = { sha, dirty: false, ref: branch === '' ? null : branch }
  const subject = await git(repository, ['log', '-1', '--format=%s', sha])
  return { name: ref, commit, checkout: sha, subject }
}

const resolvedSides = mapPerCommand<Promise<CommitRevision>>()

/** Resolves each side once in a command, so that a stored answer is sought for the same snapshot that would be built. */
export function revisionOfSide(repository: string, ref = WORKING_TREE): Promise<CommitRevision> {
  const key = `${resolve(repository)}\0${ref}`
  return getOrInsert(resolvedSides, key, () => resolveRevision(repository, ref))
}

/** HEAD with all changes, including new files that git does not ignore, and the changes in its submodules. */
export async function workingTree(folder: string): Promise<CommitRevision> {
  const repository = await repositoryAt(folder)
  const head = await resolveRevision(repository, 'HEAD')
  const checkout = await takeSnapshot(repository, head.commit.sha)
  if (checkout === undefined) return { ...head, name: WORKING_TREE }
  // `git status` would run the filters of the user's repository, and Git LFS writes to it.
  const query = [
    'diff-tree',
    '-r',
    '-z',
    '--name-status',
    '--no-renames',
    head.commit.sha,
    checkout,
  ]
  const text = await git(snapshotRepository(checkout) ?? repository, query)
  const files = [...text.matchAll(/(\w)\0([^\0]+)\0/g)].map(([, state, path = '']) => {
    return { path, isNew: state === 'A' }
  })
  return {
    name: WORKING_TREE,
    commit: { ...head.commit, dirty: true, ...(await digestChanges(repository, files)) },
    checkout,
    subject: `uncommitted changes over ${head.commit.sha.slice(0, 8)}`,
  }
}

/** A snapshot lasts only as long as its process, so a resumed measurement takes it again. Refuses if it has become another. */
export async function restoreSnapshot(
  repository: string,
  { commit, checkout }: Revision,
): Promise<void> {
  if (!commit?.dirty || snapshotRepository(checkout) !== undefined) return
  // The snapshot left out the file that took the command's output, which is now among the newest. The hash proves the guess.
  const outputs = await possibleOutputs(repository)
  for (let count = 0; count <= outputs.length; count++) {
    const omitted = outputs.slice(0, count)
    if ((await takeSnapshot(repository, commit.sha, omitted)) === checkout) return
  }
  refuse(
    'the measurement cannot be resumed: the working tree has changed since it began',
    'Restore its files, or start again without --resume.',
  )
}

/** The untracked files that were written last and may be saved output, the newest first. */
async function possibleOutputs(repository: string): Promise<string[]> {
  const writtenAtMs = (path: string): number =>
    lstatSync(join(repository, path), { throwIfNoEntry: false })?.mtimeMs ?? 0
  return (await listFiles(repository, ['--others', '--exclude-standard']))
    .filter((path) => !CODE_FILE.test(path))
    .sort((a, b) => writtenAtMs(b) - writtenAtMs(a))
    .slice(0, OUTPUTS_MAX)
}

/** `main (1a2b3c4d)`; the working tree also says whether it has changes. */
export function describeRevision({ name, commit, checkout }: Revision): string {
  // `foca@2.0.0 2.0.0` would state its version twice.
  if (commit === null) return checkout.replace(/(@v?(\S+)) v?\2$/, '$1')
  const short = commit.sha.slice(0, 8)
  if (commit.dirty) return `${name} (${short} with changes)`
  return commit.sha.startsWith(name) ? short : `${name} (${short})`
}
