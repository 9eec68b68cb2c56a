/**
 * Puts the uncommitted changes of a working tree into a commit. Its objects are in a temporary repository, which lasts
 * as long as this process, so the user's repository does not get them.
 */
import { existsSync, fstatSync, lstatSync } from 'node:fs'
import { join } from 'node:path'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { askGit, type GitFolders, git, listFiles, shaOf } from '../../machine/git.ts'
import { toolFoldersAmong } from '../../machine/tool-folders.ts'
import { borrowRepository } from './borrowed-repository.ts'

/** A fixed author and date give the same content the same hash. */
const FIXED_AUTHOR = Object.fromEntries(
  ['GIT_AUTHOR', 'GIT_COMMITTER'].flatMap((role) => [
    [`${role}_NAME`, 'swimbench'],
    [`${role}_EMAIL`, 'swimbench@localhost'],
    [`${role}_DATE`, '1970-01-01T00:00:00Z'],
  ]),
)
const MESSAGE = 'the working tree, as swimbench measured it'
/** The saved output of earlier commands, or of this one through `tee`. Logs in a subfolder may be test data. */
const LOG = /^(?:[^/]+\.log|nohup\.out)$/
const SUBMODULE_MODE = '160000'
const SPARSE_PATTERNS = 'info/sparse-checkout'

const snapshots = new Map<string, GitFolders>()

/** The temporary repository that has `commit`, if that is a snapshot. It also has all of the user's commits. */
export function snapshotRepository(commit: string): GitFolders | undefined {
  return snapshots.get(commit)
}

/**
 * Commits all changes on top of `head`, including new files that git does not ignore and the changes in submodules and
 * nested repositories. Returns undefined if there are none. A repository without commits has no `head`.
 * `omitted` names new files to leave out.
 */
export async function takeSnapshot(
  repository: string,
  head: string | undefined,
  omitted: readonly string[] = [],
): Promise<string | undefined> {
  await using unlessKept = new AsyncDisposableStack()
  const { path: gitDir } = unlessKept.use(await temporaryFolder())
  const sourceDir = await borrowRepository(repository, gitDir, head)
  const ours = { gitDir, tree: repository }
  const writeTree = () => git(ours, ['write-tree', '--missing-ok'])
  await git(ours, ['read-tree', '--no-recurse-submodules', head ?? '--empty'])
  const unchangedTree = await writeTree()

  await adoptSparsePatterns(ours, sourceDir)
  await stageChanges(ours, omitted)
  const tree = await writeTree()
  if (tree === unchangedTree) return undefined

  const parent = head === undefined ? [] : ['-p', head]
  const commit = await git(ours, ['commit-tree', tree, ...parent, '-m', MESSAGE], FIXED_AUTHOR)
  snapshots.set(commit, { gitDir, tree: gitDir })
  unlessKept.move()
  return commit
}

/** The files that a sparse checkout leaves out must not count as deleted. */
async function adoptSparsePatterns(ours: GitFolders, sourceDir: string): Promise<void> {
  if (!existsSync(join(sourceDir, SPARSE_PATTERNS))) return
  const { text } = await askGit(ours.tree, ['config', '--bool', 'core.sparseCheckout'])
  if (text !== 'true') return
  await copyFiles(sourceDir, ours.gitDir, [SPARSE_PATTERNS])
  await git(ours, ['config', 'core.sparseCheckout', 'true'])
}

async function stageChanges(ours: GitFolders, omitted: readonly string[]): Promise<void> {
  const [tracked, others] = await Promise.all([
    listFiles(ours, ['--stage']),
    listFiles(ours, ['--others', '--exclude-standard']),
  ])
  const pathOf = (line: string): string => line.slice(line.indexOf('\t') + 1)
  const ofTools = toolFoldersAmong(ours.tree, others, tracked.map(pathOf))
  const untracked = others.filter((path) => !ofTools.some((one) => path.startsWith(`${one}/`)))
  const submodules = tracked
    .filter((line) => line.startsWith(SUBMODULE_MODE))
    .map(pathOf)
    .filter((path) => existsSync(join(ours.tree, path, '.git')))
  // Only a nested repository is listed as a folder.
  const nested = untracked.filter((path) => path.endsWith('/')).map((path) => path.slice(0, -1))
  // `git add` would run the filters of these repositories, which write to them, and fails on one without commits.
  const inner = [...submodules, ...nested]
  const logs = untracked.filter(
    (path) => omitted.includes(path) || isOwnOutput(join(ours.tree, path)) || LOG.test(path),
  )
  const exclusions = [...inner, ...logs, ...ofTools].map((path) => `:(exclude,literal)${path}`)
  await git(ours, ['add', '--all', '--', '.', ...exclusions])
  await stageForcedFiles(ours)

  for (const path of inner) {
    const folder = join(ours.tree, path)
    const head = await shaOf(folder, 'HEAD')
    const commit = (await takeSnapshot(folder, head)) ?? head
    if (commit === undefined) continue
    await git(ours, ['update-index', '--add', '--cacheinfo', `${SUBMODULE_MODE},${commit},${path}`])
  }
}

/** A file that takes this command's output changes while the program does not. */
function isOwnOutput(path: string): boolean {
  const file = lstatSync(path, { throwIfNoEntry: false })
  const outputs = [fstatSync(1), fstatSync(2)]
  return outputs.some(({ dev, ino }) => dev === file?.dev && ino === file.ino)
}

/** Only the user's index knows the ignored files that `git add --force` has added since the last commit. */
async function stageForcedFiles(ours: GitFolders): Promise<void> {
  const ignored = ['--cached', '--ignored', '--exclude-standard']
  const [wanted, staged] = await Promise.all([
    listFiles(ours.tree, ignored),
    listFiles(ours, ignored),
  ])
  const known = new Set(staged)
  for (const path of wanted.filter((one) => !known.has(one))) {
    const info = lstatSync(join(ours.tree, path), { throwIfNoEntry: false })
    if (info?.isDirectory() === false) await git(ours, ['update-index', '--add', '--', path])
  }
}
