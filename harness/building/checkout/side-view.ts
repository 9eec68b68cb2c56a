/** Gives the checkout of a commit the author's ignored files, and shows it at the path of their folder. */
import { existsSync, lstatSync, readlinkSync, statSync } from 'node:fs'
import { basename, dirname, extname, isAbsolute, join, resolve } from 'node:path'
import { COMPILED } from '../../../analysis/records/executed.ts'
import { UserError } from '../../machine/errors.ts'
import { linkFolder } from '../../machine/files/cached-folder.ts'
import { copyEntry } from '../../machine/files/layer.ts'
import { isWithin } from '../../machine/files/read.ts'
import { userCache, userHome } from '../../machine/files/user-cache.ts'
import { makeFolder, removeLeftovers } from '../../machine/files/write.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { foldersAbove } from '../../machine/tool-folders.ts'
import { openView } from '../../machine/views/open-view.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import { readManifest } from '../libraries/checkout.ts'
import type { BuildSteps } from './build-checkout.ts'
import type { Ids, Listing } from './commit-files.ts'
import type { IgnoredFiles } from './ignored-files.ts'
import type { Locks } from './lock-files.ts'
import { hasInstallScript } from './npm-packages.ts'

type Side = Readonly<Record<'repository' | 'subfolder' | 'tree', string>> & {
  readonly commit: Listing
  readonly locks: Locks
  readonly ignored: IgnoredFiles
  /** Why it gets no view. */
  readonly obstacle?: string | undefined
  /** Ignored files and folders that it must not get. */
  readonly withheld: ReadonlySet<string>
  /** The side that this command built first. */
  readonly first?: { readonly tree: string }
}

/** Copies those of the author's ignored `paths` that the checkout lacks, and returns them. */
export function giveFiles(side: Side, paths: readonly string[]): string[] {
  const { tree, ignored, locks, withheld, obstacle } = side
  return paths.filter((path) => {
    const copy = join(ignored.copies, path)
    if (withheld.has(path) || locks.absent.includes(path) || !isFree(tree, path)) return false
    // Only a view keeps a build from writing through such a link.
    if (obstacle !== undefined && leadsOut(ignored.copies, path)) return false
    if (copyEntry(copy, join(tree, path))) return true
    throw new UserError(`${copy} was deleted during the comparison`, {
      suggestion:
        'Keep the build and the members from deleting the folders of swimbench in TMPDIR.',
    })
  })
}

/**
 * Call it after the build. Where that has made some of the author's ignored code, the rest of it may be the output of another commit,
 * so the side must lack it. It gets the other code, and the withheld settings that are still missing. Returns what it has got.
 */
export async function giveUnbuiltFiles(side: Side, beganAtMs: number): Promise<string[]> {
  const { tree, ignored, commit, withheld } = side
  const code = ignored.code.filter((path) => !commit.ids.has(path))
  const isBuilt = (path: string): boolean =>
    unlessGone(0, () => lstatSync(join(tree, path)).mtimeMs) >= beganAtMs
  const kindOf = (path: string): string => `${foldersAbove(path)[0]} ${extname(path)}`
  const builtKinds = new Set(code.filter(isBuilt).map(kindOf))
  const mayBeStale = (path: string): boolean => builtKinds.has(kindOf(path)) && !isBuilt(path)
  const stale = code.filter(
    (path) => mayBeStale(path) && !COMPILED.test(path) && isBelow(tree, path),
  )
  await removeLeftovers(stale.map((path) => join(tree, path)))
  const settings = ignored.settings.filter((path) => withheld.has(path))
  const wanted = [...code.filter((path) => !mayBeStale(path)), ...settings]
  return giveFiles({ ...side, withheld: new Set() }, wanted)
}

/** Whether a file can be added at the path. */
export function isFree(tree: string, path: string): boolean {
  return isBelow(tree, path) && unlessGone(true, () => !lstatSync(join(tree, path)))
}

/** A link above the path may lead out of the checkout. */
function isBelow(tree: string, path: string): boolean {
  return foldersAbove(path).every((folder) =>
    unlessGone(true, () => lstatSync(join(tree, folder)).isDirectory()),
  )
}

export function leadsOut(folder: string, path: string): boolean {
  const target = unlessGone('.', () => readlinkSync(join(folder, path)))
  return isAbsolute(target) || !isWithin(folder, resolve(folder, dirname(path), target))
}

/** The targets of the links among `paths` that lead out of `folder`, as they are if that is shown `at` a path. */
export function linksOut(folder: string, paths: Iterable<string>, at: string = folder): string[] {
  return [...paths]
    .filter((path) => leadsOut(folder, path))
    .map((path) => resolve(at, dirname(path), readlinkSync(join(folder, path))))
}

