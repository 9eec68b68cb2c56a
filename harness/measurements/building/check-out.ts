/**
 * Checks a commit out without leaving an entry in the user's `git worktree list`.
 *
 * The checkout starts as a worktree, because that shares the repository's objects, tags and filters, also in a shallow
 * or partial clone. Its administrative folder is then moved out of the repository, so git commands in a build still
 * work, and deleting the checkout is all the cleanup that is needed.
 */
import { readdir } from 'node:fs/promises'
import { join, relative, resolve } from 'node:path'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { removeFolder, writeWhole } from '../../machine/files/write.ts'
import { git } from './revision.ts'

/** Creates the folders `tree` and `tree.git`. */
export async function checkOut(repository: string, commit: string, tree: string): Promise<void> {
  await git(repository, ['worktree', 'add', '--detach', '--force', '--no-checkout', tree, commit])
  const worktreeGitDir = await git(tree, ['rev-parse', '--absolute-git-dir'])
  const gitDir = `${resolve(tree)}.git`
  try {
    const commonDir = resolve(tree, await git(tree, ['rev-parse', '--git-common-dir']))
    const entries = await readdir(worktreeGitDir, { recursive: true, withFileTypes: true })
    const files = entries
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(worktreeGitDir, join(parentPath, name)))
    await copyFiles(worktreeGitDir, gitDir, files)
    await writeWhole(gitDir, 'commondir', `${commonDir}\n`)
    await writeWhole(tree, '.git', `gitdir: ${gitDir}\n`)
  } finally {
    await removeFolder(worktreeGitDir)
  }
  const locationFlags = [`--git-dir=${gitDir}`, `--work-tree=${resolve(tree)}`]
  await git(tree, [...locationFlags, 'reset', '--hard', '--quiet', '--no-recurse-submodules'])
}
