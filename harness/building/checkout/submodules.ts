/** Finds the submodules of a commit, and the copies of them that the user has. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { askGit, type GitLocation, treeEntries } from '../../machine/git.ts'

export type UserRepository = { readonly location: GitLocation; readonly gitDir: string }

type Submodule = {
  readonly path: string
  /** Its commit, which the copies may lack. */
  readonly id: string
  readonly copies: readonly GitLocation[]
}

/** The commit is read from `repository`, which is the user's own or borrows from it. */
export async function submodulesOf(
  repository: GitLocation,
  commit: string,
  user: UserRepository,
): Promise<Submodule[]> {
  const entries = (await treeEntries(repository, commit)).filter((entry) => entry.isSubmodule)
  if (entries.length === 0) return []
  const query = ['config', '-z', '--blob', `${commit}:.gitmodules`, '--list']
  const settings = (await askGit(repository, query)).text.split('\0')
  return entries.map(({ path, id }) => {
    const copies = [...checkedOutCopy(user, path), ...storedCopy(user, settings, path)]
    return { path, id, copies }
  })
}

function checkedOutCopy({ location }: UserRepository, path: string): GitLocation[] {
  if (typeof location !== 'string') return []
  return existsSync(join(location, path, '.git')) ? [join(location, path)] : []
}

/** Git keeps a submodule's repository under its name, also after the submodule was moved, removed or deinitialized. */
function storedCopy(
  user: UserRepository,
  settings: readonly string[],
  path: string,
): GitLocation[] {
  return settings.flatMap((setting) => {
    const [, name, itsPath] = /^submodule\.(.+)\.path\n(.*)$/.exec(setting) ?? []
    if (name === undefined || itsPath !== path) return []
    const gitDir = join(user.gitDir, 'modules', name)
    return existsSync(gitDir) ? [{ gitDir, tree: gitDir }] : []
  })
}