/** Returns the author's paths that the view shows. Throws `NoViewError` if the checkout has to stay a plain one. */
export async function openSideView(
  side: Side,
  outside: readonly string[],
  steps: BuildSteps,
): Promise<string[]> {
  const { repository, subfolder, tree, commit, locks, first, ignored, withheld } = side
  const mustInstall =
    !locks.hasSamePackages || hasInstallScript(readManifest(tree, join(subfolder, 'package.json')))
  const shown = [...ignored.packages, ...ignored.cargoTargets, ...ignored.largeData]
    .filter((path) => !withheld.has(path) && isFree(tree, path))
    .filter((path) => !(mustInstall && basename(path) === 'node_modules'))
  // Where the author has compiled nothing, as in CI, the first side's build stands in for theirs.
  for (const manifest of [...commit.ids.keys()].filter((one) => basename(one) === 'Cargo.toml')) {
    const path = join(dirname(manifest), 'target')
    const compiled = join(first?.tree ?? tree, path)
    if (!ignored.cargoTargets.includes(path) && isFree(tree, path) && existsSync(compiled))
      await steps.run({ doing: 'copying' }, 'cp', ['-a', '--reflink=auto', compiled, path])
  }
  const links = [
    ...linksOut(tree, commit.ids.keys(), repository),
    ...linksOut(ignored.copies, [...ignored.settings, ...ignored.code], repository),
  ]
  await openView(repository, tree, {
    shown: shown.map((path) => join(repository, path)),
    outside: [...links, ...outside],
    shared: await toolCaches(commit.ids),
  })
  // The adapter is loaded from the layer, and Node looks for its packages in the folders above that.
  const packages = [subfolder, '']
    .map((folder) => join(repository, folder, 'node_modules'))
    .find(existsSync)
  if (packages !== undefined) await linkFolder(packages, join(dirname(tree), 'node_modules'))
  return shown
}

/** These find a file by its content or by a released version, so one side cannot hand the other a wrong one. */
async function toolCaches(ids: Ids): Promise<string[]> {
  const { GOCACHE, GOMODCACHE, GOPATH, CARGO_HOME } = process.env
  const [home, caches] = [userHome(), dirname(userCache())]
  const byType = {
    '.go': [
      GOCACHE || join(caches, 'go-build'),
      GOMODCACHE || join(GOPATH?.split(':')[0] || join(home, 'go'), 'pkg/mod'),
    ],
    '.rs': ['registry', 'git'].map((name) => join(CARGO_HOME || join(home, '.cargo'), name)),
  }
  const types = new Set([...ids.keys()].map((path) => extname(path)))
  const needed = Object.entries(byType)
    .flatMap(([type, folders]) => (types.has(type) ? folders : []))
    .filter(isAbsolute)
  // The tool would make them too. If we may not, it says so itself.
  await Promise.allSettled(needed.map(makeFolder))
  return [...needed, join(home, '.npm/_cacache'), join(caches, 'pip')]
}

/** Cargo would take what the author has compiled since the checkout for the output of the side's own source. */
export async function targetsBuiltSince(
  sinceMs: number,
  repository: string,
  targets: readonly string[],
): Promise<string[]> {
  const { globSync } = await import('tinyglobby')
  // Cargo 1.100 has each crate's file below `build`. Earlier versions have them in `deps`.
  const patterns = ['{*,*/*}/*.d', '{*,*/*}/build/*/*/out/*.d']
  return targets.filter((target) =>
    globSync(patterns, { cwd: join(repository, target), absolute: true }).some(
      (path) => unlessGone(0, () => statSync(path).mtimeMs) >= sinceMs,
    ),
  )
}

/** Keeps the tools that go by paths from mixing up the author's folder and its views, which all have one path. */
export function variablesInView(ids: Ids): Record<string, string> {
  const extended = (name: string, word: string): Record<string, string> => ({
    [name]: `${process.env[name] ?? ''} ${word}`.trim(),
  })
  const paths = [...ids.keys()]
  const goFolders = new Set(paths.filter((path) => path.endsWith('.go')).map(dirname))
  const headers = [...ids].filter(([path]) => path.endsWith('.h') && !goFolders.has(dirname(path)))
  return {
    // A daemon would serve the next build from the view in which it started.
    ...(paths.some((path) => /\.gradle(?:\.kts)?$/.test(path)) &&
      extended('GRADLE_OPTS', '-Dorg.gradle.daemon=false')),
    // Go's cache does not see a C header outside its package, but it does see the flags.
    ...(goFolders.size > 0 &&
      headers.length > 0 &&
      extended('CGO_CPPFLAGS', `-DSWIMBENCH_HEADERS=${digestOf(headers)}`)),
  }
}
