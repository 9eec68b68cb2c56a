/**
 * A repository of our own that reads the objects and settings of the user's. Everything that git, Git LFS or a build
 * writes stays in ours, including the objects that a partial clone fetches on demand.
 *
 * A worktree would share the user's refs and configuration with the build. `git clone --shared` would lose the remotes
 * and filters, and does not share the objects of a shallow clone. The files are those of gitrepository-layout(5).
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { copyFiles, linkFile } from '../../machine/files/cached-folder.ts'
import { checkoutAround } from '../../machine/files/read.ts'
import { makeFolder, writeNew, writeWhole } from '../../machine/files/write.ts'
import { type GitLocation, git } from '../../machine/git.ts'

const COPIED_FILES = ['shallow', 'info/attributes', 'info/exclude']
const COPIED_REFS = ['refs/heads', 'refs/tags', 'refs/remotes', 'refs/replace']
const GIT_CRYPT_KEYS = 'git-crypt/keys'

/** The name of one of git's settings, and the file that has it. */
type Setting = { readonly scope: string; readonly file: string; readonly key: string }

/**
 * Creates `gitDir` with its HEAD at `commit`, or on a branch without commits. Returns the git directory of `source`. `reach` gives
 * the paths by which the files of `source` are named, because a view covers them.
 */
export async function borrowRepository(
  source: GitLocation,
  gitDir: string,
  commit: string | undefined,
  reach: (path: string) => string = (path) => path,
): Promise<string> {
  const [layout, refs, settings] = await Promise.all([
    git(source, ['rev-parse', '--absolute-git-dir', '--git-common-dir', '--show-object-format']),
    git(source, ['for-each-ref', '--format=%(objectname) %(refname)', ...COPIED_REFS]),
    settingsOf(source),
  ])
  const [sourceDir = '', commonPath = '', objectFormat = ''] = layout.split('\n')
  const commonDir = resolve(folderOf(source), commonPath)
  const included = [join(commonDir, 'config'), join(sourceDir, 'config.worktree')].map(reach)
  const ownSettings = configuration(objectFormat) + disabledHooks(settings)
  const files = {
    HEAD: `${commit ?? 'ref: refs/heads/swimbench'}\n`,
    config: inclusion(included) + ownSettings,
    'packed-refs': refs === '' ? '' : `${refs}\n`,
    // Git LFS also looks for its files beside this folder.
    'objects/info/alternates': `${reach(join(commonDir, 'objects'))}\n`,
  }
  for (const folder of ['objects/info', 'refs']) await makeFolder(join(gitDir, folder))
  for (const [name, text] of Object.entries(files)) await writeNew(join(gitDir, name), text)
  const copied = COPIED_FILES.filter((name) => existsSync(join(commonDir, name)))
  await copyFiles(commonDir, gitDir, copied)
  await linkGitCryptKeys([sourceDir, commonDir].map(reach), gitDir)
  await includeConditionalFiles(gitDir, settings, included, ownSettings)
  return sourceDir
}

function folderOf(location: GitLocation): string {
  return typeof location === 'string' ? location : location.tree
}

/** In the order in which git reads them. Their values are not read. */
async function settingsOf(location: GitLocation): Promise<Setting[]> {
  const query = ['config', '--list', '-z', '--name-only', '--show-scope', '--show-origin']
  const entries = (await git(location, query)).matchAll(
    /(\w+)\0(?:file:([^\0]*)|[^\0]*)\0([^\0]*)\0/g,
  )
  // Git changes to the root of the working tree, and names its files from there.
  const root = typeof location === 'string' ? checkoutAround(location) : undefined
  return [...entries].flatMap(([, scope = '', file, key = '']) =>
    file === undefined ? [] : { scope, file: resolve(root ?? folderOf(location), file), key },
  )
}

/**
 * An `includeIf` that names the user's git directory or branch does not apply to ours, and actions/checkout keeps its
 * token behind one. Files are added one at a time, because one may include the next, and a header that is configured
 * twice is sent twice.
 */
async function includeConditionalFiles(
  gitDir: string,
  settings: readonly Setting[],
  included: readonly string[],
  ownSettings: string,
): Promise<void> {
  if (!settings.some(({ key }) => key.startsWith('includeif.'))) return
  const [before, after]: [string[], string[]] = [[], []]
  const filesRead = async () =>
    (await settingsOf({ gitDir, tree: gitDir })).map(({ file }) => realpathSync(file))
  let read = await filesRead()
  for (const [file, scope] of new Map(settings.map((one) => [one.file, one.scope]))) {
    if (read.includes(realpathSync(file))) continue
    // The repository's own settings override those of the user and the system.
    const place = scope === 'global' || scope === 'system' ? before : after
    place.push(file)
    await writeWhole(gitDir, 'config', inclusion([...before, ...included, ...after]) + ownSettings)
    read = await filesRead()
  }
}

/** git-crypt's filter looks for its keys in the git directory. They are linked, so that no key is stored in the cache. */
async function linkGitCryptKeys(sourceDirs: readonly string[], gitDir: string): Promise<void> {
  const keys = sourceDirs.map((folder) => join(folder, GIT_CRYPT_KEYS)).find(existsSync)
  if (keys === undefined) return
  await makeFolder(join(gitDir, GIT_CRYPT_KEYS))
  for (const name of readdirSync(keys))
    await linkFile(join(keys, name), join(gitDir, GIT_CRYPT_KEYS, name))
}

/** Hooks that are defined in the configuration ignore `core.hooksPath`, and the git commands of a build would run them. */
function disabledHooks(settings: readonly Setting[]): string {
  const names = new Set(settings.flatMap(({ key }) => /^hook\.(.+)\.event$/.exec(key)?.[1] ?? []))
  return [...names].map((name) => `[hook ${JSON.stringify(name)}]\nenabled = false\n`).join('')
}

/**
 * The user's settings are included instead of copied, because they can hold credentials. Git takes `core.worktree` and
 * the extensions only from the file itself, so those of the user's repository do not apply.
 */
function inclusion(files: readonly string[]): string {
  return `[include]\n${files.map((path) => `path = ${JSON.stringify(path)}\n`).join('')}`
}

function configuration(objectFormat: string): string {
  const isSha256 = objectFormat === 'sha256'
  return [
    '[core]',
    `repositoryFormatVersion = ${isSha256 ? 1 : 0}`,
    'bare = false',
    'hooksPath = /dev/null',
    'fsmonitor =',
    'ignoreStat = false',
    'safeCrlf = false',
    'sparseCheckout = false',
    '[gc]',
    'auto = 0',
    ...(isSha256 ? ['[extensions]', 'objectFormat = sha256'] : []),
    '',
  ].join('\n')
}
