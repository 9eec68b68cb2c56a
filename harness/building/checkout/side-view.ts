/** Gives the checkout of a commit the author's ignored files: as copies, or through its view. */
import { existsSync, lstatSync, statSync } from 'node:fs'
import { basename, dirname, extname, join } from 'node:path'
import { COMPILED } from '../../../analysis/records/executed.ts'
import { UserError } from '../../machine/errors.ts'
import { linkFolder } from '../../machine/files/cached-folder.ts'
import { copyEntry, leadsOut } from '../../machine/files/layer.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { foldersAbove } from '../../machine/tool-folders.ts'
import { outsideFiles, viewAround } from '../../machine/views/view.ts'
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
  /** Ignored files and folders that it must not get. */
  readonly withheld: ReadonlySet<string>
  /** The side that this command built first. */
  readonly first?: { readonly tree: string }
}

/** Copies those of the author's ignored `paths` that the checkout lacks, and returns them. */
export function giveFiles(side: Side, paths: readonly string[]): string[] {
  const { tree, ignored, locks, withheld } = side
  return paths.filter((path) => {
    const copy = join(ignored.copies, path)
    if (withheld.has(path) || locks.absent.includes(path) || !isFree(tree, path)) return false
    // Without a view, no write through such a link could succeed.
    if (!viewAround(tree) && leadsOut(ignored.copies, path)) return false
    // A link to installed packages counts as those packages.
    if (basename(path) === 'node_modules' && !locks.hasSamePackages) return false
    if (copyEntry(copy, join(tree, path))) return true
    throw new UserError(`${copy} was deleted during the comparison`, {
      suggestion: 'Keep the build and the members from deleting the cache of swimbench.',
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

/** Returns the author's paths that the side's view is to show. */
export async function prepareView(side: Side, steps: BuildSteps): Promise<string[]> {
  const { subfolder, tree, commit, locks, first, ignored, withheld } = side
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
  return shown
}

/** The adapter is loaded from the layer of a view, and Node looks for its packages in the folders above that. */
export async function linkPackages({ repository, subfolder, tree }: Side): Promise<void> {
  const packages = [subfolder, '']
    .map((folder) => join(repository, folder, 'node_modules'))
    .find(existsSync)
  if (packages !== undefined) await linkFolder(packages, join(dirname(tree), 'node_modules'))
}

/**
 * Cargo would take what the author has compiled since the checkout for the output of the side's own source. It locks each folder that
 * it builds in, so the view's files tell which those are outside the project. `shown` has those inside it.
 */
export async function targetsBuiltSince(
  sinceMs: number,
  tree: string,
  shown: readonly string[],
): Promise<string[]> {
  const { globSync } = await import('tinyglobby')
  const locks = globSync('**/.cargo{,-*}-lock', { cwd: outsideFiles(tree), dot: true })
  const targets = new Set([...shown, ...locks.map((path) => join('/', path, '../..'))])
  // Cargo 1.100 has each crate's file below `build`. Earlier versions have them in `deps`.
  const patterns = ['{*,*/*}/*.d', '{*,*/*}/build/*/*/out/*.d']
  return [...targets].filter((cwd) =>
    globSync(patterns, { cwd, absolute: true }).some(
      (path) => unlessGone(0, () => statSync(path).mtimeMs) >= sinceMs,
    ),
  )
}

/** Go's cache does not see a C header outside its package, and all views have one path. It does see the flags. */
export function variablesInView(ids: Ids): Record<string, string> {
  const goFolders = new Set([...ids.keys()].filter((path) => path.endsWith('.go')).map(dirname))
  const headers = [...ids].filter(([path]) => path.endsWith('.h') && !goFolders.has(dirname(path)))
  if (goFolders.size === 0 || headers.length === 0) return {}
  const flag = `-DSWIMBENCH_HEADERS=${digestOf(headers)}`
  return { CGO_CPPFLAGS: `${process.env['CGO_CPPFLAGS'] ?? ''} ${flag}`.trim() }
}
